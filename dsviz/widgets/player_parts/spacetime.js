// ---- Space-time diagram: a lane a node, time downwards ----------------------------------------

import { Layer, Surface, fitted, ruler, textWidth } from "./canvas.js";
import { DiagramPainter, MARGIN, tickStep } from "./diagram.js";
import { FONT, after, clamp, h, ms } from "./helpers.js";
import { byName } from "./run.js";
import { Tip, flightWords } from "./tip.js";
import { pixelRatio, pointerIn } from "./zoom.js";

const AROUND = 0.06; // of the view's time: drawn above and below it, for what reaches into it
const BEYOND = 1.6; // the same, below it while a run plays
const EDGE = 4; // px of the frame above the first moment in view
const LOWEST = 0.72; // of the view's time: as far down as the moment on show may stand
const FARTHEST = 5; // times more than is in view is shown at most, so that all that is marked is seen

/**
 * The diagram is drawn on a layer. While the run plays, that is done for a stretch of time longer
 * than what is seen; the frame shows a part of it, under a veil with the cursor as its upper edge:
 * what is under the veil has not happened yet.
 */
export class SpaceTime {
  constructor(player, parent) {
    this.player = player;
    this.box = h("div", { class: "ds-time", role: "group", "aria-label": "Space-time diagram" });
    this.frame = h("div", { class: "ds-frame" });
    this.surface = new Surface(this.frame, "Space-time diagram: one lane per node, with time running downward. Click to jump to a time.");
    this.box.append(this.frame);
    this.heads = new Surface(this.box, "Node names");
    this.heads.canvas.setAttribute("class", "ds-heads");
    this.heads.canvas.setAttribute("aria-hidden", "true");
    parent.append(this.box);
    this.tip = new Tip(this.box);
    this.layer = new Layer({ read: true });
    this.painter = new DiagramPainter(this);
    this.top = 0;
    this.version = 0;
    this.listen();
  }

  setRuns(runs) {
    const run = runs[0];
    const column = new Map();
    run.nodes.forEach((node) => column.set(node.role, Math.min(column.get(node.role) ?? 9, node.x)));
    this.lanes = run.nodes.map((_, i) => i).sort((a, b) => column.get(run.nodes[a].role) - column.get(run.nodes[b].role) || byName(run, a, b));
    this.lane = [];
    this.lanes.forEach((node, lane) => { this.lane[node] = lane; });
    if (this.pace !== run.pace) Object.assign(this, readableSpans(run), { zoomed: false, wantedBefore: null }); // another scenario
    this.pace = run.pace;
    this.version += 1;
    this.arrange();
  }

  /** How many ms are in view. What happens is seen from close by; a moment at which nothing does, and
      a run that plays, from so far that the eye can follow. Where the viewer has zoomed, that stays. */
  get span() {
    const { run, playing, speed } = this.player;
    const far = this.zoomed || this.near ? 0 : Math.max(this.far, playing ? run.pace * speed : 0);
    return Math.min(Math.max(this.wanted, far), run.duration);
  }

  /** Whether to look at the moment t from close by: from an event on, until nothing is in view, and not
      while all that is in view passes within seconds. */
  isNear(t) {
    const { run, playing, speed } = this.player;
    if (playing && this.wanted < 3 * run.pace * speed) return false;
    const { stepTimes } = run;
    if (stepTimes[after(stepTimes, t) - 1] === t) return true;
    return Boolean(this.near) && run.flightsBetween(t - LOWEST * this.wanted, t + (1 - LOWEST) * this.wanted).size > 0;
  }

  zoom(factor) {
    const { run } = this.player;
    this.wanted = clamp(this.span * factor, Math.min(run.pace, readableSpans(run).wanted / 4), run.duration);
    Object.assign(this, { zoomed: true, wantedBefore: null });
    this.player.invalidate();
  }

  /** Show what is marked from `since` on together with the moment t, unless it lies too far back. */
  reachBack(since, t) {
    const needed = (t - since) / (LOWEST - 0.04);
    if (needed > this.wanted && needed < this.wanted * FARTHEST) {
      this.wantedBefore ??= this.wanted;
      this.wanted = needed;
    }
    if (needed > this.wanted) return;
    this.top = t - LOWEST * this.wanted;
    this.shown = this.wanted;
    this.near = true;
  }

  /** When nothing is marked any more, show as much time as before something was. */
  release() {
    const { flights, ops } = this.player.marked;
    if (!this.wantedBefore || flights.size || ops.size) return;
    this.wanted = this.wantedBefore;
    this.wantedBefore = null;
  }

  /** Move the window only when the moment leaves its middle part, so that it can be read. With
      another span the moment stays where it is. */
  follow(t) {
    this.near = this.isNear(t);
    const { span } = this;
    if (this.shown && this.shown !== span) this.top = t - ((t - this.top) / this.shown) * span;
    this.shown = span;
    if (t > this.top + LOWEST * span) this.top = t - LOWEST * span;
    if (t < this.top + 0.12 * span) this.top = t - 0.12 * span;
    this.top = clamp(this.top, 0, Math.max(0, this.player.run.duration - span));
  }

