// test_same_as_player.py appends this to the player's bundle, whose names it uses.
/* global CASES, Routes, Run, Stage, distanceToPath, drawPartition, headingOf, insidePolygon */

function stageOf(layout) {
  const stage = { ...layout, spots: layout.spots.map(([x, y]) => ({ x, y })) };
  return Object.assign(stage, { routes: new Routes(stage) });
}

function routesOf({ layout, pairs, shares }) {
  const { routes } = stageOf(layout);
  return pairs.map(([a, b]) => shares.map((f) => routes.along(a, b, f, 3)).map(({ x, y }) => [x, y]));
}

/** The color that ends up on each probe, from a canvas that paints nothing else. */
function tintsOf({ layout, wall, probes }) {
  const colors = probes.map(() => null);
  let path;
  const paint = (color, covers) => probes.forEach(([x, y], i) => {
    if (color && covers({ x, y })) colors[i] = color;
  });
  const ctx = {
    save() {},
    restore() {},
    beginPath: () => (path = []),
    lineTo: (x, y) => path.push({ x, y }),
    stroke: () => paint(ctx.strokeStyle, (probe) => distanceToPath(probe, path) <= ctx.lineWidth / 2),
    fill: () => paint(ctx.fillStyle, (probe) => insidePolygon(probe, path)),
  };
  const c = { side_one: "side_one", side_other: "side_other" }; // without the borders' colors
  drawPartition(ctx, { ...stageOf(layout), c, player: { sizes: { width: 1000 } } }, wall);
  return colors;
}

function labelsOf({ layout, columns, times }) {
  const run = new Run(columns);
  const player = { run, stretch: [0, run.duration], guide: { hasMovedOn: () => false } };
  const stage = { ...stageOf(layout), player, names: run.names, nodeBoxes: [], labelBoxes: [] };
  return times.map((t) => {
    Stage.prototype.refreshCallouts.call(stage, t);
    const states = run.names.map((_, i) => run.node(i, t));
    return {
      nodes: states.map(({ down, label, standing, lines }, i) => (down ? null : [headingOf(run.nodes[i], label, false), standing, lines])),
      // Only faults of many links have an icon of their own. A still has those in a note instead.
      callouts: stage.callouts.filter(({ icon }) => !icon)
        .map(({ node, text, tone }) => `${run.names[node] ?? ""} (${tone}): ${text.replace("\u00a0", " ")}`).sort(),
    };
  });
}

console.log(JSON.stringify(CASES.inputs.map({ routes: routesOf, tints: tintsOf, labels: labelsOf }[CASES.kind])));
