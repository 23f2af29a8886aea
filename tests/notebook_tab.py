"""A notebook in a tab of JupyterLab, for the browser tests of the extension."""

import json

import nbformat
import pytest
from nbformat.sign import NotebookNotary
from waiting import after_timers, until

expect = pytest.importorskip("playwright.sync_api").Expect()
expect.set_options(timeout=90_000)

PROBE = """import anywidget

class Probe(anywidget.AnyWidget):
    _esm = "export default { render({ el }) { el.textContent = 'load' + 'ed'; } }"

Probe()"""


class Tab:
    """A notebook in JupyterLab, whose cells are named by id."""

    def __init__(self, page, lab, path):
        self.page, self.file, self.address = page, lab.folder / path, lab.address(path)

    def write(self, notebook, trusted=True):
        self.file.parent.mkdir(parents=True, exist_ok=True)
        nbformat.write(notebook, self.file)
        if trusted:
            NotebookNotary().sign(self.read())

    def read(self):
        return nbformat.read(self.file, 4)

    def open(self):
        self.page.goto(self.address)
        kernel = "window.jupyterapp?.shell.currentWidget?.sessionContext?.session?.kernel"
        self.page.wait_for_function(f"{kernel}?.status === 'idle'")

    def js(self, body, arg=None):
        return self.page.evaluate(
            f"""async arg => {{
              const {{ content, context, sessionContext }} = jupyterapp.shell.currentWidget;
              const index = content.widgets.findIndex(one => one.model.id === arg);
              const cell = content.widgets[index];
              {body}
            }}""",
            arg,
        )

    def cell(self, id):
        self.js("cell.node.dataset.id = arg; await content.scrollToItem(index, 'start')", id)
        return self.page.locator(f"[data-id='{id}']")

    def run(self, *ids):
        for id in ids:
            self.js("content.activeCellIndex = index", id)
            self.js("await jupyterapp.commands.execute('notebook:run-cell')")

    def edit(self, id, source):
        self.js(f"cell.model.sharedModel.setSource({json.dumps(source)})", id)

    def resume(self, id):
        """Click Continue, and return the cell when it is live."""
        cell = self.cell(id)
        cell.get_by_role("button", name="Continue", exact=True).click()
        expect(cell.locator(".ds-saved")).to_have_count(0)
        return cell

    def wait_for_file(self, text):
        until(self.page, lambda: text in self.file.read_text(encoding="utf-8", errors="replace"))

    def wait_for_kernel(self, timers_ms=0):
        """Wait until the kernel has answered all that the page sends within this time."""
        after_timers(self.page, timers_ms)
        self.js("await sessionContext.session.kernel.requestExecute({ code: '' }).done")
        after_timers(self.page)

    def wait_for_widgets(self):
        """Show and remove a new widget. It loads after those that the file has saved."""
        cell = {"cell_type": "code", "id": "probe", "source": PROBE}
        self.js("context.model.sharedModel.addCell(arg)", cell)
        self.run("probe")
        expect(self.cell("probe").locator(".jp-OutputArea")).to_contain_text("loaded")
        self.js("context.model.sharedModel.deleteCell(index)", "probe")

    def leave(self, save=True):
        self.js(f"{'await context.save();' * save} await sessionContext.shutdown()")
        self.page.goto("about:blank")
