// A guided run: numbered stops on the time axis, each with a sentence and something to point at.

import { sinceOf, violationsAt } from "./failure.js";
import { clamp, h } from "./helpers.js";

const STOP_ROW = 26; // px that the stops take on the axis, and the least distance between two

export class Guide {
  constructor(player) {
    this.player = player;
    this.stops = [];
    this.number = -1; // of the last stop that has been reached
    this.isOver = false; // the reader has seen the last stop, or has played or changed the run
    this.words = h("div", { class: "ds-said", role: "status" });
    this.back = h("button", { type: "button", class: "ds-btn ds-round", "aria-label": "Previous stop", title: "Previous stop (p)", onclick: () => this.step(-1) }, "‹");
    this.next = h("button", { type: "button", class: "ds-btn ds-next", "aria-label": "Next stop", title: "Next stop (n)", onclick: () => this.step(1) }, "Next ›");
    this.box = h("div", { class: "ds-guide", role: "group", "aria-label": "Guided run", hidden: true }, this.back, this.next);
    this.marks = h("div", { class: "ds-stops" });
    player.story.text.append(this.words);
    player.story.box.append(this.box);
    player.axis.box.append(this.marks);
  }

  /** Python has left out the stops that are untrue of this run. */
  setRun() {
    const { view, active, story } = this.player;
    this.stops = view.stops?.[active] ?? [];
    this.box.hidden = !this.stops.length;
    this.key = null;
    // The longest sentence sets the height, so that the picture does not move from stop to stop.
    [story.text.dataset.longest] = ["", ...this.stops.map(({ name, text }) => `${name}. ${text} MM`)].sort((a, b) => b.length - a.length);
    this.marks.replaceChildren(...this.stops.map(({ at, name }, i) => h("button", {
      type: "button", class: "ds-number", title: name, "aria-label": `Stop ${i + 1}: ${name}`, onclick: () => this.player.goTo(at),
    }, i + 1)));
  }

  /** Go to the start of a what-if's story. The button that asked for it has gone. */
  begin() {
    if (this.stops.length) this.player.goTo(this.stops[0].at);
    this.next.focus({ preventScroll: true });
  }

  /** The stop at which the player is paused, if any. */
  get current() {
    const { t, playing } = this.player;
    return playing ? undefined : this.stops.findLast(({ at }) => Math.abs(at - t) < 1e-6);
  }

  /** What the current stop points at: {nodes, kinds, rows, texts, cells}. */
  get highlight() {
    return this.current?.highlight;
  }

  /** Unsynced writes get a badge only where something explains it: the narration, a fault, or the legend under Inspect. */
  get showsDisks() {
    const { view, run, inspecting } = this.player;
    if (this.highlight?.quiet) return !this.highlight.quiet.includes("disk");
    return !view.ignoresDisks || inspecting || run.faults.some(({ what }) => /PowerLoss|Disk/.test(what));
  }

  /** Between two stops, a paused player says what is happening instead, because the sentence may no longer be true. */
  get speaks() {
    return Boolean(this.current) || (this.player.playing && this.number >= 0);
  }

  get place() {
    if (!this.stops.length) return "";
    if (this.speaks) return `${this.number + 1} of ${this.stops.length}`;
    return this.number < 0 ? "before stop 1" : `after stop ${this.number + 1}`;
  }

  /** Whether an earlier stop has shown what happened at a time, and the current one points at something else. */
  hasMovedOn(time) {
    return Boolean(this.highlight) && this.stops.some(({ at }) => time <= at && at < this.current.at);
  }

  /** Place the stops at this height of the axis, moved apart where they would overlap; return the room taken. */
  arrange(top) {
    const { axis } = this.player;
    const xs = this.stops.map(({ at }) => clamp(axis.x(at), 12, axis.width));
    for (let i = 1; i < xs.length; i += 1) xs[i] = Math.max(xs[i], xs[i - 1] + STOP_ROW);
    for (let i = xs.length - 1; i >= 0; i -= 1) xs[i] = Math.min(xs[i], (xs[i + 1] ?? axis.width + 14) - STOP_ROW);
    xs.forEach((x, i) => Object.assign(this.marks.children[i].style, { left: `${x - 12}px`, top: `${top}px` }));
    return xs.length ? STOP_ROW + 2 : 0;
  }

  target(direction) {
    const { t } = this.player;
    return direction > 0 ? this.stops.find(({ at }) => at > t + 1e-6) : this.stops.findLast(({ at }) => at < t - 1e-6);
  }

  step(direction) {
    const stop = this.target(direction);
    if (stop) this.player.goTo(stop.at);
  }

  show(t) {
    this.number = this.stops.findLastIndex(({ at }) => at <= t + 1e-6);
    this.isOver ||= this.player.playing || !this.target(1);
    this.player.root.toggleAttribute("data-guiding", !this.isOver); // for the extension's Shift+Enter
    const failed = violationsAt(this.player, t).map((verdict) => this.stops.findIndex(({ at }) => at >= sinceOf(verdict)));
    const key = `${this.number} ${this.speaks} ${Boolean(this.target(-1))} ${failed}`;
    if (key === this.key) return;
    this.key = key;
    const stop = this.speaks && this.stops[this.number];
    this.words.replaceChildren(...(stop ? [h("b", {}, `${stop.name}.`), ` ${stop.text}`] : []));
    // Not `disabled`: a button that is pressed for the last time must keep the focus.
    this.back.setAttribute("aria-disabled", String(!this.target(-1)));
    this.next.setAttribute("aria-disabled", String(!this.target(1)));
    [...this.marks.children].forEach((mark, i) => {
      mark.setAttribute("aria-pressed", String(Boolean(stop) && i === this.number));
      mark.classList.toggle("ds-bad", failed.includes(i) && i <= this.number);
    });
  }
}
