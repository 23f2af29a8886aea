// The extension's only use of private interfaces, and its only patches.

export const WIDGET_VIEW = "application/vnd.jupyter.widget-view+json";

/**
 * Call `render({ renderer, output, manager, showWidget })` for each widget output of a notebook.
 *
 * ipywidgets has no hook for a missing model, and replaces any other factory for its MIME type. It
 * also hands its manager only to its own renderers, which keep a promise of it in `_manager`.
 * If that is missing, widgets are rendered as usual.
 */
export function interceptWidgets(rendermime, render) {
  const create = rendermime.createRenderer.bind(rendermime);
  rendermime.createRenderer = (mimeType) => {
    const renderer = create(mimeType);
    const manager = mimeType === WIDGET_VIEW && renderer._manager?.promise;
    if (manager && renderer.addWidget) {
      const original = renderer.renderModel.bind(renderer);
      renderer.renderModel = (output) => render({ renderer, output, manager, showWidget: () => original(output) });
    }
    return renderer;
  };
}

export class ConflictError extends Error {}

/**
 * Make a document's saves wait for each other, because JupyterLab reports an overlap as a conflict.
 *
 * Returns a function that saves without any dialog, and rejects with a `ConflictError` if the file has
 * changed. No option does that, and a comparison of our own would leave a gap before Jupyter's.
 */
export function serializeSaves(context) {
  const save = context.save.bind(context);
  let last = Promise.resolve();
  const inTurn = (work) => (last = last.catch(() => {}).then(work));
  context.save = (...options) => inTurn(() => save(...options));
  const quiet = { _raiseConflict: () => Promise.reject(new ConflictError()), _handleError: async () => {} };
  return () => inTurn(async () => {
    if (!Object.keys(quiet).every((name) => name in context)) return; // Jupyter's own autosave remains
    Object.assign(context, quiet);
    await save().finally(() => Object.keys(quiet).forEach((name) => delete context[name]));
  });
}

/**
 * Call `handle(id, args, execute)` in place of each command. Commands have no hook that comes first,
 * and this way the keys, the toolbar and the menus all take the same path.
 */
export function interceptCommands(commands, handle) {
  const execute = commands.execute.bind(commands);
  commands.execute = (id, args) => handle(id, args, () => execute(id, args));
}

const intercepted = new WeakSet();

/**
 * Call `handle(cell, execute)` in place of each execution of a code cell. By then, a command has moved
 * the selection, so a run can wait without a delay that the learner would feel. `execute` takes the
 * cell, which may be another widget by then, and more metadata for the request.
 */
export function interceptExecution(anyCodeCell, handle) {
  let owner = anyCodeCell.constructor;
  while (!Object.hasOwn(owner, "execute")) owner = Object.getPrototypeOf(owner);
  if (intercepted.has(owner)) return;
  intercepted.add(owner);
  const { execute } = owner;
  owner.execute = (cell, session, metadata) => handle(cell, (current, more) => execute(current, session, { ...metadata, ...more }));
}

/** Run a command that runs cells, but skip its scroll to the selected cell, which is a "smart" one. */
export function withoutScrollingAway(notebook, execute) {
  const { scrollToItem } = Object.getPrototypeOf(notebook);
  const restore = () => notebook.scrollToItem === skip && delete notebook.scrollToItem;
  const skip = async (...options) => (options[1] === "smart" ? void restore() : scrollToItem.apply(notebook, options));
  notebook.scrollToItem = skip;
  return execute().finally(restore);
}

/** In windowing mode "full", Jupyter repeats its last `scrollToItem` when a cell changes its height. */
export function stopScrollingBack(notebook) {
  notebook._scrollToItem = null;
}

/** Whether an output still waits for a widget's view or script. Neither has a signal for that. */
export function hasLoadingWidget(area) {
  const empty = area.querySelectorAll(".jp-OutputArea-output.lm-Panel:empty, .lm-Panel > [class='lm-Widget']:empty");
  return [...empty].some(({ offsetParent }) => offsetParent);
}
