// ---- A run: columns with what is needed to read a moment quickly ------------------------------

import { after, clamp } from "./helpers.js";
import { inLabel } from "./names.js";

export const STEP_WHAT = [
  "deliver", "drop", "timer", "invoke", "ok", "fail", "info", "fault", "heal",
  "crash", "start", "pause", "resume", "synced", "undone", "log",
  "disk error",
];
const OF_FAULTS = new Set(["fault", "heal", "crash", "start", "pause", "resume", "undone"]);
export const [DELIVERED, LOST, CUT, NODE_DOWN, UNDER_WAY] = [0, 1, 2, 3, 4];
const STANDINGS = new Map([["leader", "leader"], ["primary", "leader"], ["leads", "leader"], ["candidate", "candidate"], ["pre-candidate", "candidate"]]); // as in standing.py
const BUCKETS = 512;
const JUST_CHANGED = 0.45; // of a second at 1×: how long a changed node is marked

/** When the label or the standing in a track of Status views changes. */
function looksDifferentAt({ t, frames }) {
  return t.filter((_, i) => frames[i]?.label !== frames[i - 1]?.label || frames[i]?.standing !== frames[i - 1]?.standing);
}

export class Run {
  constructor(columns) {
    Object.assign(this, columns);
    this.verdicts ??= [];
    this.partial = this.until !== undefined; // the rest is still being made
    this.names = this.nodes.map((node) => node.name); // the ids, which faults and stops refer to
    this.titles = this.nodes.map((node) => node.title ?? node.name);
    if (this.nodes.some(({ title }) => title)) this.texts = this.texts.map((text) => inLabel(this, text));
    const tracks = this.views ?? [];
    this.statuses = tracks.filter(({ kind }) => kind === "status");
    this.statusBy = this.names.map((name) => this.statuses.find(({ node }) => node === name));
    this.views = tracks.filter(({ kind }) => kind !== "status");
    this.stepTimes = this.times();
    this.busyUntil = this.faults.reduce((last, fault) => Math.max(last, fault.ends ?? fault.at), this.stepTimes.at(-1) ?? 0);
    this.shownBy = this.split(this.shown);
    this.unsyncedBy = this.split(this.unsynced);
    this.waitingBy = this.split(this.waiting ?? { node: [], t: [], n: [] });
    this.skewBy = this.split(this.skew);
    this.spansBy = this.names.map(() => []);
    this.spans.node.forEach((node, row) => {
      const end = this.spans.to[row] ?? Infinity;
      this.spansBy[node].push({ what: this.spans.what[row], from: this.spans.from[row], to: end, text: this.text(this.spans.text[row]) });
    });
    this.spansOf = this.spansBy.map(sortedSpans);
    this.lines = new Map();
    this.stall ??= Infinity;
    this.stalled = [...this.ops.call.keys()].filter((row) => this.isStalled(row));
  }

  /** The operations that got no answer, each with the time `until` which it is its client's latest. */
  get timeouts() {
    if (this.unanswered) return this.unanswered;
    const { client, end, status } = this.ops;
    const ended = status.includes("info") ? [...end.keys()].filter((row) => end[row] !== null) : [];
    const next = new Map();
    this.unanswered = [];
    for (const row of ended.sort((a, b) => end[b] - end[a])) {
      if (status[row] === "info") this.unanswered.push({ row, until: next.get(client[row]) ?? Infinity });
      next.set(client[row], end[row]);
    }
    return this.unanswered;
  }

  /** Whether an operation took far longer than the quick ones. */
  isStalled(row) {
    return (this.ops.end[row] ?? this.until ?? this.duration) - this.ops.call[row] > this.stall;
  }

  /** The different times at which something happens within the run. */
  times() {
    const { t } = this.steps;
    const times = new Float64Array(t.length);
    let count = 0;
    for (let row = 0; row < t.length && t[row] <= this.duration; row += 1) {
      if (!count || t[row] !== times[count - 1]) times[count++] = t[row];
    }
    return times.subarray(0, count);
  }

  /** When something happened last until t, and when it does next; what faults do is not meant. */
  around(t) {
    const { t: times, what } = this.steps;
    const own = (row) => !OF_FAULTS.has(STEP_WHAT[what[row]]);
    let next = after(times, t);
    let last = next - 1;
    while (last >= 0 && !own(last)) last -= 1;
    while (next < times.length && !own(next)) next += 1;
    return [times[last] ?? -1, times[next] ?? Infinity];
  }

