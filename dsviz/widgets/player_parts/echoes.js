// ---- Echoes: at a high speed, where messages went ------------------------------------------------

import { Strokes } from "./canvas.js";
import { after } from "./helpers.js";
import { CUT, DELIVERED, LOST } from "./run.js";

const SEEN_S = 0.2; // s of real time for which a message must be under way to be noticed
const ECHO_S = 0.4; // s for which its way glows otherwise
const MOST_ECHOES = 4000; // messages that are looked at in a frame

/**
 * Played fast, a message is under way for less than a frame, and the cluster would seem to rest. So
 * each link glows for a moment in the colour of what came over it last. A picture that stands still
 * has no echoes: it shows its moment and nothing else.
 */
export class Echoes {
  constructor(stage) {
    this.stage = stage;
  }

  /** The ways that glow at t: {row, age}, age from 0 (new) to 1 (gone); one a link and kind. */
  at(t) {
    const { run, speed, hidden, playing } = this.stage.player;
    if (!playing) return [];
    const second = run.pace * speed; // ms of the run that one of real time shows
    const { src, dst, kind, sent, ended } = run.flights;
    const found = new Map();
    const last = after(ended, t, run.endedCount) - 1;
    for (let row = last; row >= 0 && row > last - MOST_ECHOES && ended[row] > t - ECHO_S * second; row -= 1) {
      const key = `${src[row]} ${dst[row]} ${kind[row]}`;
      if (found.has(key) || src[row] === dst[row] || ended[row] - sent[row] >= SEEN_S * second) continue;
      if (!hidden.has(run.kinds[kind[row]].name)) found.set(key, { row, age: (t - ended[row]) / (ECHO_S * second) });
    }
    return [...found.values()];
  }

  /** The glowing ways as lines, and where one ends in a cross: {strokes, lost}. */
  drawn(t) {
    const { stage } = this;
    const { run } = stage.player;
    const { src, dst, kind, fate } = run.flights;
    const strokes = new Strokes();
    const lost = [];
    for (const { row, age } of this.at(t)) {
      const colour = stage.c[run.kinds[kind[row]].colour];
      const alpha = Math.round(10 * (1 - age)) / 10; // few different looks
      const points = stage.routes.path(src[row], dst[row], 0, stopOf(fate[row]));
      points.slice(1).forEach((to, i) => strokes.line(points[i].x, points[i].y, to.x, to.y, { colour, width: 2.5, alpha }));
      if (fate[row] !== DELIVERED) lost.push({ ...points.at(-1), alpha });
    }
    return { strokes, lost };
  }
}

/** How far a message of this fate gets, as a fraction of its way. */
export function stopOf(fate) {
  return fate === LOST ? 0.6 : fate === CUT ? 0.3 : 1;
}
