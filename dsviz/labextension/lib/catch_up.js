// Running one cell first runs the cells above it, if it would fail without them.

import { codeCells, hasSeveralSelected, sourceOf } from "./cells.js";
import { askPlanner } from "./planner.js";
import { INTERRUPTED, NO_PLAN, refusal, runPlan } from "./resume.js";
import { runIfDecided } from "./run_queue.js";

const AGAIN = "To run only this cell, press Shift+Enter again.";
const DROPPED = {}; // a problem without a message: the failure that caused it has one

export class CatchUp {
  #view;
  #state;
  #refused; // what the last refusal was about

  /** While this is set, Shift+Enter does nothing. */
  isBusy = false;

  constructor(view, state) {
    this.#view = view;
    this.#state = state;
  }

  /** Call `command()`, which runs the selected cells. */
  around(command) {
    const { panel: { content }, runs } = this.#view;
    const cell = content.activeCell;
    if (cell?.model.type !== "code" || hasSeveralSelected(content) || !this.#mayNeedMore(cell.model)) return command();
    const signal = runs.untilInterrupted;
    return runIfDecided(cell, (start) => this.#decide(cell, start, signal), command);
  }

  #situationOf(cell) {
    return JSON.stringify([cell.id, sourceOf(cell), this.#view.runs.version]);
  }

  // Only Python knows, but a reader who goes in order should not have to wait for it.
  #mayNeedMore(cell) {
    const { panel, runs } = this.#view;
    if (!this.#state.isFileTrusted || !sourceOf(cell).trim() || this.#refused === this.#situationOf(cell)) return false;
    const cells = codeCells(panel.model);
    const above = cells.slice(0, cells.indexOf(cell));
    const isDone = (other) => runs.isUpToDate(other) || other.executionState === "running" || !sourceOf(other).trim();
    return above.every(({ trusted }) => trusted) && !above.every(isDone);
  }

  async #decide(cell, start, signal) {
    const view = this.#view;
    const bar = view.barOf(cell);
    let problem;
    let hasPlan = false;
    try {
      this.isBusy = view.runs.isFresh; // a new kernel takes a while to answer, and lacks every name
      if (this.isBusy && bar.isShown) bar.showProgress();
      await view.panel.sessionContext.ready;
      const plan = await askPlanner(view, "catch_up", cell.model.id);
      hasPlan = true;
      if (signal.aborted) problem = INTERRUPTED;
      else if (plan?.problem) {
        this.#refused = this.#situationOf(cell.model);
        problem = refusal(view.panel, { ...plan, problem: `${plan.problem} ${AGAIN}` });
      } else if (plan?.cells.length > 1) {
        this.isBusy = true;
        problem = await runPlan(view, plan.cells, { signal, onProgress: (...step) => bar.showProgress(...step), startTarget: start });
      } else start();
    } catch {
      problem = hasPlan ? NO_PLAN : DROPPED;
    }
    this.isBusy = false;
    if (cell.isDisposed) return problem;
    if (problem && !problem.isOwn) view.reader.stayAt(cell);
    bar.finish(problem === DROPPED ? undefined : problem);
    return problem;
  }
}
