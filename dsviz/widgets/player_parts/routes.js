// The routes of links: straight, or bent just enough to pass beside the nodes in between.

import { arrowHead } from "./diagram.js";
import { distanceToPath, tracePath } from "./geometry.js";

const CLEARANCE = 9; // px between a link and a node that it passes
const BENDS = [0, 1, -1, 2, -2, 3, -3, 4, -4, 5, -5, 6, -6, 8, -8, 10, -10].map((step) => 14 * step); // px at the middle
const PIECES = 16; // straight pieces of a bent link

export class Routes {
  constructor(stage) {
    this.stage = stage;
    this.ways = new Map();
  }

  /** The way from one node's border to another's: its start, its stretch, and its bend (bx, by). */
  way(src, dst) {
    const key = src * this.stage.spots.length + dst;
    if (!this.ways.has(key)) this.ways.set(key, src <= dst ? this.find(src, dst) : reversed(this.way(dst, src)));
    return this.ways.get(key);
  }

  find(src, dst) {
    const { spots, radius, width, height } = this.stage;
    const [from, to] = [spots[src], spots[dst]];
    const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
    const [ux, uy] = [(to.x - from.x) / length, (to.y - from.y) / length];
    const start = Math.min(radius + 5, length * 0.35);
    const others = spots.filter((_, i) => i !== src && i !== dst);
    let best;
    for (const bend of BENDS) {
      const way = {
        x: from.x + ux * start, y: from.y + uy * start, dx: ux * (length - 2 * start), dy: uy * (length - 2 * start),
        bx: -uy * bend, by: ux * bend, ux, uy,
      };
      const points = pointsOf(way, 0, 1, 0);
      if (bend && points.some(({ x, y }) => x < 3 || x > width - 3 || y < 3 || y > height - 3)) continue;
      const clearance = Math.min(...others.map((spot) => distanceToPath(spot, points)));
      if (clearance >= radius + CLEARANCE) return way;
      if (!best || clearance > best.clearance) best = { way, clearance };
    }
    return best.way;
  }

  /** The point at fraction f of a link. Messages keep `aside` px to the right, so that two directions do not meet. */
  along(src, dst, f, aside = 3) {
    return pointOn(this.way(src, dst), f, aside);
  }

  /** The points of a link between two fractions of it. */
  path(src, dst, from = 0, to = 1, aside = 3) {
    return pointsOf(this.way(src, dst), from, to, aside);
  }

  /** A whole link, from the middle of one node to the middle of the other. */
  link(a, b) {
    return [this.stage.spots[a], ...this.path(a, b, 0, 1, 0), this.stage.spots[b]];
  }
}

function reversed({ x, y, dx, dy, bx, by, ux, uy }) {
  return { x: x + dx, y: y + dy, dx: -dx, dy: -dy, bx, by, ux: -ux, uy: -uy };
}

export function pointOn({ x, y, dx, dy, bx, by, ux, uy }, f, aside) {
  const bulge = 4 * f * (1 - f);
  return { x: x + dx * f + bx * bulge - uy * aside, y: y + dy * f + by * bulge + ux * aside };
}

function pointsOf(way, from, to, aside) {
  const pieces = way.bx || way.by ? PIECES : 1;
  return Array.from({ length: pieces + 1 }, (_, i) => pointOn(way, from + ((to - from) * i) / pieces, aside));
}

/** Draw an arrow along a link, as far as the fraction `to`. */
export function drawArrow(ctx, routes, src, dst, to, { colour, width, dash = [] }) {
  const [tip, back] = [to, to - 0.02].map((f) => routes.along(src, dst, f));
  const { dx, dy } = routes.way(src, dst);
  const head = 6 + 2 * width;
  tracePath(ctx, routes.path(src, dst, 0, Math.max(0, to - (0.6 * head) / (Math.hypot(dx, dy) || 1))));
  ctx.strokeStyle = colour;
  ctx.lineWidth = width;
  ctx.setLineDash(dash);
  ctx.stroke();
  ctx.setLineDash([]);
  arrowHead(ctx, tip.x, tip.y, Math.atan2(tip.y - back.y, tip.x - back.x), head, colour);
}
