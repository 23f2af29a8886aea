// What the course needs of JupyterLab before any cell has run.

import { codeCells, isCheck, isLab, isOurs, sourceOf } from "./cells.js";
import { CourseView } from "./course_view.js";
import { interceptCommands } from "./internals.js";
import { ENDED, KernelRuns } from "./kernel_runs.js";
import { handleKeys, isShiftEnter } from "./keys.js";
import { notePlace } from "./last_place.js";
import { followLink } from "./links.js";
import { config, panelOf } from "./page.js";
import { DISCONNECTED, INTERRUPTED, RESTARTED, STILL_OPENING } from "./problems.js";
import { RunQueue } from "./run_queue.js";
import { SavedState } from "./saved_state.js";
import { nameBrowserTab, nameTabs } from "./tabs.js";
import { noteOfPage } from "./verdicts.js";

const ADVANCES = { "notebook:run-cell": false, "notebook:run-cell-and-select-next": true };
const RUN_AND_INSERT = "notebook:run-cell-and-insert-below";
const PATH_CELL = "# Run this cell to see your path.\nfrom dsviz.lesson import concept_map\n\nconcept_map()";

function addStyles() {
  for (const name of ["tabs.css", "saved_views.css", "reading.css", "pictures.css"]) {
    const link = document.createElement("link");
    document.head.append(Object.assign(link, { rel: "stylesheet", href: new URL(name, import.meta.url) }));
  }
}

// The terminal's own startup files may have put another Python first. No notebook has a say in
// what is typed.
async function goOnCall(commands) {
  const { staticDir = "" } = config();
  const prefix = staticDir.match(/^(\/[^']*)\/share\/jupyter\//)?.[1];
  const line = `${prefix ? `PATH='${prefix}/bin':"$PATH" ` : ""}python -m dsviz oncall\r`;
  const terminal = await commands.execute("terminal:create-new");
  terminal.content.session.send({ type: "stdin", content: [line] });
}

// Only Python knows where the learner is. Only this exact code is run, and only if it is trusted.
async function showPath({ commands, shell }) {
  const panel = shell.currentWidget;
  if (!panel?.context?.path.endsWith("course/your-path.ipynb") || !panel.sessionContext) return;
  await Promise.all([panel.context.ready, panel.sessionContext.ready]);
  const index = [...panel.model.cells].findIndex((cell) => cell.trusted && cell.sharedModel.getSource() === PATH_CELL);
  if (index < 0 || shell.currentWidget !== panel) return;
  panel.content.deselectAll();
  panel.content.activeCellIndex = index;
  commands.execute("notebook:run-cell");
}

// For a moment after its cells appear, Jupyter has not read the file's kernel, and would ask for one.
function isStillOpening({ panel: { model, sessionContext: session }, runs }) {
  return !runs.hasHadKernel && session.hasNoKernel && model.defaultKernelName && !session.kernelPreference.name;
}

/** Return a document's queue, which gives up whenever a reply may have been lost. */
function queueOf({ model, sessionContext }) {
  const queue = new RunQueue(() => new Map(codeCells(model).map((cell) => [cell.id, sourceOf(cell)])));
  let isConnected = false;
  let isRestarting = false; // Jupyter then reconnects, and keeps the requests for the new kernel
  sessionContext.statusChanged.connect((_, status) => {
    isRestarting ||= status === "restarting";
    if (ENDED.includes(status)) queue.cancel(RESTARTED);
  });
  sessionContext.kernelChanged.connect((_, { oldValue, newValue }) => {
    [isConnected, isRestarting] = [newValue?.connectionStatus === "connected", false];
    if (oldValue && oldValue !== newValue) queue.cancel(RESTARTED); // they are the same after a restart
  });
  sessionContext.connectionStatusChanged.connect((_, status) => {
    if (isConnected && status !== "connected") {
      if (!isRestarting) queue.cancel(DISCONNECTED);
      isRestarting = false;
    }
    isConnected = status === "connected";
  });
  return queue;
}

function watchDocument(app, context) {
  const [state, runs] = [new SavedState(context, app), new KernelRuns(context)];
  runs.addEventListener("finished", ({ detail: cell }) => isLab(context.model) && isCheck(cell) && state.saveSoon());
  runs.addEventListener("started", ({ detail: cell }) => isOurs(context.model) && notePlace(context.model, cell));
  return { state, runs, queue: queueOf(context) };
}

function watchNotebooks(app) {
  const { commands, docRegistry, shell } = app;
  const documents = new WeakMap(); // by context, which the views of one file share
  const views = new WeakMap();
  docRegistry.addWidgetExtension("Notebook", {
    createNew(panel, context) {
      if (!documents.has(context)) documents.set(context, watchDocument(app, context));
      views.set(panel, new CourseView(app, panel, documents.get(context)));
    },
  });
  handleKeys((node) => views.get(panelOf(shell, node)));
  interceptCommands(commands, (id, args, execute) => {
    const panel = shell.currentWidget;
    const view = (args?.widgetId ?? panel?.id) === panel?.id && views.get(panel);
    if (view && id === "notebook:interrupt-kernel") documents.get(panel.context).queue.cancel(INTERRUPTED);
    const runsOneCell = view && (Object.hasOwn(ADVANCES, id) || id === RUN_AND_INSERT) && !args?.isResuming && isOurs(panel.model);
    if (!runsOneCell) return execute();
    const cell = panel.content.activeCell;
    if (cell?.model.type === "code" && isStillOpening(view)) return Promise.resolve(view.runner.report(cell.model.id, STILL_OPENING));
    if (view.runner.holdsBack(cell)) return Promise.resolve(view.runner.explainWait());
    const run = () => view.runner.around(execute);
    return id === RUN_AND_INSERT ? run() : view.reader.run(run, ADVANCES[id], isShiftEnter());
  });
  commands.commandExecuted.connect(async (_, { id, result }) => {
    const state = id === "notebook:trust" && documents.get(shell.currentWidget?.context)?.state;
    if (state && (await result.then((reply) => reply?.trusted !== false, () => false))) state.noteTrust();
  });
  addEventListener("dsviz:save", ({ target, detail }) => {
    const context = panelOf(shell, target)?.context;
    const checked = context && noteOfPage(context.model);
    detail.saved = documents.get(context)?.state.saveForGrade().then(() => ({ root: config().serverRoot ?? "", path: context.localPath, checked }));
  });
}

function activate(app) {
  const { commands, shell, restored } = app;
  addEventListener("click", (event) => followLink(app, event), true);
  watchNotebooks(app);
  addStyles();
  addEventListener("dsviz:on-call", () => goOnCall(commands));
  const update = () => {
    nameTabs(shell);
    showPath(app);
  };
  shell.currentChanged?.connect(update);
  restored.then(update);
  const titles = new MutationObserver(() => nameBrowserTab(shell));
  titles.observe(document.querySelector("title"), { childList: true });
}

export default { id: "dsviz:course", autoStart: true, activate };
