"""A cell that waits runs once and in order, or says why not, and never blocks the notebook."""

import pytest
from browser_support import restart_kernel
from notebook_tab import expect
from screen_support import Learner, small_lesson
from waiting import until

# `setup` runs until the test lets it end. `skipped` never runs, as on a second day.
WAIT = "print('waiting')\nwhile not pathlib.Path('gate').exists():\n    time.sleep(0.05)"
CELLS = {
    "skipped": "y = 1",
    "setup": f"import dsviz, pathlib, time\n{WAIT}\nx = 41",
    "first": "x + 1",
    "second": "x + 2",
    "last": "x + 3",
    "text": "## The end",
}
SOON = 20_000  # ms; a blocked notebook should not take the default time to fail


class Impatient(Learner):
    """Presses keys without waiting for the kernel."""

    def __init__(self, tab):
        super().__init__(tab)
        self.gate = tab.file.with_name("gate")
        self.gate.unlink(missing_ok=True)

    def start(self, id, presses=1, key="Shift+Enter"):
        self.select(id)
        for _ in range(presses):
            self.page.keyboard.press(key)
            self.page.wait_for_timeout(100)
        expect(self.output("setup")).to_contain_text("waiting")

    def strike(self, *keys):
        for key in keys:
            self.page.keyboard.press(key)
            self.page.wait_for_timeout(100)

    def release(self):
        self.gate.touch()
        self.look()

    def shows(self, text):
        outputs = self.page.locator(".jp-OutputArea-output")
        expect(outputs.get_by_text(text, exact=True)).to_be_visible(timeout=SOON)


def impatient(tab, cells=CELLS, prepare=lambda page: None):
    return Impatient(tab(small_lesson(cells), prepare))


def test_code_is_queued_while_cells_are_added_and_text_waits(tab):
    learner = impatient(tab, CELLS | {"end": ""})
    learner.start("first", presses=5)
    expect(learner.cell("first").get_by_text("Running cell 1 of 2")).to_be_in_viewport()
    expect(learner.cell("last").get_by_text("does not go on until")).to_be_in_viewport(timeout=SOON)
    assert learner.selected == "text"
    learner.release()
    assert learner.ran == ["setup", "first", "second", "last"]
    assert learner.page.locator(".ds-saved").count() == 0
    learner.press("Shift+Enter")
    assert learner.selected == "end"


def test_a_held_key_queues_nothing(tab):
    learner = impatient(tab)
    learner.start("first")
    learner.page.keyboard.down("Enter")  # in command mode, so that the next ones are repeats
    learner.strike("Escape")
    learner.page.keyboard.down("Shift")
    for _ in range(5):
        learner.page.keyboard.down("Enter")
    learner.release()
    assert learner.ran == ["setup", "first"]


@pytest.mark.parametrize(
    ("keys", "runs"), [(("d", "d"), False), (("m",), False), (("Control+Shift+ArrowDown",), True)]
)
def test_a_waiting_cell_can_be_deleted_converted_or_moved(tab, keys, runs):
    learner = impatient(tab)
    learner.start("setup", presses=3)
    learner.strike("ArrowUp", *keys)
    learner.gate.touch()
    learner.shows("42")
    learner.tab.js("content.activeCellIndex = index; cell.node.focus()", "last")
    learner.strike("Control+Enter")
    learner.shows("44")
    learner.look()
    assert learner.ran == ["setup", "first", *["second"] * runs, "last"]


@pytest.mark.parametrize("edited", ["first", "idea-code"])
def test_only_what_was_there_at_the_key_runs(tab, edited):
    cells = {"setup": CELLS["setup"], "idea-code": "z = x", "first": "z + 1", "second": "x + 2"}
    learner = impatient(tab, cells)
    learner.start("first", key="Control+Enter")
    learner.strike("ArrowDown", "Control+Enter", *["ArrowUp"] * (1 if edited == "first" else 2))
    learner.strike("Enter", "End", "Enter", "f", "o", "r")
    learner.release()
    expect(learner.cell("first")).to_contain_text("while it was waiting", timeout=SOON)
    assert learner.ran == ["setup", "second"]
    learner.page.keyboard.type(" n")
    source = learner.tab.js("return cell.model.sharedModel.getSource()", edited)
    assert source == f"{cells[edited]}\nfor n"


def test_a_run_behind_a_failure_is_dropped_and_says_so(tab):
    learner = impatient(tab, CELLS | {"first": "x / 0"})
    learner.start("first", presses=2)
    learner.release()
    expect(learner.cell("second")).to_contain_text("waiting behind one that failed", timeout=SOON)
    assert learner.ran == ["setup", "first"]
    learner.select("second")
    learner.press("Shift+Enter")
    learner.shows("43")
    assert learner.page.locator(".ds-saved").count() == 0


class Connection:
    """Stands between the page and its kernel, and loses the next request for a plan."""

    def __init__(self):
        self.loses = False

    def install(self, page):
        page.route_web_socket("**/api/kernels/*/channels*", self._connect)

    def _connect(self, socket):
        self.socket, server = socket, socket.connect_to_server()

        def forward(message):
            text = message if isinstance(message, str) else message.decode(errors="replace")
            if self.loses and "reply_to" in text:
                self.loses = False
            else:
                server.send(message)

        socket.on_message(forward)


@pytest.mark.parametrize(
    ("remedy", "reason"),
    [("interrupt", "Interrupted"), ("reconnect", "connection"), ("restart", "restarted")],
)
def test_a_lost_request_blocks_nothing_for_good(tab, remedy, reason):
    connection = Connection()
    learner = impatient(tab, prepare=connection.install)
    learner.gate.touch()
    learner.tab.js("await sessionContext.restartKernel()")  # which reconnects without a loss
    learner.tab.run("setup")
    learner.select("first")
    connection.loses = True
    learner.strike("Shift+Enter", "Shift+Enter")
    until(learner.page, lambda: not connection.loses)
    if remedy == "interrupt":
        learner.page.locator("[data-command='notebook:interrupt-kernel']").first.click()
    elif remedy == "reconnect":
        learner.tab.js("await sessionContext.session.kernel.reconnect()")
    else:
        restart_kernel(learner.page)
    for id in ("first", "second"):
        expect(learner.cell(id).locator(".ds-saved")).to_contain_text(reason, timeout=SOON)
    learner.select("last")
    learner.strike("Shift+Enter")
    learner.shows("44")
    assert not learner.has_output("first")


def test_a_key_right_after_a_restart_is_not_lost(tab):
    learner = impatient(tab)
    learner.gate.touch()
    learner.select("first")
    learner.tab.js("sessionContext.restartKernel()")
    learner.strike("Shift+Enter")
    learner.shows("42")


def test_a_key_asks_for_a_kernel_after_a_shutdown(tab):
    page = tab({"empty": ""})
    page.js("await jupyterapp.commands.execute('notebook:create-new', { kernelName: 'python3' })")
    page.js("await context.ready; await sessionContext.ready")
    page.js("content.widgets[0].model.sharedModel.setSource('import dsviz')")
    page.page.wait_for_function("jupyterapp.shell.currentWidget.model.defaultKernelName")
    page.js("await sessionContext.shutdown(); content.activeCell.node.focus()")
    page.page.keyboard.press("Shift+Enter")
    started = "jupyterapp.shell.currentWidget.sessionContext.session"
    page.page.wait_for_function(f"document.querySelector('.jp-Dialog') || {started}", timeout=SOON)
    assert page.js("return content.widgets.length") == 2
    page.js("await sessionContext.shutdown()")
