// The line under the picture: what the users of a what-if experienced, and what the checks say.

import { keepsSecret, sinceOf, violationsAt } from "./failure.js";
import { h } from "./helpers.js";
import { icon } from "./icons.js";
import { titleOf } from "./lamps.js";
import { inLabel } from "./names.js";

const IDLE_MS = 500;
const MEANINGS = {
  fails: "The original run does not fail this check.",
  still_fails: "The original run fails this check too.",
  model: "This happened because our model leaves something out. The details say what.",
  too_early: "It is too early to say: something is late or out of reach, but need not be lost.",
  passes: "The details say what was checked.",
};

/** The checks that have not failed. Those of the final state cannot be said to hold so far. */
function summaryOf(verdicts, ended = false, passes = false) {
  const titles = (waiting) => [...new Set(verdicts.filter(({ final }) => Boolean(final && !ended) === waiting).map((verdict) => `“${titleOf(verdict)}”`))].join(" · ");
  const [now, later] = [titles(false), titles(true)];
  const parts = [now && `${ended ? "Passed" : "Holding so far"}: ${now}`, later && `${passes ? "Passed" : "To be checked"} at the end: ${later}`];
  return parts.filter(Boolean).join(". ");
}

const link = (text, onclick) => h("button", { type: "button", class: "ds-link", onclick }, text);

export class Result {
  constructor(player, parent) {
    this.player = player;
    this.line = h("div", {});
    this.box = h("div", { class: "ds-result", role: "status", hidden: true }, this.line);
    this.more = link("Details", () => this.toggleDetails());
    this.details = h("ul", { class: "ds-details", "aria-label": "Details of this what-if", hidden: true });
    parent.append(this.box);
  }

  /** How the run on show compares with the original, if it is a what-if. Older saved pages have none. */
  get answer() {
    return this.player.view.answers?.[this.player.active];
  }

  fill() {
    const { run, runs, view } = this.player;
    this.box.hidden = !run.verdicts.length && runs.length < 2 && !view.why;
    this.key = null;
    clearTimeout(this.idle);
    if (view.pending) return;
    this.details.replaceChildren(...(this.answer?.details ?? []).map((text) => h("li", {}, text)));
    this.details.hidden ||= !this.answer;
    if (this.answer?.untried && this.player.live) this.askWhenIdle();
    // The longest sentence sets the height, so that the picture does not move when it appears.
    const sentences = run.verdicts.filter(({ status }) => status === "violated").map((verdict) => `MM The check “${titleOf(verdict)}” failed. ${verdict.sentence} MM`);
    if (run.verdicts.some(({ final }) => final)) sentences.push(`MM ${summaryOf(run.verdicts)} M`);
    [this.box.dataset.longest] = ["M", ...(this.answer ? [] : sentences)].sort((a, b) => b.length - a.length);
  }

  show(t) {
    const { run, view, active } = this.player;
    const violation = violationsAt(this.player, t).at(-1);
    const ended = t >= run.duration;
    const key = `${run.verdicts.indexOf(violation)} ${ended} ${this.storyIsOver} ${this.player.stretch}`;
    if (key === this.key) return;
    this.key = key;
    const why = view.why?.run === active ? view.why : null;
    this.box.classList.toggle("ds-bad", (this.answer?.failed ?? Boolean(violation)) && !why);
    this.box.classList.toggle("ds-answer", Boolean(this.answer || view.pending));
    const focused = this.line.contains(document.activeElement) && document.activeElement.textContent;
    if (why) this.line.replaceChildren(h("b", {}, "Why? "), inLabel(run, why.violation || why.origin || why.summary));
    else if (this.answer) this.line.replaceChildren(...this.whatIf());
    else this.line.replaceChildren(...(violation ? [icon("cross"), ...this.violated(violation)] : this.outlook(ended)));
    [...this.line.querySelectorAll("button")].find((button) => button.textContent === focused)?.focus({ preventScroll: true });
  }

