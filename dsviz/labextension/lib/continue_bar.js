// The line above a saved view or in place of a folded output, with the button that makes it live.

import { cellById } from "./cells.js";
import { DROPPED } from "./problems.js";
import { showBox, stopFollowing } from "./scrolling.js";

const EARLIER = "This result is for your earlier code.";
const REASONS = {
  new: ["Not run yet.", "Continue makes this live, by running this cell and the cells that it needs."],
  empty: ["Not run yet.", "Continue runs this cell and the cells that it needs."],
  saved: ["Saved view.", "Continue makes it live, by running this cell and the cells that it needs."],
  player: ["Saved view.", "Continue runs this cell and the cells that it needs. The player starts afresh, without your faults or settings."],
  undefined: ["A cell above may not have run yet.", "Continue runs the cells that this one needs, and then this one."],
  edited: [EARLIER, "You have edited a cell that this check needs. Continue checks your current code."],
  editedUntrusted: [EARLIER, "You have edited a cell that this check needs. Run the cells above, and then this one."],
  editedGrade: [EARLIER, "You have edited your code since this grade. Save and grade it again."],
  editedSavedGrade: [EARLIER, "You have edited your code since this grade. Click Continue, and then grade it again."],
  folded: ["", ""],
  foldedPlayer: ["", ""],
};
const WAIT = "Shift+Enter does not go on until this cell has run. ■ in the toolbar stops it.";
const FOLDED = { folded: "Show the result", foldedPlayer: "Show the player" };

const element = (tag, properties) => Object.assign(document.createElement(tag), properties);

/** Return a function that puts what the learner has typed or chosen into the next widget. */
function rememberFields(area) {
  const isAnswer = ({ type, checked, value }) => (type === "radio" ? checked : ["text", "number", "textarea"].includes(type) && value);
  const fields = [...area.querySelectorAll(".ds-kit [data-key][data-edited]")].filter(isAnswer);
  return function refill(tries = 100) {
    if (!fields.length || !tries) return;
    if (!area.querySelector(".ds-kit")) return void setTimeout(refill, 100, tries - 1);
    for (const { dataset, value, checked } of fields) {
      const field = area.querySelector(`[data-key="${CSS.escape(dataset.key)}"]`);
      if (!field) continue;
      Object.assign(field, { value, checked });
      for (const type of ["input", "change"]) field.dispatchEvent(new Event(type));
    }
  };
}

export class ContinueBar {
  #view;
  #cell;
  #reason;
  #draft; // the cell that a check would test in place of a step's own
  #progress; // a headline, while cells are running for this one
  #isWaitedFor = false; // whether a key has done nothing because of that
  #problem; // why the cell has not run, with the `version` of the kernel's runs at the time
  #node = element("div", { className: "ds-saved", tabIndex: -1 });
  #text = element("span", { role: "status" });
  #button = element("button", { type: "button", onclick: () => this.#view.saveAnswerAbove(this.#cell) || this.run() });

