// What has gone wrong by a moment of a run. dsviz/draw/_failure.py derives the marks of each check.

import { ms } from "./helpers.js";

/** When a violation can first be seen. A write is acknowledged long before it is lost. */
export function sinceOf(verdict) {
  return verdict.marks?.since ?? verdict.at;
}

/** The checks whose violation has happened by t, the latest last. Those from before a zoom's start belong to another story. */
export function violationsAt(player, t) {
  const [from] = player.stretch;
  const happened = (verdict) => verdict.status === "violated" && from <= sinceOf(verdict) && sinceOf(verdict) <= t;
  return player.run.verdicts.filter(happened).sort((a, b) => sinceOf(a) - sinceOf(b));
}

/** A guided run does not give away its ending, until the reader changes it. */
export function keepsSecret(player, verdict) {
  return verdict.status === "violated" && player.guide.stops.length > 0 && !player.looking && player.t < sinceOf(verdict);
}

/** The labels that stand beside nodes at t: {node, text, tone}, where node may be -1. */
export function calloutsAt(player, t) {
  const { run } = player;
  const violations = violationsAt(player, t);
  // A later stop keeps only the latest failure, and only if it is a loss or the stop is about the same node.
  const stays = (verdict, node) => !player.guide.hasMovedOn(sinceOf(verdict))
    || (verdict === violations.at(-1) && (verdict.marks.lost.length > 0 || player.guide.highlight.nodes.includes(node)));
  const failures = violations.flatMap((verdict) => (verdict.marks?.labels ?? [])
    .filter(({ node }) => stays(verdict, node))
    .map(({ node, text, bad }) => ({ node: run.names.indexOf(node), text, brief: bad ? "violated" : "", tone: bad ? "bad" : "good" })));
  const errors = run.errors
    .filter((error) => run.node(error.node, t).down?.from === error.t)
    .map(({ node, error }) => ({ node, text: `raised ${error.split(":")[0]}`, tone: "bad" }));
  const blamed = new Set(failures.filter(({ tone }) => tone === "bad").map(({ node }) => node));
  const stalls = player.guide.highlight?.quiet?.includes("stall") ? [] : stallsAt(run, t);
  return [...failures, ...errors, ...stalls.filter(({ node }) => !blamed.has(node))];
}

/** An operation in the lesson's words, or else its verb. dsviz/draw/_emphasis.py does the same. */
function operationOf(run, row) {
  const [verb, label] = [run.text(run.ops.f[row]), run.text(run.ops.text[row])];
  return label.startsWith(verb) ? verb.replaceAll("_", " ") : `“${label}”`;
}

/** A label for each client that has been waiting too long, or whose last request has timed out. */
function stallsAt(run, t) {
  const { client, call, end } = run.ops;
  const waits = new Map();
  for (const row of run.stalled) {
    if (call[row] + run.stall > t || t > (end[row] ?? Infinity) || run.node(client[row], t).down) continue;
    waits.set(client[row], [...(waits.get(client[row]) ?? []), row]);
  }
  const timeouts = run.timeouts
    .filter(({ row, until }) => end[row] <= t && t < until && !waits.has(client[row]) && !run.node(client[row], t).down)
    .map(({ row }) => ({ node: client[row], text: `${operationOf(run, row)} timed out`, tone: "slow" }));
  return [...timeouts, ...[...waits].map(([node, [oldest, ...more]]) => {
    const waited = ms(run.stall < 10 ? t - call[oldest] : Math.round(t - call[oldest])).replace(" ", "\u00a0");
    const what = more.length ? `${more.length + 1} requests` : operationOf(run, oldest);
    return { node, text: `${what} stalled for ${more.length ? "up to " : ""}${waited}`, brief: waited, tone: "slow" };
  })];
}
