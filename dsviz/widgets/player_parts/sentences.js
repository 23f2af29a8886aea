// ---- Sentences: what happened at one moment ------------------------------------------------------

import { after, listed } from "./helpers.js";
import { CUT, LOST, NODE_DOWN, STEP_WHAT } from "./run.js";

/** What matters most stands first. */
const RANK = { fault: 1, heal: 1, crash: 2, "disk error": 2, ok: 3, fail: 3, info: 3, invoke: 4 };

/** What happened at exactly t, as sentences, what matters most first. */
export function sentencesAt(run, t) {
  const { steps } = run;
  const rows = [];
  for (let row = after(steps.t, t - 1e-9); row < steps.t.length && steps.t[row] <= t + 1e-9; row += 1) rows.push(row);
  const what = (row) => STEP_WHAT[steps.what[row]];
  const raised = (row) => what(row) === "crash" && steps.ref[row] >= 0;
  const faulty = rows.some((row) => what(row) === "fault");
  const beginning = new Set(rows.filter((row) => what(row) === "invoke").map((row) => steps.node[row]));
  const told = rows.filter((row) => {
    if (what(row) === "start" && steps.ref[row] <= 1) return false;
    if (what(row) === "timer" && beginning.has(steps.node[row])) return false; // it begins the operation, no more
    return raised(row) || !faulty || !["crash", "pause", "start"].includes(what(row)); // else the fault says so
  });
  const rank = (row) => (raised(row) ? 0 : RANK[what(row)] ?? 5);
  told.sort((a, b) => rank(a) - rank(b) || a - b);
  return merged(told.map((row) => shared(run, row) ?? sentence(run, row)).filter(Boolean));
}

/**
 * A step that others may share, in its parts: who gets or sends which message, and who is at its
 * other end; or who says what. Null for a step that has a sentence of its own.
 */
function shared(run, row) {
  const { names, flights, steps } = run;
  const [node, ref] = [steps.node[row], steps.ref[row]];
  const who = [names[node]];
  const what = STEP_WHAT[steps.what[row]];
  if (what === "deliver") {
    return { who, does: ["receives", "receive"], text: run.text(flights.label[ref]), end: "from", other: [names[flights.src[ref]]] };
  }
  const says = (text) => ({ who, does: [], text, other: [] });
  if (what === "log") return says(run.text(ref));
  if (what === "synced") return says(`${ref} write${ref === 1 ? "" : "s"} synced to disk`);
  if (what !== "timer") return null;
  // What a node sends is more telling than the name of the timer that made it do so.
  const sent = run.inFlight(steps.t[row]).filter((one) => flights.src[one] === node && flights.sent[one] === steps.t[row]);
  if (!sent.length) return says(`timer “${run.text(ref)}” fires`);
  const text = run.text(flights.label[sent[0]]);
  const other = sent.filter((one) => run.text(flights.label[one]) === text).map((one) => names[flights.dst[one]]);
  return { who, does: ["sends", "send"], text, end: "to", other };
}

/** Sentences, of which those that say the same are one: "k receives ok from r1 and r2". */
function merged(parts) {
  const joined = (list, key, side) => {
    const known = new Map();
    return list.filter((part) => {
      if (typeof part === "string") return true;
      const same = known.get(key(part));
      const twice = part.does[0] === "receives" && same?.[side].includes(part[side][0]); // a duplicate shows
      if (same && !twice) same[side] = [...new Set([...same[side], ...part[side]])];
      else known.set(key(part), part);
      return !same || twice;
    });
  };
  const by = (side) => (part) => [part.does[0], part.text, ...part[side]].join("\n");
  return joined(joined(parts, by("who"), "other"), by("other"), "who").map((part) => {
    if (typeof part === "string") return part;
    const { who, does, text, end, other } = part;
    if (!other.length) return `${listed(who)}: ${text}`;
    return `${listed(who)} ${does[who.length > 1 ? 1 : 0]} ${text} ${end} ${listed(other)}`;
  });
}

function sentence(run, row) {
  const { flights, ops, faults } = run;
  const what = STEP_WHAT[run.steps.what[row]];
  const node = run.names[run.steps.node[row]] ?? "";
  const ref = run.steps.ref[row];
  const flight = () => `${run.text(flights.label[ref])} from ${run.names[flights.src[ref]]}`;
  const op = () => run.text(ops.text[ref]);
  const result = () => (ops.result[ref] >= 0 ? ` → ${run.text(ops.result[ref])}` : "");
  const dropped = () => {
    const why = { [LOST]: "the network drops it", [CUT]: "the link is cut", [NODE_DOWN]: `${node} is down` };
    return `${flight()} does not reach ${node}: ${why[flights.fate[ref]]}`;
  };
  const write = {
    drop: dropped,
    invoke: () => `${node} starts ${op()}`,
    ok: () => `${node} completes ${op()}${result()}`,
    fail: () => `${node} learns that ${op()} failed`,
    info: () => `${node} gives up on ${op()}: outcome unknown`,
    fault: () => faults[ref]?.text,
    heal: () => `fault ends: ${faults[ref]?.chip}`,
    crash: () => `${node} stops${ref >= 0 ? `: ${run.text(ref).split("\n").at(-1)}` : ""}`,
    start: () => (ref > 1 ? `${node} restarts` : `${node} starts`),
    pause: () => `${node} is paused`,
    resume: () => `${node} resumes`,
    undone: () => `${node} loses ${ref} unsynced write${ref === 1 ? "" : "s"}`,
    "disk error": () => `a sync fails on ${node}, so its writes are not on disk`,
  }[what];
  return write ? write() : "";
}
