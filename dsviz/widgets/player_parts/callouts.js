// Labels that point at a node and say what is wrong with it.

import { ruler, textWidth } from "./canvas.js";
import { nearestFree, overlap, placesAround, tracePath } from "./geometry.js";
import { FONT } from "./helpers.js";
import { drawIcon } from "./icons.js";
import { LINE, wrapped } from "./labels.js";

const CALLOUT_FONT = `700 12px ${FONT}`;
const TONES = {
  bad: { colour: "vermilion", fill: "fill_alarm", icon: "cross" },
  good: { colour: "green", fill: "background", icon: "check" },
  slow: { colour: "amber", fill: "side_one", icon: "hourglass" },
  fault: { colour: "amber", fill: "background", icon: "wall" },
};

/** Find a place for each callout. Where nothing is free, it hides a node's text rather than a node. */
export function placeCallouts(stage, callouts) {
  const placed = [];
  const texts = stage.labelBoxes.filter(Boolean);
  // A display name is not in its icon, so hiding it would leave the node without one.
  const names = stage.labelBoxes.filter((box, node) => box && stage.player.run.nodes[node].title).map(firstLineOf);
  const arrows = stage.wrongAnswers.flatMap(([src, dst]) => [0.1, 0.3, 0.5, 0.7, 0.85, 1].map((f) => ({ ...stage.routes.along(src, dst, f), half: { x: 8, y: 8 } })));
  const covered = (box, others) => others.reduce((sum, other) => sum + overlap(box, other), 0);
  const edges = [0, 0.25, 0.5, 0.75, 1].flatMap((across) => [0, 0.5, 1].map((down) => ({ x: across * stage.width, y: down * stage.height })));
  for (const callout of callouts) {
    const anchor = stage.spots[callout.near ?? callout.node] ?? { x: 0, y: 0 };
    const gaps = [7, 22, 40, 62, 90].map((gap) => stage.radius + gap);
    const brief = [callout.brief]; // used only if the whole text would hide a node or its name
    const layouts = [210, 140, 96].map((limit) => wrapped(callout.text, limit, CALLOUT_FONT));
    const options = (callout.brief ? [...layouts, brief] : layouts).flatMap((rows) => {
      // Digits change while a request waits, and the label must not hop about with them.
      const half = { x: Math.max(...rows.map((row) => textWidth(ruler, row.replace(/\d/g, "0")))) / 2 + 16, y: 7.5 * rows.length + 4 };
      const places = callout.node < 0 ? edges.flatMap((point) => placesAround(point, half, [0], stage)) : placesAround(anchor, half, gaps, stage);
      const anywhere = names.length ? nearestFree(anchor, half, [...stage.nodeBoxes, ...names, ...placed], stage) : null;
      // In a crowded picture, the only room may be a narrow strip just below some names.
      const below = places.flatMap((box) => names.filter((name) => overlap(box, name)).map((name) => ({ ...box, y: name.y + name.half.y + half.y })));
      return [...places, anywhere, ...below.filter(({ y }) => y + half.y < stage.height)].filter(Boolean).map((box) => ({ ...callout, ...box, rows }));
    });
    const away = (box, { x, y }) => Math.hypot(Math.max(Math.abs(box.x - x) - box.half.x, 0), Math.max(Math.abs(box.y - y) - box.half.y, 0));
    const cost = (box) => {
      const misleading = callout.node >= 0 && stage.spots.some((spot) => away(box, spot) < away(box, anchor) - 4);
      return 50 * covered(box, [...stage.nodeBoxes, ...placed]) + 15000 * (covered(box, names) > 0) + 0.4 * covered(box, texts) + 0.2 * covered(box, arrows)
        + away(box, anchor) / (callout.node < 0 ? 4 : 1) + 9 * box.rows.length + (misleading ? 30 : 0) + (box.rows === brief ? 5000 : 0);
    };
    const costs = options.map(cost);
    placed.push(options[costs.indexOf(Math.min(...costs))]);
  }
  return placed;
}

/** Where a label's first line can be. Only below a node is that always at the top of its box. */
function firstLineOf(box) {
  return box.side === "below" ? { x: box.x, y: box.y - box.half.y + LINE / 2, half: { x: box.half.x, y: LINE / 2 } } : box;
}

/** The lines from callouts to their nodes, which lie under the nodes' texts. */
export function drawCalloutLines(ctx, stage) {
  const { c } = stage;
  for (const { x, y, node, tone } of stage.callouts) {
    if (node < 0) continue;
    const spot = stage.spots[node];
    const share = (stage.radius + 2) / Math.hypot(x - spot.x, y - spot.y);
    tracePath(ctx, [{ x: spot.x + (x - spot.x) * share, y: spot.y + (y - spot.y) * share }, { x, y }]);
    ctx.strokeStyle = c[TONES[tone].colour];
    ctx.lineWidth = 1.5;
    ctx.stroke();
  }
}

export function drawCallouts(ctx, stage) {
  const { c } = stage;
  for (const { x, y, half, rows, tone, icon } of stage.callouts) {
    const look = TONES[tone];
    ctx.beginPath();
    ctx.roundRect(x - half.x + 1, y - half.y + 1, 2 * half.x - 2, 2 * half.y - 2, 9);
    ctx.fillStyle = c[look.fill];
    ctx.fill();
    ctx.lineWidth = tone === "bad" ? 2 : 1.3;
    ctx.strokeStyle = ctx.fillStyle = c[look.colour];
    ctx.stroke();
    drawIcon(ctx, icon ?? look.icon, x - half.x + 13, y, 13, c[look.colour], 3.2);
    ctx.font = CALLOUT_FONT;
    ctx.textAlign = "left";
    rows.forEach((row, i) => ctx.fillText(row, x - half.x + 23, y - half.y + 15.5 + 15 * i));
  }
}
