// ---- Legend and filter of messages ---------------------------------------------------------------

import { fillWith, h } from "./helpers.js";
import { icon, nodeIcon } from "./icons.js";

export const HEARTBEATS = ["heartbeat", "heartbeat reply", "beat", "heard", "alive"];

export class Legend {
  constructor(player, parent) {
    this.player = player;
    this.box = h("div", { class: "ds-signs", hidden: true });
    this.opener = h("button", { type: "button", class: "ds-btn", "aria-expanded": "false", onclick: () => this.toggle() }, "legend");
    this.beats = h("button", { type: "button", class: "ds-btn", onclick: () => this.toggleHeartbeats() }, "show heartbeats");
    this.met = new Set(); // kinds of heartbeats, each of which is hidden when it first occurs
    parent.append(h("div", { class: "ds-legend" }, this.opener, this.beats, this.box));
  }

  toggle() {
    this.box.hidden = !this.box.hidden;
    this.opener.setAttribute("aria-expanded", String(!this.box.hidden));
  }

  get showsHeartbeats() {
    return [...this.met].every((name) => !this.player.hidden.has(name));
  }

  toggleHeartbeats() {
    const action = this.showsHeartbeats ? "add" : "delete";
    for (const name of this.met) this.player.hidden[action](name);
    this.fill();
    this.player.invalidate();
  }

  /** The legend names only what occurs; message kinds are also the filter. */
  fill() {
    const { run, view, hidden } = this.player;
    const wanted = this.met.size ? this.showsHeartbeats : view.heartbeats;
    for (const { name } of run.kinds.filter((kind) => HEARTBEATS.includes(kind.name) && !this.met.has(kind.name))) {
      this.met.add(name);
      if (!wanted) hidden.add(name);
    }
    this.beats.hidden = !this.met.size;
    this.beats.setAttribute("aria-pressed", String(this.showsHeartbeats));
    fillWith(this.box, this.parts().map(([what, make]) => [JSON.stringify(what), make]));
  }

  /** What the legend holds: [what tells it from another, what makes its element]. */
  parts() {
    const { run, other, hidden } = this.player;
    const parts = [];
    const add = (sampled, text, make) => parts.push([[sampled, text], () => h("span", {}, make(), text)]);
    const sample = (name, colour, text) => add(name, text, () => tinted(icon(name), colour));
    const has = (what) => run.spans.what.includes(what);
    const roles = new Map(run.nodes.map((node, i) => [run.status(i, 0).label || node.role, node.shape]));
    for (const [role, shape] of roles) add(shape, role, () => shapeSample(shape));
    if (run.statuses.some(({ frames }) => frames.some((frame) => frame?.countdown))) sample("clock", "soft", "ring: a timer or lease running down");
    if (has("down")) sample("cross", "vermilion", "down");
    if (run.errors.length) sample("error", "vermilion", "raised an exception");
    if (has("paused")) sample("pause", "amber", "paused");
    const affected = new Set(run.spansBy.flat().filter((s) => s.what === "affected").map((s) => s.text));
    for (const text of affected) sample(this.player.iconOf(text), "amber", text === "slow node" ? "slow" : text);
    if (run.waiting?.n.some((n) => n > 0)) sample("queue", "amber", "queued messages");
    if (run.unsynced.n.some((n) => n > 0)) sample("disk", "amber", "unsynced writes");
    if (has("syncing")) add("band", "syncing its disk", () => bandSample("amber"));
    if (run.skew.ms.some((offset) => offset)) sample("clock", "purple", "clock skew");
    if (run.walls.length) sample("wall", "vermilion", "partition");
    if (run.links.what.includes("cut")) sample("cut", "vermilion", "one-way cut");
    if (run.shown.t.some((t) => t > 0)) add("changed", "just changed", () => shapeSample("server", true));
    if (other) {
      add("dot", "only in this run", () => dotSample("teal"));
      add("line", "only in the other run", () => tinted(lineSample([1.5, 3]), "down"));
    }
    parts.push([[run.kinds, [...hidden]], () => this.kinds(run.kinds)]);
    return parts;
  }

  kinds(kinds) {
    const box = h("span", { class: "ds-kinds", role: "group", "aria-label": "Messages to show" });
    box.append(...kinds.map((kind) => this.kindButton(kind)));
    return box;
  }

  kindButton(kind) {
    const button = h("button", {
      type: "button", class: "ds-kind", "aria-pressed": String(!this.player.hidden.has(kind.name)),
      style: `color: var(--ds-${kind.colour})`, title: `Show or hide ${kind.name} messages`,
    }, kindSample(kind), kind.name);
    button.addEventListener("click", () => {
      const hide = !this.player.hidden.has(kind.name);
      if (hide) this.player.hidden.add(kind.name);
      else this.player.hidden.delete(kind.name);
      button.setAttribute("aria-pressed", String(!hide));
      this.beats.setAttribute("aria-pressed", String(this.showsHeartbeats));
      this.player.invalidate();
    });
    return button;
  }
}

function tinted(element, colour) {
  element.style.color = `var(--ds-${colour})`;
  return element;
}

/** A node's shape for the legend. */
function shapeSample(shape, changed = false) {
  const svg = tinted(icon("plus"), "ink");
  const { outline, detail, blank } = nodeIcon(shape);
  svg.setAttribute("viewBox", "-125 -125 250 250");
  svg.firstChild.setAttribute("d", `${outline} ${detail} ${blank}`);
  svg.style.strokeWidth = changed ? "36" : "18";
  return svg;
}

function dotSample(colour) {
  const svg = tinted(icon("plus"), colour);
  svg.firstChild.setAttribute("d", "M12 7a5 5 0 1 0 .01 0z");
  svg.style.fill = "currentColor";
  return svg;
}

/** A stretch of a node's time in the diagram. */
function bandSample(colour) {
  const svg = tinted(icon("plus"), colour);
  svg.firstChild.setAttribute("d", "M7 2h10v20H7z");
  Object.assign(svg.style, { fill: "currentColor", stroke: "none", opacity: 0.4 });
  return svg;
}

/** A message kind's line, and on it what stands for a message among many. */
function kindSample({ dash, reply }) {
  const svg = lineSample(dash);
  const mark = svg.firstChild.cloneNode();
  mark.removeAttribute("stroke-dasharray");
  mark.setAttribute("d", reply ? "M15 6l6 6-6 6-6-6z" : "M15 7a5 5 0 1 0 .01 0z");
  mark.style.fill = reply ? "var(--ds-background)" : "currentColor";
  svg.append(mark);
  return svg;
}

/** A piece of line in a dash. */
function lineSample(dash) {
  const svg = icon("minus");
  svg.setAttribute("viewBox", "0 0 30 24");
  svg.style.width = "22px";
  svg.firstChild.setAttribute("d", "M2 12h26");
  if (dash.length) svg.firstChild.setAttribute("stroke-dasharray", dash[0] < 3 ? "2 4" : "7 4");
  svg.firstChild.setAttribute("stroke-linecap", "butt");
  return svg;
}