  /** The time that a picture of the moment on show is about, [from, to]. */
  stretch() {
    const { t, run } = this.player;
    this.follow(t);
    const beyond = AROUND * this.span;
    return [Math.max(0, Math.min(this.top - beyond, t - run.pace)), Math.max(this.top + this.span + beyond, t + run.pace)];
  }

  x(node) {
    return this.left + (this.lane[node] + 0.5) * this.step;
  }

  /** Where a moment stands in the drawing. */
  y(t) {
    return MARGIN + (t - this.from) * this.scale;
  }

  /** The moment at a height of the frame. */
  timeAt(y) {
    return clamp(this.top + y / this.scale, 0, this.player.run.duration);
  }

  draw(t) {
    this.release();
    this.follow(t);
    this.scale = (this.room - 10) / this.span;
    const { hidden, marked, ghosts, look, colours, view } = this.player;
    this.c = colours;
    const key = [
      look, this.version, this.size, this.span, [...hidden], marked.flights.size, marked.ops.size, marked.verdict,
      ghosts, view.parting?.t,
    ].join("|");
    const { duration } = this.player.run;
    const reach = (AROUND / 2) * this.span;
    const drawn = this.from <= Math.max(0, this.top - reach) && this.to >= Math.min(this.top + this.span + reach, duration);
    if (key !== this.key || !drawn) {
      this.key = key;
      this.from = Math.max(0, this.top - AROUND * this.span);
      this.to = Math.min(duration, this.top + this.span * (1 + (this.player.playing ? BEYOND : AROUND)));
      this.paint();
    }
    this.drawNames(t);
    this.show(t);
  }

  /** Place the lanes, and fit their names into the box's present size. */
  arrange() {
    const { width, height } = this.player.sizes.diagram;
    Object.assign(this, { width, left: this.player.run.duration >= 1000 ? 58 : 48, size: `${width} ${height}` });
    this.step = (width - this.left - 14) / this.lanes.length;
    this.names = this.fitNames();
    if (this.names.slanted) this.step = (width - this.left - 50) / this.lanes.length; // the last one leans out
    this.head = this.names.head;
    this.room = height - this.head;
    this.frame.style.top = `${this.head - EDGE}px`;
    this.namesKey = null;
  }

  /** The part of the drawing that is in view, the veil, the cursor and its time. */
  show(t) {
    const ratio = pixelRatio();
    const down = Math.round((EDGE - MARGIN + (this.from - this.top) * this.scale) * ratio);
    const y = Math.round((EDGE + (t - this.top) * this.scale) * ratio) / ratio;
    if (!this.player.hurried || !this.time) this.time = ms(t).slice(0, -3);
    const { seen, time } = this;
    if (seen?.layer === this.layer.key && seen.down === down && seen.y === y && seen.time === time) return;
    this.seen = { layer: this.layer.key, down, y, time };
    const ctx = this.surface.begin(this.width, this.room + EDGE, this.c.background);
    this.layer.show(ctx, down);
    this.drawCursor(ctx, y);
  }

  drawCursor(ctx, y) {
    const { c } = this;
    ctx.fillStyle = c.background;
    ctx.globalAlpha = 0.6;
    ctx.fillRect(this.left - 5, y, this.width, this.surface.height - y);
    ctx.globalAlpha = 1;
    const ratio = pixelRatio();
    const line = Math.max(1, Math.floor(1.5 * ratio)) / ratio; // whole px of the screen, as borders are
    ctx.strokeStyle = c.ink;
    ctx.lineWidth = line;
    ctx.setLineDash([3, 3]);
    ctx.beginPath();
    ctx.moveTo(2, y + line / 2);
    ctx.lineTo(this.width - 4, y + line / 2);
    ctx.stroke();
    ctx.setLineDash([]);
    ctx.fillStyle = c.background;
    this.clearTimes(ctx, y);
    ctx.font = `600 10px ${FONT}`;
    const width = Math.max(this.left - 10, textWidth(ctx, this.time) + 11); // covers the axis' own times
    y = Math.min(Math.max(y, 9), this.surface.height - 10); // the time stays whole at either end
    ctx.fillStyle = c.background;
    ctx.beginPath();
    ctx.roundRect(2 + line / 2, y - 8 + line / 2, width - line, 17 - line, 4 - line / 2);
    ctx.fill();
    ctx.stroke();
    ctx.fillStyle = c.ink;
    ctx.textAlign = "center";
    ctx.fillText(this.time, 2 + width / 2, y + 3.5);
  }

  /** Take away the times of the axis that the time at the cursor would half cover, or an edge cuts. */
  clearTimes(ctx, y) {
    const step = tickStep(this.span);
    const { height } = this.surface;
    for (let n = Math.floor(this.top / step); n <= Math.ceil((this.top + this.span) / step); n += 1) {
      const place = EDGE + (n * step - this.top) * this.scale;
      const whole = place >= EDGE && place <= height - EDGE;
      if (!whole || Math.abs(place - y) < 15) ctx.fillRect(0, place - 7, this.left - 10, 14);
    }
  }