  /** The times at which to stop when messages of some kinds are hidden: those of what is left, without
      timers and syncs, which mostly belong to what is hidden. */
  stopsWithout(hidden) {
    if (!hidden.size) return this.stepTimes;
    const key = [...hidden].join();
    if (this.stopsKey === key) return this.stops;
    const { t, what, ref } = this.steps;
    const kept = this.kinds.map((kind) => !hidden.has(kind.name));
    const stays = (row) => {
      const name = STEP_WHAT[what[row]];
      return name === "deliver" || name === "drop" ? kept[this.flights.kind[ref[row]]] : name !== "timer" && name !== "synced";
    };
    const times = new Set();
    for (let row = 0; row < t.length && t[row] <= this.duration; row += 1) if (stays(row)) times.add(t[row]);
    Object.assign(this, { stopsKey: key, stops: [...times] });
    return this.stops;
  }

  /** For each slice of the run, the flights that are under way in it; made when first needed. */
  get buckets() {
    this.filled ??= this.fillBuckets();
    return this.filled;
  }

  text(number) {
    return number >= 0 ? this.texts[number] : "";
  }

  /** Split a table of changes into one a node: {t: [], v: []}. */
  split(table) {
    const values = table.text ?? table.n ?? table.ms;
    const parts = this.names.map(() => ({ t: [], v: [] }));
    table.node.forEach((node, row) => {
      parts[node].t.push(table.t[row]);
      parts[node].v.push(values[row]);
    });
    return parts;
  }

  /** For each slice of the run, the flights that are under way in it. */
  fillBuckets() {
    const buckets = Array.from({ length: BUCKETS }, () => []);
    const { sent, ended } = this.flights;
    for (let row = 0; row < sent.length; row += 1) {
      const first = this.bucket(sent[row]);
      const last = this.bucket(ended[row] + this.pace);
      for (let i = first; i <= last; i += 1) buckets[i].push(row);
    }
    return buckets;
  }

  bucket(t) {
    return clamp(Math.floor((t / (this.busyUntil || 1)) * BUCKETS), 0, BUCKETS - 1);
  }

  /** Rows of the flights that may be under way at t, or have ended a little before. */
  bucketAt(t) {
    return this.buckets[this.bucket(t)];
  }

  /** Rows of the flights under way at t. */
  inFlight(t) {
    const { sent, ended } = this.flights;
    return this.bucketAt(t).filter((row) => sent[row] <= t && t < ended[row]);
  }

  /** Rows of the flights that touch the time from `low` to `high`. */
  flightsBetween(low, high) {
    const { sent, ended } = this.flights;
    const found = new Set();
    for (let i = this.bucket(low); i <= this.bucket(high); i += 1) {
      for (const row of this.buckets[i]) if (sent[row] <= high && ended[row] >= low) found.add(row);
    }
    return found;
  }

  /** How often anything but a message has changed its look until t. */
  changesUntil(t) {
    this.changes ??= this.changeTimes();
    return after(this.changes, t);
  }

  /** When nodes, links and walls look different from before, in order. */
  changeTimes() {
    const { shown, unsynced, waiting, skew, spans, links, walls } = this;
    const settled = shown.t.map((t) => t + this.pace * JUST_CHANGED);
    const spanned = [...spans.from, ...spans.to, ...links.from, ...links.to, ...walls.flatMap(({ from, to }) => [from, to])];
    const times = [...shown.t, ...settled, ...unsynced.t, ...(waiting?.t ?? []), ...skew.t, ...spanned, ...this.statuses.flatMap(looksDifferentAt)];
    return Float64Array.from(times.filter((t) => t !== null)).sort();
  }

  value(parts, node, t) {
    const part = parts[node];
    const row = after(part.t, t) - 1;
    return row < 0 ? null : { since: part.t[row], value: part.v[row] };
  }

  /** Everything about a node at t that is drawn. */
  node(index, t) {
    const shown = this.value(this.shownBy, index, t);
    const span = (what) => spanAt(this.spansOf[index].get(what), t);
    const lines = shown ? this.linesOf(shown.value) : [];
    const { label = "", standing } = this.status(index, t);
    return {
      label: span("down") && STANDINGS.has(label) ? "" : label, // a node that is down leads nothing
      standing: standing || (lines.flatMap((line) => line.split(" · ")).map((word) => STANDINGS.get(word)).find(Boolean) ?? ""),
      down: span("down"),
      paused: span("paused"),
      syncing: span("syncing"),
      affected: span("affected"),
      changed: shown !== null && shown.since > 0 && t < shown.since + this.pace * JUST_CHANGED,
      lines,
      unsynced: this.value(this.unsyncedBy, index, t)?.value ?? 0,
      waiting: this.value(this.waitingBy, index, t)?.value ?? 0,
      skew: this.value(this.skewBy, index, t)?.value ?? 0,
    };
  }

