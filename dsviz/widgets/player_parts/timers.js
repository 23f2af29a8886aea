// ---- Election timers and leases: a ring around the node, which runs down ---------------------------

import { DIMMED } from "./nodes.js";

const TIMER_COLOURS = ["edge", "amber"]; // the first timer that a node names, and any later one

export function drawTimers(ctx, stage, t) {
  const { run } = stage.player;
  if (!run.statuses.length) return;
  ctx.save();
  ctx.lineWidth = 2.5;
  ctx.lineCap = "butt";
  ctx.setLineDash([]);
  stage.spots.forEach(({ x, y }, i) => {
    const [from, to, number] = run.status(i, t).countdown ?? [];
    if (!(t < to) || stage.states[i].down) return;
    ctx.strokeStyle = stage.c[TIMER_COLOURS[Math.min(number, 1)]];
    ctx.globalAlpha = stage.dims(i) ? DIMMED / 2 : 1;
    ctx.beginPath();
    ctx.arc(x, y, stage.radius * 1.26 + 1, -Math.PI / 2, -Math.PI / 2 + 2 * Math.PI * Math.min((to - t) / (to - from), 1));
    ctx.stroke();
  });
  ctx.restore();
}
