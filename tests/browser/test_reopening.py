"""After the next launch, a learner's own half-finished lesson plays and a classmate's does not."""

import nbformat

from dsviz import trust

LESSON = "course/10-cqrs.ipynb"
RUN_AND_SAVE = """async last => {
  const { commands, shell } = window.jupyterapp;
  const { content, context, sessionContext } = shell.currentWidget;
  await sessionContext.ready;
  content.activeCellIndex = last + 1;
  await commands.execute("notebook:run-all-above");
  await new Promise(done => setTimeout(done, 1000));
  await context.save();
  await sessionContext.shutdown();
}"""


def opened(context, lab, place):
    page = context.new_page()
    page.goto(lab.address(place))
    page.locator(".jp-CodeCell").first.wait_for(state="attached", timeout=60_000)
    return page


def test_only_the_learners_own_work_is_trusted(lab, chromium):
    lesson, foreign = lab.folder / LESSON, lab.folder / "course/classmate.ipynb"
    lesson.parent.mkdir(exist_ok=True)
    lesson.unlink(missing_ok=True)
    others = trust.sign_notebooks(lab.folder)  # earlier tests leave notebooks in this folder
    lesson.write_bytes((trust.ROOT / LESSON).read_bytes())
    cells = nbformat.read(lesson, as_version=4).cells
    player = next(i for i, cell in enumerate(cells) if "Player(" in cell.source)
    html = "<b>saved by a classmate</b><script>window.ran = true</script>"
    cell = nbformat.v4.new_code_cell("1")
    cell.outputs = [nbformat.v4.new_output("display_data", {"text/html": html})]
    nbformat.write(nbformat.v4.new_notebook(cells=[cell]), foreign)
    assert trust.sign_notebooks(lab.folder) == others + 1

    with chromium.new_context() as context:
        page = opened(context, lab, LESSON)
        page.evaluate(RUN_AND_SAVE, player)
        page.close()
        assert lesson.read_bytes() != (trust.ROOT / LESSON).read_bytes()
        assert trust.sign_notebooks(lab.folder) == others + 1

        page = opened(context, lab, LESSON)
        page.evaluate("i => window.jupyterapp.shell.currentWidget.content.scrollToItem(i)", player)
        page.locator(".ds-player canvas").first.wait_for(state="attached", timeout=60_000)

        page = opened(context, lab, "course/classmate.ipynb")
        page.get_by_text("saved by a classmate").wait_for()
        assert page.evaluate("window.ran") is None


RUN_AGAIN_AND_SAVE = """async ([index, times]) => {
  const { commands, shell } = window.jupyterapp;
  const { content, context } = shell.currentWidget;
  content.activeCellIndex = index;
  for (let i = 0; i < times; i++) await commands.execute("notebook:run-cell");
  await new Promise(done => setTimeout(done, 1000));
  await context.save();
  return context.path;
}"""


def test_running_a_cell_again_does_not_grow_the_notebook(open_notebook, lab, tmp_path):
    sources = [
        "import ipywidgets\nfrom dsviz import Player, tour\n"
        "held = Player(tour.cluster(), title='Held')\nshown = None",
        "ipywidgets.VBox([Player(tour.cluster(), title='Nested')])",
        "display(shown)\nshown = held",
    ]
    kernel = {"kernelspec": {"name": "python3", "display_name": "Python 3"}}
    cells = [*map(nbformat.v4.new_code_cell, sources)]
    nbformat.write(nbformat.v4.new_notebook(cells=cells, metadata=kernel), tmp_path / "a.ipynb")
    page = open_notebook(tmp_path / "a.ipynb", height=1800)
    name = page.evaluate(RUN_AGAIN_AND_SAVE, [1, 1])
    size = (lab.folder / name).stat().st_size
    page.evaluate(RUN_AGAIN_AND_SAVE, [1, 50])
    assert (lab.folder / name).stat().st_size < size + 10_000

    page.evaluate(RUN_AGAIN_AND_SAVE, [2, 1])
    for title in ("Nested", "Held"):
        player = page.get_by_label(f"Player: {title}")
        player.locator(".ds-node[data-node='leader']").click()
        player.locator(".ds-menu").get_by_role("button", name="Crash").click()
        player.get_by_text("ends up down").wait_for()
    page.evaluate("jupyterapp.shell.currentWidget.sessionContext.shutdown()")
    page.goto(lab.address(name))
    for title in ("Nested", "Held"):
        page.get_by_label(f"Player: {title}").wait_for(timeout=60_000)