  /** What a node's Status view says at t. */
  status(index, t) {
    const track = this.statusBy[index];
    return track?.frames[after(track.t, t) - 1] ?? {};
  }

  linesOf(text) {
    let lines = this.lines.get(text);
    if (!lines) this.lines.set(text, (lines = this.text(text).split("\n").filter(Boolean)));
    return lines;
  }

  /** Whether an operation asked for a value and found none. */
  readNothing(row) {
    return this.ops.status[row] === "ok" && this.ops.result[row] < 0 && this.text(this.ops.text[row]).startsWith("read");
  }

  /** Whether a fault changes nothing: the restart of a node that has not stopped. */
  isIdle({ what, nodes, at }) {
    if (what !== "Restart" || this.partial) return false;
    const down = this.spansOf[this.names.indexOf(nodes[0])]?.get("down");
    return !down?.list.some((span) => span.from <= at && at <= span.to);
  }

  /** Whether it was a power loss that stopped a node at t. */
  lostPower(node, t) {
    return this.faults.some(({ what, at, nodes }) => what === "PowerLoss" && Math.abs(at - t) < 1e-3 && nodes.includes(this.names[node]));
  }

  wallsAt(t) {
    return this.walls.filter((wall) => wall.from <= t && t < (wall.to ?? Infinity));
  }

  /** Faults of links in force at t: {src, dst, what, value}. */
  linkFaults(t) {
    const { src, dst, what, from, to, value } = this.links;
    const found = [];
    for (let i = 0; i < src.length; i += 1) {
      if (from[i] <= t && t < (to[i] ?? Infinity)) found.push({ src: src[i], dst: dst[i], what: what[i], value: value[i] });
    }
    return found;
  }

  /** How many flights ended within the run: these stand in the order in which they did. */
  get endedCount() {
    const { fate } = this.flights;
    let count = fate.length;
    while (count > 0 && fate[count - 1] === UNDER_WAY) count -= 1;
    return count;
  }
}

/** The order of two nodes: as on the stage, where r2 stands before r10. */
export function byName(run, a, b) {
  return run.names[a].localeCompare(run.names[b], "en", { numeric: true });
}

/** Which flights of one run another does not have. Looked up one by one: few are ever drawn. */
export class Difference {
  constructor(own, other) {
    this.own = own;
    this.other = other;
    this.known = new Int8Array(other ? own.flights.src.length : 0); // 1: in both, 2: only here
    this.count = other?.endedCount;
  }

  has(row) {
    if (!this.other) return false;
    if (!this.known[row]) this.known[row] = this.find(row) ? 1 : 2;
    return this.known[row] === 2;
  }

  find(row) {
    const { ended } = this.own.flights;
    const theirs = this.other.flights;
    const first = this.own.flights.fate[row] === UNDER_WAY ? this.count : after(theirs.ended, ended[row] - 1e-9, this.count);
    for (let i = first; i < theirs.src.length; i += 1) {
      if (i < this.count && theirs.ended[i] > ended[row]) return false;
      if (this.same(row, i)) return true;
    }
    return false;
  }

  same(row, place) {
    const [a, b] = [this.own.flights, this.other.flights];
    return a.ended[row] === b.ended[place] && a.sent[row] === b.sent[place] && a.src[row] === b.src[place]
      && a.dst[row] === b.dst[place] && a.fate[row] === b.fate[place]
      && this.own.text(a.label[row]) === this.other.text(b.label[place]);
  }
}

/** Spans of one node by what they are, each list by its beginnings; `until` is the latest end so far. */
function sortedSpans(spans) {
  const lists = new Map();
  for (const span of spans) {
    if (!lists.has(span.what)) lists.set(span.what, []);
    lists.get(span.what).push(span);
  }
  for (const [what, list] of lists) {
    list.sort((a, b) => a.from - b.from);
    let until = -Infinity;
    lists.set(what, { list, from: list.map((span) => span.from), until: list.map((span) => (until = Math.max(until, span.to))) });
  }
  return lists;
}

/** The span in force at t that began first. */
function spanAt(spans, t) {
  let found;
  if (!spans) return found;
  for (let i = after(spans.from, t) - 1; i >= 0 && spans.until[i] > t; i -= 1) {
    if (t < spans.list[i].to) found = spans.list[i];
  }
  return found;
}