  constructor(view, cell) {
    this.#view = view;
    this.#cell = cell;
    this.#node.append(this.#text);
    cell.outputArea.node.addEventListener("input", ({ target }) => (target.dataset.edited = ""));
    cell.outputArea.node.addEventListener("dsviz:offline", (event) => {
      if (!this.#reason || !this.#hasButton) return;
      event.preventDefault();
      if (!this.#progress) this.#say("Click Continue first.", "A saved view cannot respond to that.", true);
    });
    if (cell.isPlaceholder()) cell.ready.then(() => cell.isDisposed || this.#draw());
  }

  get isShown() {
    return Boolean(this.#reason);
  }

  // Continue would run other cells, which an untrusted notebook must not offer. A live grade has its own button.
  get #hasButton() {
    return !["editedUntrusted", "editedGrade"].includes(this.#reason);
  }

  // Advice about another cell is out of date as soon as anything runs.
  get #isProblemOver() {
    const { panel, runs } = this.#view;
    const { culprit, isSkip, version } = this.#problem ?? {};
    return culprit && !isSkip ? runs.version !== version || !cellById(panel, culprit) : runs.versionOf(this.#cell.model) > version;
  }

  /** Show the bar for one of the `REASONS`, or hide it. */
  show(reason, draft) {
    const isOver = this.#isProblemOver;
    if (reason === this.#reason && draft?.cell === this.#draft?.cell && !isOver) return;
    if (isOver) this.#problem = undefined;
    [this.#reason, this.#draft] = [reason, draft];
    this.#draw();
  }

  showProgress(number, total) {
    this.#progress = number ? `Running cell ${number} of ${total}…` : "Waiting for Python…";
    this.#draw();
  }

  /** Say that Shift+Enter has to wait for this cell. */
  showWait() {
    this.#isWaitedFor = true;
    if (this.#progress) this.#draw();
    else this.showProgress();
    const { top, bottom } = this.#node.getBoundingClientRect();
    const view = this.#view.panel.content.node.getBoundingClientRect();
    if (bottom < view.top || top > view.bottom) showBox(this.#view.panel.content, { top, bottom });
  }

  /** End the progress, and say what went wrong, if anything. A cell's own error needs no bar. */
  finish(problem) {
    const { panel, runs } = this.#view;
    const culprit = problem?.culprit && cellById(panel, problem.culprit);
    [this.#progress, this.#isWaitedFor] = [undefined, false];
    // Of two presses on one cell, the first has the real reason.
    if (problem !== DROPPED || this.#problem?.version !== runs.version) {
      this.#problem = problem && !problem.isOwn ? { ...problem, culprit: culprit && problem.culprit, version: runs.version } : undefined;
    }
    this.#draw();
    if (culprit && problem.goesThere && panel.content.mode !== "edit") this.#goTo(culprit);
  }

  #draw() {
    const [cell, problem] = [this.#cell, this.#problem];
    if (!this.#reason && !this.#progress && !problem) return this.#node.remove();
    this.#node.toggleAttribute("data-earlier", REASONS[this.#reason]?.[0] === EARLIER);
    if (!this.#hasButton) this.#button.remove();
    else if (!this.#button.parentNode) this.#node.prepend(this.#button);
    this.#button.textContent = (!problem && FOLDED[this.#reason]) || "Continue";
    this.#button.disabled = Boolean(this.#progress);
    if (this.#progress) this.#say(this.#progress, this.#isWaitedFor ? WAIT : "", this.#isWaitedFor);
    else if (problem) {
      this.#say(problem.headline, problem.text, true);
      if (cell.outputHidden) this.#offer("Show the stored output", () => this.#showStored());
      if (problem.culprit) this.#offer("Show that cell", () => this.#goTo(cellById(this.#view.panel, problem.culprit)));
    } else if (this.#draft) {
      this.#say(REASONS[this.#reason][0], `Continue would test ${this.#draft.name}, which is not the step's own cell.`, true);
      this.#offer("Show that cell", () => this.#goTo(this.#draft.cell));
    } else this.#say(...REASONS[this.#reason], REASONS[this.#reason][0] === EARLIER);
    // Moving the bar would take the focus from it.
    if (this.#progress && this.#node.isConnected) return undefined;
    if (cell.outputHidden) return cell.node.querySelector(".jp-Cell-inputWrapper")?.after(this.#node);
    // Last in the DOM, because the output area inserts its children by position.
    return cell.outputArea.node.append(this.#node);
  }

  #showStored() {
    this.#problem = undefined;
    this.#view.unfold(this.#cell);
  }

  #say(headline, text, isUrgent = false) {
    this.#text.replaceChildren(element("b", { textContent: headline }), ` ${text} `);
    this.#node.toggleAttribute("data-urgent", isUrgent);
  }

  #offer(textContent, onclick) {
    this.#text.append(element("button", { type: "button", textContent, onclick }), " ");
  }

  /** Make the cell live. `isPressed` is false if the learner has only answered its question. */
  async run(isPressed = true) {
    if (this.#progress) return;
    const [view, cell] = [this.#view, this.#cell];
    const { id } = cell.model;
    const refill = rememberFields(cell.outputArea.node);
    this.showProgress();
    this.#node.focus({ preventScroll: true }); // so that Shift+Enter cannot overtake the cells
    const problem = await view.show(cell, isPressed);
    if (cell.isDisposed) return view.runner.report(id, problem); // it may have been moved
    if (document.activeElement === this.#node) {
      if (problem) cell.node.focus({ preventScroll: true });
      else view.reader.selectNext(cell);
    }
    this.finish(problem);
    if (!problem) refill();
  }

  #goTo(cell) {
    const notebook = this.#view.panel.content;
    if (!cell || cell.isDisposed) return;
    stopFollowing(notebook);
    cell.inputHidden = false;
    notebook.activeCellIndex = notebook.widgets.indexOf(cell);
    notebook.scrollToItem(notebook.activeCellIndex, "end");
    cell.node.focus({ preventScroll: true });
  }
}