  paint() {
    this.height = Math.ceil((this.to - this.from) * this.scale) + 2 * MARGIN;
    this.paints = (this.paints ?? 0) + 1;
    this.layer.refresh(this.paints, this.width, this.height, (ctx) => {
      ctx.fillStyle = this.c.background;
      ctx.fillRect(0, 0, this.width, this.height);
      this.painter.paint(ctx, this.c);
    });
    this.player.showSpan(this.span);
  }

  /** Names above the lanes: in one row, in two when crowded, else slanted. */
  drawNames(t) {
    const { lanes, c } = this;
    const { run, root } = this.player;
    const down = lanes.map((node) => (run.node(node, t).down ? 1 : 0)).join("");
    const key = [root.dataset.theme, pixelRatio(), this.size, down, ...lanes.map((node) => run.titles[node])].join();
    if (key === this.namesKey) return;
    this.namesKey = key;
    const ctx = this.heads.begin(this.width, this.head - EDGE, c.background);
    lanes.forEach((node, lane) => {
      if (lane % (this.names.every ?? 1)) return;
      ctx.font = `700 ${this.names.size}px ${FONT}`;
      ctx.fillStyle = down[lane] === "1" ? c.down : c.ink;
      const text = run.titles[node];
      if (this.names.slanted) this.slanted(ctx, fitted(ctx, text, 62), this.x(node));
      else this.level(ctx, text, this.x(node), this.names.rows > 1 && lane % 2 === 0 ? 10 : this.head - 9);
    });
  }

  level(ctx, text, x, y) {
    const half = textWidth(ctx, text) / 2;
    ctx.textAlign = "center";
    ctx.fillText(text, clamp(x, half + 2, this.width - half - 2), y);
  }

  slanted(ctx, text, x) {
    ctx.save();
    ctx.translate(x + 4, this.head - 6);
    ctx.rotate(-0.95);
    ctx.textAlign = "left";
    ctx.fillText(text, 0, 0);
    ctx.restore();
  }

  /** How the names of the lanes fit above them. */
  fitNames() {
    const widest = (size) => {
      ruler.font = `700 ${size}px ${FONT}`;
      return Math.max(...this.lanes.map((node) => textWidth(ruler, this.player.run.titles[node])));
    };
    const level = [12, 11, 10].find((size) => widest(size) < this.step - 5);
    if (level) return { size: level, rows: 1, head: 30 };
    const staggered = [11, 10, 9].find((size) => widest(size) < 2 * this.step - 4);
    if (staggered) return { size: staggered, rows: 2, head: 30 };
    const every = Math.ceil(12 / this.step); // lines of text that lean need this much between them
    return { size: 10, slanted: true, every, head: 24 + Math.min(widest(10), 62) * 0.81 };
  }

  /** Say what the arrow, or a client's operation, under the pointer is. */
  tell(event) {
    if (this.player.playing) return;
    const { x, y } = pointerIn(this.frame, event);
    const drawn = y - EDGE + MARGIN + (this.top - this.from) * this.scale; // in the drawing
    const row = this.painter.arrowAt(x, drawn);
    const op = row === null ? this.painter.operationAt(x, drawn) : -1;
    const words = row !== null ? flightWords(this.player.run, row) : op >= 0 ? this.player.operationWords(op) : "";
    this.tip.show(words, { x, y: y + this.head - EDGE });
  }

  listen() {
    const { frame } = this;
    frame.addEventListener("click", (event) => { // not when a finger that scrolls the page comes down
      this.player.pause();
      this.player.seek(this.timeAt(pointerIn(frame, event).y - EDGE));
    });
    frame.addEventListener("pointermove", (event) => this.tell(event));
    frame.addEventListener("pointerleave", () => this.tip.hide());
    frame.addEventListener("wheel", (event) => {
      if (!event.ctrlKey && !event.metaKey) return; // a plain wheel scrolls the page
      event.preventDefault();
      this.zoom(event.deltaY > 0 ? 1.25 : 0.8);
    }, { passive: false });
  }
}

/** How many ms to show from afar: few enough messages that each can be seen. From close by: so few that
    their arrows lean, but the slowest in ten whole. */
function readableSpans(run) {
  const { sent, ended } = run.flights;
  const every = Math.ceil(sent.length / 200) || 1;
  const took = [];
  for (let row = 0; row < sent.length; row += every) if (ended[row] > sent[row]) took.push(ended[row] - sent[row]);
  const slow = took.sort((a, b) => a - b)[Math.floor(0.9 * took.length)] ?? run.duration;
  const most = Math.max(9 * run.pace, 3 * slow);
  const far = clamp((400 * run.busyUntil) / (sent.length || 1), 2.5 * run.pace, most);
  const few = (60 * run.busyUntil) / (sent.length || 1);
  return { far, wanted: Math.min(far, 36 * slow, Math.max(few, 3 * slow)) };
}
