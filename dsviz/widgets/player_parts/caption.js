// ---- The caption: what happens now, in words -----------------------------------------------------

import { sinceOf, violationsAt } from "./failure.js";
import { after, h, ms, write } from "./helpers.js";
import { sentenceCase } from "./phrases.js";
import { QUIET_FACTOR } from "./playback.js";
import { lastHeadline, sentenceAt, sentenceOfFlights } from "./sentences.js";

const HEADLINE_SECONDS = 3; // at normal speed
const ROOM = 120; // about as many characters as fit on a phone

export class Caption {
  constructor(player, parent) {
    this.player = player;
    this.words = h("span", { class: "ds-words", role: "status", "aria-live": "polite" });
    this.box = h("div", { class: "ds-caption" }, this.words);
    parent.append(this.box);
  }

  show() {
    write(this.player.bar.now, ms(this.player.t));
    write(this.words, (this.player.playing ? this.whilePlaying() : this.whilePaused()) || this.meanwhile());
    const errors = this.player.run.errors.filter((e) => e.t <= this.player.t && this.player.run.node(e.node, this.player.t).down);
    const error = errors.at(-1);
    this.box.classList.toggle("ds-bad", Boolean(error) && error.t === this.player.t);
    this.player.foot.showError(errors.filter((e) => e.t === error.t && e.error === error.error));
  }

  at(t) {
    const { run, hidden } = this.player;
    const text = t === undefined ? "" : sentenceAt(run, t, hidden);
    return text && sentenceCase(text, run);
  }

  whilePaused() {
    const { run, t, marked, result } = this.player;
    const verdict = run.verdicts[marked.verdict] ?? violationsAt(this.player, t).findLast((one) => sinceOf(one) === t);
    if (!verdict) return this.at(t);
    const { sentence } = verdict;
    // The first sentence is enough if all of a long verdict is under the picture.
    return sentence.length > ROOM && result.quotes(verdict, t) ? sentence.replace(/\. [A-Z(].*/s, ".") : sentence;
  }

  /** What happened last, for long enough to be read. */
  whilePlaying() {
    const { run, t, reduced, hidden } = this.player;
    const headline = this.at(lastHeadline(run, t - HEADLINE_SECONDS * run.pace, t));
    if (headline) return headline;
    if (!reduced.matches && this.player.isQuiet()) return `Idle, so playing ${QUIET_FACTOR} times faster.`;
    const times = run.stopsWithout(hidden);
    const last = times[after(times, t) - 1];
    return t - last > run.pace * 1.5 ? "" : this.at(last);
  }

  /** The moment in words when nothing happens exactly now. */
  meanwhile() {
    const { run, t, hidden, live } = this.player;
    const rows = run.inFlight(t).filter((row) => !hidden.has(run.kinds[run.flights.kind[row]].name));
    if (rows.length) return sentenceCase(sentenceOfFlights(run, rows), run);
    if (t === 0) return live ? "Start of the run. Press play, or click a node or a link to inject a fault." : "Start of the run.";
    if (t >= run.duration) return run.duration < run.whole ? `Nothing more happens until the run ends at ${ms(run.whole)}.` : "End of the run.";
    const times = run.stopsWithout(hidden);
    for (let i = after(times, t) - 1; i >= 0; i -= 1) {
      const text = sentenceAt(run, times[i], hidden);
      if (text) return /\d ms/.test(text) ? sentenceCase(text, run) : `Latest event: ${text}.`;
    }
    return "Nothing has happened yet.";
  }
}
