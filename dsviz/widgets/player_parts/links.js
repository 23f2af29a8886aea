// ---- Links of the cluster: edges, partitions, marks of faults ------------------------------

import { Layer, textWidth } from "./canvas.js";
import { isFree, tracePath } from "./geometry.js";
import { FONT, clamp, ms } from "./helpers.js";
import { drawIcon } from "./icons.js";
import { drawPartition, sidesOf } from "./partition.js";

/** Paints what lies under the messages, all over. It changes only with faults, so a layer keeps it. */
export class LinkPainter {
  constructor(stage) {
    this.stage = stage;
    this.layer = new Layer({ read: true });
    this.marks = []; // the boxes of the faults that are written on links
  }

  /** Bring the layer up to date with time t. */
  refresh(t) {
    const { stage } = this;
    const { run } = stage.player;
    this.faults = run.linkFaults(t);
    this.active = run.wallsAt(t);
    const down = stage.states.map((state) => (state.down ? 1 : 0)).join("");
    const faults = this.faults.map((f) => `${f.src} ${f.dst} ${f.what} ${f.value}`).join();
    const walls = this.active.map((wall) => `${wall.a} | ${wall.b}`).join();
    const key = `${stage.version} ${stage.pointer.hover} ${down} ${faults} ${walls} ${stage.highlight?.nodes} ${faults && stage.calloutKey}`;
    this.layer.refresh(key, stage.width, stage.height, (layer) => this.paint(layer));
  }

  paint(ctx) {
    this.ctx = ctx;
    ctx.fillStyle = this.stage.c.background;
    ctx.fillRect(0, 0, this.stage.width + 1, this.stage.height + 1); // the last pixel may be partly outside
    const size = (wall) => sidesOf(wall, this.stage.spots.length)[0].length;
    for (const wall of [...this.active].sort((a, b) => size(b) - size(a))) drawPartition(ctx, this.stage, wall, this.active.length === 1);
    this.drawEdges();
    this.drawLinkMarks();
  }

  blocked(src, dst) {
    const cut = this.faults.some((f) => f.what === "cut" && matches(f, src, dst));
    return cut || this.active.some((wall) => separates(wall, src, dst));
  }

  drawEdges() {
    const { ctx, stage } = this;
    const { c, states, edges } = stage;
    edges.forEach(([a, b], i) => {
      const dead = states[a].down || states[b].down || this.blocked(a, b) || this.blocked(b, a);
      const hovered = stage.pointer.hover === i;
      const faint = edges.length > 40 || stage.dims(a) || stage.dims(b);
      ctx.strokeStyle = hovered ? c.blue : c.edge;
      ctx.lineWidth = hovered ? 2.4 : 1;
      ctx.globalAlpha = hovered ? 1 : !faint ? 0.6 : stage.isLarge && stage.highlight ? 0.15 : 0.3;
      ctx.setLineDash(dead ? [2, 5] : []);
      tracePath(ctx, stage.routes.link(a, b));
      ctx.stroke();
    });
    ctx.globalAlpha = 1;
    ctx.setLineDash([]);
  }

  /** Glyphs on links with a fault: one-way cuts, loss, repetition, delay. */
  drawLinkMarks() {
    const used = new Map();
    this.marks = [];
    for (const fault of this.faults) {
      if (isWidespread(fault)) continue;
      for (const [a, b] of this.stage.edges) {
        for (const [src, dst] of [[a, b], [b, a]]) {
          if (!matches(fault, src, dst)) continue;
          const nth = used.get(`${src} ${dst}`) ?? 0;
          used.set(`${src} ${dst}`, nth + 1);
          const spot = this.stage.routes.along(src, dst, 0.5 + 0.14 * nth, 0);
          if (fault.what === "cut") this.drawCut(src, dst, spot);
          else this.drawMark(fault, src, dst);
        }
      }
    }
  }

  drawCut(src, dst, spot) {
    const { ctx } = this;
    const { c } = this.stage;
    const [from, to] = [this.stage.spots[src], this.stage.spots[dst]];
    ctx.save();
    ctx.translate(spot.x, spot.y);
    ctx.beginPath();
    ctx.arc(0, 0, 10, 0, 7);
    ctx.fillStyle = c.background;
    ctx.fill();
    ctx.rotate(Math.atan2(to.y - from.y, to.x - from.x));
    drawIcon(ctx, "cut", 0, 0, 18, c.vermilion, 2.8);
    ctx.restore();
  }

  /** A free place on a link for a box of this width, or undefined. */
  freeSpot(src, dst, width) {
    const half = { x: width / 2, y: 10 };
    return [0.5, 0.64, 0.36, 0.78, 0.22]
      .map((share) => this.stage.routes.along(src, dst, share, 0))
      .map(({ x, y }) => ({ x: clamp(x, half.x + 6, this.stage.width - half.x - 6), y, half }))
      .find((box) => isFree(box, [...this.stage.taken, ...this.marks], this.stage));
  }

  /** A fault's icon and words, or only its icon where the words would cover something. */
  drawMark(fault, src, dst) {
    const { ctx } = this;
    const { c } = this.stage;
    const name = { loss: "loss", duplicate: "duplicate", delay: "hourglass", reorder: "shuffle", corrupt: "garble" }[fault.what] ?? "error";
    ctx.font = `600 11px ${FONT}`;
    const [from, to] = [0, 1].map((share) => this.stage.routes.along(src, dst, share, 0));
    const eighths = Math.round((4 * Math.atan2(to.y - from.y, to.x - from.x)) / Math.PI);
    const words = `${linkWords(fault)} ${"→↘↓↙←↖↑↗".at(eighths)}\ufe0e`; // as text, not as an emoji
    const roomy = this.freeSpot(src, dst, textWidth(ctx, words) + 30);
    const spot = roomy ?? this.freeSpot(src, dst, 26);
    if (!spot) return; // the time axis shows every fault
    this.marks.push(spot);
    const [text, width, left, { y }] = [roomy ? words : "", 2 * spot.half.x, spot.x - spot.half.x, spot];
    ctx.beginPath();
    ctx.roundRect(left, y - 10, width, 20, 6);
    ctx.fillStyle = c.fill_alarm;
    ctx.fill();
    ctx.lineWidth = 1.2;
    ctx.strokeStyle = ctx.fillStyle = c.vermilion;
    ctx.stroke();
    drawIcon(ctx, name, left + 13, y, 13, c.vermilion);
    ctx.textAlign = "left";
    ctx.fillText(text, left + 23, y + 4);
  }
}

/** A link's fault in few words. */
export function linkWords({ what, value }) {
  const share = `${Math.round(value * 100)} %`;
  return { loss: `${share} lost`, duplicate: `${share} duplicated`, delay: `+${ms(value)}`, cut: "blocked" }[what] ?? what;
}

/** Whether a fault hits too many links to be written on each of them. It gets a callout instead. */
export function isWidespread({ src, dst, what }) {
  return what === "cut" ? src < 0 && dst < 0 : src < 0 || dst < 0;
}

function matches(fault, src, dst) {
  return (fault.src < 0 || fault.src === src) && (fault.dst < 0 || fault.dst === dst);
}

function separates(wall, one, other) {
  const side = (i) => (wall.a.includes(i) ? 1 : !wall.b.length || wall.b.includes(i) ? 2 : 0);
  return side(one) + side(other) === 3;
}
