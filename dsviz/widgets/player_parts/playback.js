// ---- Time: where the player is, play and pause, steps from event to event ------------------------

import { SPEEDS } from "./controls.js";
import { sinceOf } from "./failure.js";
import { after, clamp } from "./helpers.js";

const WATCHED = 100; // s
export const QUIET_FACTOR = 8; // stretches in which nothing happens are shown this much faster

/** The moment on show and how it moves. The player that extends it draws (`invalidate`). */
export class Playback {
  constructor() {
    this.t = 0;
    this.speed = 1;
    this.playing = false;
    this.zoomed = false;
    this.reduced = window.matchMedia("(prefers-reduced-motion: reduce)");
  }

  seek(t) {
    if (this.marked.verdict !== null && t !== sinceOf(this.run.verdicts[this.marked.verdict])) this.marked.verdict = null;
    this.t = clamp(t, 0, this.run.duration);
    const [from, to] = this.stretch;
    if (this.t < from || this.t > to) this.setZoomed(false);
    this.axis.range.value = this.t;
    this.invalidate();
  }

  /** The part of the run that the time axis shows: [from, to]. */
  get stretch() {
    const { zoom } = this.view;
    return this.zoomed ? [zoom[0], Math.min(zoom[1], this.run.duration)] : [0, this.run.duration];
  }

  setZoomed(zoomed) {
    this.zoomed = zoomed;
    this.t = clamp(this.t, ...this.stretch);
    this.bar.fill();
    this.axis.setRuns();
    this.invalidate();
  }

  goTo(t) {
    this.pause();
    this.seek(t);
  }

  /** Go to the next (+1) or previous (-1) moment at which something happens that is not hidden. */
  stepTo(direction, stop = false) {
    if (stop) this.pause();
    const times = this.run.stopsWithout(this.hidden);
    const next = direction > 0 ? times[after(times, this.t)] : times[after(times, this.t - 1e-9) - 1];
    const beyond = direction > 0 ? this.run.duration : 0;
    const before = direction < 0 && next === this.t ? times[after(times, this.t) - 2] : next;
    this.seek((direction < 0 ? before : next) ?? beyond);
  }

  toggle() {
    if (this.playing) this.pause();
    else this.play();
  }

  play() {
    if (this.t >= this.stretch[1]) [this.t] = this.stretch;
    this.playing = true;
    this.last = null;
    this.showPlay();
    this.invalidate();
  }

  pause() {
    if (!this.playing) return;
    this.playing = false;
    this.axis.range.value = this.t; // while it plays, fields lag behind the picture
    this.showPlay();
    this.invalidate();
  }

  showPlay() {
    this.root.classList.toggle("ds-playing", this.playing);
    this.bar.showPlay(this.playing);
    this.caption.words.setAttribute("aria-live", this.playing ? "off" : "polite");
  }

  /** The least speed, from 1× on, at which the longest run is over in a time one likes to watch. */
  sensibleSpeed() {
    const [from, to] = this.view.zoom ?? [0, Infinity];
    const most = Math.max(...this.runs.map((run) => Math.min(run.duration, to - from) / run.pace));
    return SPEEDS.find((speed) => speed >= 1 && most / speed <= WATCHED) ?? SPEEDS.at(-1);
  }

  setSpeed(speed) {
    const nearest = SPEEDS.reduce((best, s) => (Math.abs(s - speed) < Math.abs(best - speed) ? s : best));
    this.speed = SPEEDS.includes(speed) ? speed : nearest;
    this.controls.speedBox.value = String(this.speed);
    this.controls.showPace();
  }

  /** Advance by one screen frame. Where motion is unwelcome, play goes from event to event. */
  advance(now) {
    const passed = this.last === null ? 0 : Math.min(now - this.last, 100);
    if (this.reduced.matches) {
      if (this.last !== null && now - this.last < 900 / this.speed) return;
      this.last = now;
      this.stepTo(1);
    } else {
      this.last = now;
      const factor = this.isQuiet() ? QUIET_FACTOR : 1;
      this.t += (passed / 1000) * this.run.pace * this.speed * factor;
    }
    if (this.t >= this.stretch[1]) {
      [, this.t] = this.stretch;
      this.pause();
    }
  }

  /** Whether nothing is under way and nothing happens soon. */
  isQuiet() {
    const { run, t } = this;
    const next = run.stepTimes[after(run.stepTimes, t)] ?? run.duration;
    const previous = run.stepTimes[after(run.stepTimes, t) - 1] ?? 0;
    if (next - t < run.pace * 0.6 || t - previous < run.pace * 0.6) return false;
    return run.inFlight(t).length === 0;
  }

  /** When a fault would begin: at the moment on show, without needless digits, but after what has
      happened until then. At the same time as an event it would come before it, and undo it. */
  now() {
    const { t, run } = this;
    if (t === 0) return 0;
    const [since, until] = run.around(t);
    const times = (run.pace >= 0.5 ? [1, 2, 3] : [2, 3]).flatMap((digits) => [Number(t.toFixed(digits)), nextOf(t, digits)]);
    return Math.min(times.find((at) => since < at && at < until) ?? t, run.duration);
  }

  /** Go where a fault would begin. */
  settle() {
    this.goTo(this.now());
  }

  tidy(t) {
    const digits = this.run.pace >= 0.5 ? 1 : 3;
    return clamp(Number(t.toFixed(digits)), 0, this.run.duration);
  }
}

/** The first time after t that has so many digits after the point. */
function nextOf(t, digits) {
  return Number(((Math.floor(t * 10 ** digits + 1e-6) + 1) / 10 ** digits).toFixed(digits));
}
