// Geometry of the stage. A box is given by its middle and half its size: {x, y, half: {x, y}}.

import { clamp } from "./helpers.js";

export function distanceToSegment(x, y, a, b) {
  const [dx, dy] = [b.x - a.x, b.y - a.y];
  const f = clamp(((x - a.x) * dx + (y - a.y) * dy) / (dx * dx + dy * dy || 1), 0, 1);
  return Math.hypot(x - a.x - f * dx, y - a.y - f * dy);
}

export function distanceToPath({ x, y }, points) {
  return Math.min(...points.slice(1).map((point, i) => distanceToSegment(x, y, points[i], point)));
}

export function insidePolygon({ x, y }, polygon) {
  let inside = false;
  for (let i = 0, j = polygon.length - 1; i < polygon.length; j = i, i += 1) {
    const [a, b] = [polygon[i], polygon[j]];
    if (a.y > y !== b.y > y && x < ((b.x - a.x) * (y - a.y)) / (b.y - a.y) + a.x) inside = !inside;
  }
  return inside;
}

/** The area that two boxes share. */
export function overlap(a, b) {
  const along = (axis) => Math.min(a[axis] + a.half[axis], b[axis] + b.half[axis]) - Math.max(a[axis] - a.half[axis], b[axis] - b.half[axis]);
  return Math.max(along("x"), 0) * Math.max(along("y"), 0);
}

/** Whether a box lies within an area of this size, and touches none of the boxes that are taken. */
export function isFree(box, taken, { width, height }) {
  const { x, y, half } = box;
  if (x < half.x || x > width - half.x || y < half.y || y > height - half.y) return false;
  return taken.every((other) => Math.abs(other.x - x) >= other.half.x + half.x || Math.abs(other.y - y) >= other.half.y + half.y);
}

const DIRECTIONS = [[0, -1], [0, 1], [1, 0], [-1, 0], [1, -1], [-1, -1], [1, 1], [-1, 1]];

/** Places for a box around a point, nearest first, moved into the area where they would stick out. */
export function placesAround(point, half, gaps, { width, height }) {
  return gaps.flatMap((gap) => DIRECTIONS.map(([across, down]) => {
    const away = across && down ? 0.7 * gap : gap;
    return {
      x: clamp(point.x + across * (half.x + away), half.x + 2, width - half.x - 2),
      y: clamp(point.y + down * (half.y + away), half.y + 2, height - half.y - 2),
      half,
    };
  }));
}

/** The free place for a box that is nearest to a point, searching the whole area. Null if it is full. */
export function nearestFree(point, half, taken, area) {
  let [best, least] = [null, Infinity];
  for (let y = half.y + 2; y < area.height; y += 8) {
    for (let x = half.x + 2; x < area.width; x += 8) {
      const distance = Math.hypot(x - point.x, y - point.y);
      if (distance < least && isFree({ x, y, half }, taken, area)) [best, least] = [{ x, y, half }, distance];
    }
  }
  return best;
}

/** The corners of the smallest convex polygon around some points (Andrew's monotone chain). */
export function convexHull(points) {
  const sorted = [...points].sort((a, b) => a.x - b.x || a.y - b.y);
  const turnsLeft = (a, b, c) => (b.x - a.x) * (c.y - a.y) > (b.y - a.y) * (c.x - a.x);
  const chain = (list) => {
    const kept = [];
    for (const point of list) {
      while (kept.length > 1 && !turnsLeft(kept.at(-2), kept.at(-1), point)) kept.pop();
      kept.push(point);
    }
    return kept.slice(0, -1);
  };
  return sorted.length < 3 ? sorted : [...chain(sorted), ...chain([...sorted].reverse())];
}

export function tracePath(ctx, points) {
  ctx.beginPath();
  for (const { x, y } of points) ctx.lineTo(x, y);
}
