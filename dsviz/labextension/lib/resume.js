// Runs a cell after the cells that it needs. dsviz/_resume/ chooses them.

import { hasFailed } from "./cells.js";
import { withoutScrollingAway } from "./internals.js";
import { askPlanner } from "./planner.js";
import { inTurn, runNow, watchRuns } from "./run_queue.js";

const BY_HAND = "Select this cell, choose Run › Run All Above Selected Cell, and then press Shift+Enter.";

export const NO_PLAN = { headline: "Python stopped, or could not choose the cells.", text: BY_HAND };
export const INTERRUPTED = { headline: "Interrupted.", text: "This cell has not run." };

const recordsOf = (cell) => cell.model.outputs.toJSON().filter(({ metadata }) => metadata?.dsviz);

export const cellById = (panel, id) => panel.content.widgets.find((cell) => cell.model.id === id);

export const refusal = (panel, { problem, culprit }) => ({ headline: "Nothing was run.", text: problem, cell: cellById(panel, culprit) });

/** Run a cell as Shift+Enter does, but without scrolling to it. Return whether it succeeded. */
async function execute({ app: { commands, shell }, panel }, cell, staysFolded, start) {
  const { content, model, sessionContext } = panel;
  const records = recordsOf(cell);
  try {
    // Only the command clears a cell's warning sign in the table of contents.
    if (!start && hasFailed(cell.model) && shell.currentWidget === panel && content.activeCell === cell) {
      content.deselectAll();
      return await runNow(cell, () => withoutScrollingAway(content, () => commands.execute("notebook:run-cell", { isResuming: true })));
    }
    const reply = start?.() ?? runNow(cell, () => cell.constructor.execute(cell, sessionContext, { deletedCells: model.deletedCells }));
    cell.outputHidden = staysFolded;
    const succeeded = (await reply)?.content.status === "ok";
    if (!succeeded) cell.outputHidden = false;
    return succeeded;
  } finally {
    // The grader chooses cells by the record of the last check that passed.
    if (!recordsOf(cell).length) {
      for (const { metadata } of records) cell.model.outputs.add({ output_type: "display_data", data: {}, metadata });
    }
  }
}

/** Run these cells until one fails or `signal` ends. `startTarget` starts the last, if it is given. */
export async function runPlan(view, ids, { signal, onProgress, startTarget }) {
  const cells = ids.map((id) => cellById(view.panel, id));
  for (const [index, cell] of cells.entries()) {
    const isTarget = cell === cells.at(-1);
    if (signal.aborted) return INTERRUPTED;
    onProgress(index + 1, cells.length);
    // The learner has not asked for the result of a cell above.
    if (await execute(view, cell, !isTarget && cell.outputHidden, isTarget ? startTarget : undefined)) continue;
    if (isTarget) return { headline: "This cell failed.", text: "Its error is below.", isOwn: true };
    return signal.aborted ? INTERRUPTED : { headline: "A cell above failed.", text: "Fix it, and try again.", cell, failed: true };
  }
  return undefined;
}

async function planAndRun(view, target, options) {
  const { model, sessionContext } = view.panel;
  await sessionContext.ready;
  if (sessionContext.hasNoKernel) await sessionContext.changeKernel({ name: model.defaultKernelName });
  const plan = await askPlanner(view, "plan", target.model.id);
  if (options.signal.aborted) return INTERRUPTED;
  if (!plan) return NO_PLAN;
  if (plan.problem) return refusal(view.panel, plan);
  await askPlanner(view, "stop_servers", plan.cells);
  return runPlan(view, plan.cells, options);
}

/** Make a cell live. Resolves to a problem, if there is one, and never rejects. */
export function resume(view, cell, onProgress) {
  watchRuns(cell);
  const options = { signal: view.runs.untilInterrupted, onProgress };
  const work = () => planAndRun(view, cell, options).catch((error) => {
    console.error(error);
    return NO_PLAN;
  });
  return inTurn(view.panel.sessionContext, work);
}
