// Finds a lab's checks whose result is for earlier code, and those that would test a draft.

import { cellById, codeCells, isCheck, isLab, sourceOf } from "./cells.js";
import { askPlanner } from "./planner.js";
import { editsIn } from "./verdicts.js";

const DEFINITION = /^(?:class (\w+)|([A-Z]\w*) *=)/gm;

function definesSomethingTwice(cells) {
  const names = cells.flatMap((cell) => [...new Set([...sourceOf(cell).matchAll(DEFINITION)].map((found) => found[1] ?? found[2]))]);
  return new Set(names).size < names.length;
}

export class LabChecks {
  #view;
  #onChange;
  #replies = { needs_of_checks: {}, drafts_of_checks: {} }; // each by the check's id
  #questions = {};
  #edits = new Map(); // by the check's id: the cells that were edited after its verdict
  #isTrusted = false;

  constructor(view, onChange) {
    this.#view = view;
    this.#onChange = onChange;
  }

  isStale({ model }) {
    const needed = this.#replies.needs_of_checks[model.id] ?? [];
    const cells = codeCells(this.#view.panel.model);
    // A new kernel has not seen the code that was checked, and a half-typed answer may define nothing.
    // In an untrusted notebook, Python is not asked at all.
    const isUnsure = !this.#isTrusted || !this.#view.runs.hasRun(model);
    const isOwnStep = (cell) => isUnsure && cell.getMetadata("nbgrader")?.solution && cells.slice(cells.indexOf(cell)).find(isCheck) === model;
    return Boolean(this.#edits.get(model.id)?.some((cell) => needed.includes(cell.id) || isOwnStep(cell)));
  }

  /** The cell that a check would test in place of a step's own, with its name, if there is one. */
  draftOf({ model }) {
    const [id, name] = this.#replies.drafts_of_checks[model.id] ?? [];
    const cell = id && cellById(this.#view.panel, id);
    return cell && { cell, name };
  }

  /** Only Python knows what a check needs. It is asked again after a run, but not at each key. */
  update(isTrusted) {
    const { panel: { content, model, sessionContext }, runs } = this.#view;
    if (!isLab(model)) return;
    this.#isTrusted = isTrusted;
    const cells = codeCells(model);
    const checks = cells.filter(isCheck);
    const editsSince = editsIn(model);
    this.#edits = new Map(checks.map((check) => [check.id, editsSince(check)]));
    const mayAsk = isTrusted && sessionContext.session?.kernel;
    const circumstances = [runs.version, content.activeCellIndex, content.mode, cells.length];
    this.#ask("needs_of_checks", mayAsk ? checks.filter(({ id }) => this.#edits.get(id).length) : [], circumstances);
    this.#ask("drafts_of_checks", mayAsk && definesSomethingTwice(cells) ? checks : [], circumstances);
  }

  async #ask(name, checks, circumstances) {
    const ids = checks.map(({ id }) => id);
    const question = JSON.stringify(ids.length && [ids, circumstances]);
    if (question === this.#questions[name]) return;
    this.#questions[name] = question;
    const reply = ids.length ? await askPlanner(this.#view, name, ids).catch(() => {}) : {};
    if (question !== this.#questions[name]) return;
    if (!reply) return; // the next run leads to a new question
    this.#replies[name] = reply;
    this.#onChange();
  }
}
