// Finds a lab's checks that would test a draft.

import { cellById, codeCells, isCheck, isLab, sourceOf } from "./cells.js";
import { askPlanner } from "./planner.js";

const DEFINITION = /^(?:class (\w+)|([A-Z]\w*) *=)/gm;

function definesSomethingTwice(cells) {
  const names = cells.flatMap((cell) => [...new Set([...sourceOf(cell).matchAll(DEFINITION)].map((found) => found[1] ?? found[2]))]);
  return new Set(names).size < names.length;
}

export class LabChecks {
  #view;
  #onChange;
  #drafts = {}; // by the check's id
  #question;

  constructor(view, onChange) {
    this.#view = view;
    this.#onChange = onChange;
  }

  /** The cell that a check would test in place of a step's own, with its name, if there is one. */
  draftOf({ model }) {
    const [id, name] = this.#drafts[model.id] ?? [];
    const cell = id && cellById(this.#view.panel, id);
    return cell && { cell, name };
  }

  /** Only Python knows what a check needs. It is asked again after a run, but not at each key. */
  async update(isTrusted) {
    const { panel: { content, model, sessionContext }, runs } = this.#view;
    if (!isLab(model)) return;
    const cells = codeCells(model);
    const mayAsk = isTrusted && sessionContext.session?.kernel && definesSomethingTwice(cells);
    const ids = mayAsk ? cells.filter(isCheck).map(({ id }) => id) : [];
    const question = JSON.stringify(ids.length && [ids, runs.version, content.activeCellIndex, content.mode, cells.length]);
    if (question === this.#question) return;
    this.#question = question;
    const reply = ids.length ? await askPlanner(this.#view, "drafts_of_checks", ids).catch(() => {}) : {};
    if (question !== this.#question || !reply) return; // the next run leads to a new question
    this.#drafts = reply;
    this.#onChange();
  }
}
