// Which cells a run consists of. Each choice resolves to their ids, or to a problem.

import { codeCells, isLab, isSharedId, sourceOf } from "./cells.js";
import { askPlanner } from "./planner.js";
import { DROPPED, NO_PLAN, refused } from "./problems.js";
import { lessonOf } from "./shipped.js";

const AGAIN = "To run only this cell, press Shift+Enter again.";

export class Plans {
  #view;
  #state;
  #queue;
  #refused; // what the last refusal was about

  constructor(view, state, queue) {
    this.#view = view;
    this.#state = state;
    this.#queue = queue;
  }

  /** Whether a run may add cells that nobody has asked for. */
  get mayAdd() {
    const { model } = this.#view.panel;
    return this.#state.isFileTrusted && (isLab(model) || Boolean(lessonOf(model)));
  }

  // A plan names cells by id, so it could run a cell in place of its copy.
  #isAmbiguous(ids) {
    return ids.some((id) => isSharedId(this.#view.panel.model, id));
  }

  #situationOf(cell) {
    return JSON.stringify([cell.id, sourceOf(cell), this.#view.runs.version]);
  }

  /** Only Python knows, but a reader who goes in order should not have to wait for it. */
  mayNeedMore(cell) {
    const { panel, runs } = this.#view;
    if (!this.mayAdd || this.#isAmbiguous([cell.id]) || this.#refused === this.#situationOf(cell)) return false;
    const cells = codeCells(panel.model);
    const above = cells.slice(0, cells.indexOf(cell));
    const isSent = ({ id, executionState }) => executionState === "running" && !this.#queue.waiting.includes(id);
    const isDone = (other) => runs.isUpToDate(other) || isSent(other) || !sourceOf(other).trim();
    return above.every(({ trusted }) => trusted) && !above.every(isDone);
  }

  /** For Shift+Enter: the cells above, if this one would fail without them. */
  async catchUp(cell) {
    const { id } = cell;
    await this.#view.panel.sessionContext.ready;
    const plan = await askPlanner(this.#view, "catch_up", id).catch(() => DROPPED);
    if (plan === DROPPED) return plan;
    if (!plan?.problem) return plan?.cells && !this.#isAmbiguous(plan.cells) ? plan.cells : [id];
    if (!cell.isDisposed) this.#refused = this.#situationOf(cell);
    return refused(`${plan.problem} ${AGAIN}`, plan.culprit);
  }

  /** For Continue: the cells that make this one live. If nobody has pressed it, only the course's own. */
  async resume(id, isPressed, signal) {
    const view = this.#view;
    const { model, sessionContext } = view.panel;
    await sessionContext.ready;
    if (sessionContext.hasNoKernel) await sessionContext.changeKernel({ name: model.defaultKernelName });
    if ((!isPressed && !this.mayAdd) || this.#isAmbiguous([id])) return [id];
    const plan = await askPlanner(view, isPressed ? "plan" : "plan_unasked", id).catch(() => DROPPED);
    if (!plan?.cells) return plan ?? NO_PLAN;
    if (plan.problem) return refused(plan.problem, plan.culprit);
    if (this.#isAmbiguous(plan.cells)) return NO_PLAN;
    if (!signal.aborted) await askPlanner(view, "stop_servers", plan.cells);
    return plan.cells;
  }
}