  /** Whether this box has the whole text of a verdict at a time. */
  quotes(verdict, t) {
    const { view, active } = this.player;
    return !this.answer && view.why?.run !== active && violationsAt(this.player, t).at(-1) === verdict;
  }

  get storyIsOver() {
    return this.player.t >= this.player.guide.stops.at(-1)?.at;
  }

  violated(verdict) {
    return [h("b", {}, `The check “${titleOf(verdict)}” failed. `), verdict.sentence];
  }

  /** The violations that have not happened yet, the next one first. */
  get coming() {
    const { run, t } = this.player;
    return run.verdicts.filter((verdict) => verdict.status === "violated" && sinceOf(verdict) > t).sort((a, b) => sinceOf(a) - sinceOf(b));
  }

  failsLater(verdict) {
    return ["A check fails later in this run. ", link("Show me", () => this.goToFailure(verdict))];
  }

  undecided(verdict) {
    return [h("b", {}, `The check “${titleOf(verdict)}” has no verdict. `), verdict.sentence];
  }

  /** What can be said of the original run before any violation. */
  outlook(ended) {
    const { player, coming } = this;
    const { run, view } = player;
    if (view.pending) return ["Running the checks…"];
    const next = coming.find((verdict) => !keepsSecret(player, verdict));
    if (next) return [icon("error"), ...this.failsLater(next)];
    const unsure = run.verdicts.find(({ status }) => status === "undecided");
    if (unsure && (player.looking || ended)) return [icon("question"), ...this.undecided(unsure)];
    const holding = run.verdicts.filter((verdict) => verdict.status === "ok" || coming.includes(verdict));
    const passes = this.storyIsOver && !coming.length;
    const waits = !ended && !passes && holding.every(({ final }) => final);
    return holding.length ? [icon(waits ? "clock" : "check"), summaryOf(holding, ended, passes)] : [];
  }

  /** The answer is about the whole run. dsviz/_what_if/answer.py counts its words and its buttons'. */
  whatIf() {
    const { player, coming, answer: { shown, check, failed, worse, down, restart, details } } = this;
    const { run, view, live, active } = player;
    const next = coming.find((verdict) => verdict === run.verdicts[check]) ?? coming[0];
    const said = shown.flatMap(({ text, mark, kind }, i) => [
      i ? text : h("strong", {}, text),
      mark && h("span", { class: "ds-verdict", "data-kind": kind, title: MEANINGS[kind] }, mark),
    ]);
    const buttons = [
      next && link("Show me", () => this.goToFailure(next)),
      live && !view.explained[active] && link("Explain", () => player.send({ do: "explain" })),
      details.length > 0 && this.more,
      live && restart && link(restart, () => this.restart()), // last, because it arrives later
    ];
    this.more.setAttribute("aria-expanded", String(!this.details.hidden));
    const sign = failed ? "cross" : { model: "error", too_early: "question" }[shown[0].kind] ?? (worse ? "clock" : "check");
    return [icon(sign), ...[...said, down, ...buttons].filter(Boolean).flatMap((part) => [part, " "])];
  }

  toggleDetails() {
    this.details.hidden = !this.details.hidden;
    this.more.setAttribute("aria-expanded", String(!this.details.hidden));
    this.details.scrollIntoView({ block: "nearest" });
  }

  /** Trying a restart keeps Python busy, so it waits until no further click seems to be coming. */
  askWhenIdle() {
    this.idle = setTimeout(() => {
      const { menu, hooks, root } = this.player;
      if (!root.isConnected) return;
      try {
        if (menu.box.hidden) hooks.send({ do: "try restarts" }, () => {});
        else this.askWhenIdle();
      } catch {
        // Without a kernel there is nothing to offer, and the next click says so.
      }
    }, IDLE_MS);
  }

  restart() {
    this.player.restartAt = this.answer.restart_at;
    this.player.send({ do: "restart" });
    this.player.axis.range.focus({ preventScroll: true }); // the button is about to go
  }

  goToFailure(verdict) {
    this.player.goTo(sinceOf(verdict));
    this.player.axis.range.focus({ preventScroll: true }); // the button is about to go
  }
}
