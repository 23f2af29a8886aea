// A network partition: each side stands on a tint of its own, so that no line crosses a working link.

import { convexHull, distanceToPath, insidePolygon, tracePath } from "./geometry.js";
import { halo } from "./nodes.js";

const TINTS = ["side_one", "side_other"];
const PHONE_WIDTH = 620; // px, as in story.css

/** The nodes of the two sides, the smaller one first. */
export function sidesOf(wall, count) {
  const rest = wall.b.length ? wall.b : [...Array(count).keys()].filter((i) => !wall.a.includes(i));
  return [wall.a, rest].sort((a, b) => a.length - b.length);
}

/** The fewest and shortest links that connect the nodes of a side (Kruskal's algorithm). */
function shortestLinks({ edges, spots }, side) {
  const length = ([a, b]) => Math.hypot(spots[a].x - spots[b].x, spots[a].y - spots[b].y);
  const groups = new Map(side.map((node) => [node, node]));
  return edges.filter((edge) => edge.every((node) => groups.has(node))).sort((a, b) => length(a) - length(b)).filter((edge) => {
    const [one, other] = edge.map((node) => groups.get(node));
    for (const [node, group] of groups) if (group === other) groups.set(node, one);
    return one !== other;
  });
}

/** Of several partitions, only the smaller sides are tinted: a larger one would cover the others. */
export function drawPartition(ctx, stage, wall, isOnly = true) {
  const { spots, radius, c } = stage;
  const sides = sidesOf(wall, spots.length);
  const reach = radius + 15;
  const areas = sides.map((side) => {
    const hull = convexHull(side.map((i) => spots[i]));
    const outline = [...hull, hull[0]];
    const outsiders = spots.filter((_, i) => !side.includes(i));
    const alone = outsiders.every((spot) => !insidePolygon(spot, hull) && distanceToPath(spot, outline) > reach + radius);
    // Where the sides interleave, a band along some links holds a side together.
    const bands = shortestLinks(stage, side).map(([a, b]) => stage.routes.link(a, b));
    return { outline: alone && outline, bands };
  });
  // On a phone, the bands of two interleaved sides would fill the picture.
  const tangled = stage.player.sizes.width <= PHONE_WIDTH && areas.every(({ outline }) => !outline);
  const tint = (points, number, width, grow) => {
    ctx.strokeStyle = ctx.fillStyle = grow ? c[number ? "blue" : "amber"] : c[TINTS[number]];
    ctx.lineWidth = width + grow;
    tracePath(ctx, points.length > 1 && points.some((point) => point !== points[0]) ? points : [points[0], { x: points[0].x + 0.1, y: points[0].y }]);
    ctx.stroke();
  };
  ctx.save();
  ctx.lineCap = ctx.lineJoin = "round";
  for (const number of isOnly ? [1, 0] : [0]) {
    const { outline, bands } = areas[number];
    if (number && spots.length > 7 && sides[number].length > 4) continue; // the bands of a large side look like pipes
    for (const grow of [2, 0]) { // first a little larger, which leaves a border
      if (outline) {
        tint(outline, number, 2 * reach, grow);
        ctx.fill();
      } else if (!tangled) for (const band of bands) tint(band, number, 12, grow);
      for (const node of sides[number]) tint([spots[node]], number, outline ? 2 * reach : 2 * radius + 20, grow);
    }
  }
  // A second ring tells the sides apart without color.
  if (tangled) for (const node of sides[0]) halo(ctx, spots[node].x, spots[node].y, radius + 14, c.amber);
  ctx.restore();
}
