// ---- The caption: what happens now, in words -----------------------------------------------------

import { after, h, listed, ms, write } from "./helpers.js";
import { QUIET_FACTOR } from "./playback.js";
import { sentencesAt } from "./sentences.js";

export class Caption {
  constructor(player, parent) {
    this.player = player;
    this.words = h("span", { class: "ds-words", role: "status", "aria-live": "polite" });
    this.box = h("div", { class: "ds-caption" }, this.words);
    parent.append(this.box);
  }

  show() {
    const quiet = this.player.playing && !this.player.reduced.matches && this.player.isQuiet();
    write(this.player.bar.now, ms(this.player.t));
    const said = this.player.playing ? this.sayings() : sentencesAt(this.player.run, this.player.t);
    const verdict = this.player.run.verdicts[this.player.marked.verdict];
    const text = verdict && !this.player.playing ? verdict.sentence : quiet ? `Idle, so playing ${QUIET_FACTOR} times faster.` : said.length ? sentenceCase(said, this.player.run) : this.meanwhile();
    write(this.words, text);
    const errors = this.player.run.errors.filter((e) => e.t <= this.player.t && this.player.run.node(e.node, this.player.t).down);
    const error = errors.at(-1);
    this.box.classList.toggle("ds-bad", Boolean(error) && error.t === this.player.t);
    this.player.foot.showError(errors.filter((e) => e.t === error.t && e.error === error.error));
  }

  /** While playing: what happened last, long enough to be read. */
  sayings() {
    const times = this.player.run.stepTimes;
    const last = times[after(times, this.player.t) - 1];
    return last === undefined || this.player.t - last > this.player.run.pace * 1.5 ? [] : sentencesAt(this.player.run, last);
  }

  /** The moment in words when nothing happens exactly now. */
  meanwhile() {
    const { run, t } = this.player;
    const all = run.inFlight(t);
    const rows = all.filter((row) => !this.player.hidden.has(run.kinds[run.flights.kind[row]].name));
    const parts = rows.slice(0, 4).map((row) => {
      const f = run.flights;
      return `${run.text(f.label[row])} (${run.names[f.src[row]]} → ${run.names[f.dst[row]]})`;
    });
    if (rows.length > 4) parts.push(`${rows.length - 4} more`);
    if (parts.length) return `In flight: ${listed(parts)}.`;
    if (t === 0) return this.player.live ? "Start of the run. Press play, or click a node or a link to inject a fault." : "Start of the run.";
    if (t >= run.duration) return "End of the run.";
    const times = run.stopsWithout(this.player.hidden);
    const last = times[after(times, t) - 1];
    const said = last === undefined ? [] : sentencesAt(run, last);
    return said.length ? `At ${ms(last)}: ${sentenceCase(said, run)}` : "Nothing has happened yet.";
  }
}

/** Sentences as one, with a capital unless it begins with the name of a node or of a message. */
export function sentenceCase(sentences, run) {
  const joined = sentences.slice(0, 3).join("; ");
  const [first] = joined.split(/[\s:,]/);
  const named = run && (run.names.includes(first) || run.kinds.some((kind) => kind.name === first));
  const shown = named ? joined : joined[0].toUpperCase() + joined.slice(1);
  return shown + (sentences.length > 3 ? `; and ${sentences.length - 3} more.` : ".");
}
