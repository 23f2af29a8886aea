// ---- The cluster at one moment ----------------------------------------------------------------

import { placeCallouts } from "./callouts.js";
import { Surface, ruler, textWidth } from "./canvas.js";
import { calloutsAt, sinceOf, violationsAt } from "./failure.js";
import { FONT, clamp, h, listed, ms } from "./helpers.js";
import { nodeIcon } from "./icons.js";
import { placeLabels } from "./labels.js";
import { LinkPainter, isWidespread, linkWords } from "./links.js";
import { MessagePainter } from "./messages.js";
import { NodePainter } from "./nodes.js";
import { sidesOf } from "./partition.js";
import { StagePointer } from "./pointer.js";
import { Routes } from "./routes.js";
import { drawTimers } from "./timers.js";
import { Tip } from "./tip.js";
import { pixelRatio } from "./zoom.js";

/**
 * Places the nodes and puts the picture together of what painters draw: links and faults below,
 * messages on them, nodes on top. Only messages move in each frame: what lies under them is kept
 * in a layer, and nodes have a canvas of their own, which the browser lays over them unasked.
 */
export class Stage {
  constructor(player, parent) {
    this.player = player;
    this.box = h("div", { class: "ds-stage", role: "group", "aria-label": "Cluster" });
    this.surface = new Surface(this.box, "The cluster at this moment; described in the caption");
    this.nodes = new NodePainter(this);
    this.buttons = h("div");
    this.box.append(this.buttons);
    this.tip = new Tip(this.box);
    parent.append(this.box);
    this.links = new LinkPainter(this);
    this.messages = new MessagePainter(this);
    this.pointer = new StagePointer(this);
    this.callouts = [];
    this.version = 0; // grows with all that makes layers be painted anew
  }

  /** The runs have changed: nodes and edges are those of all runs, so that nothing moves. */
  setRuns(runs) {
    const run = runs[0];
    this.names = run.names;
    const pairs = new Map();
    for (const each of runs) for (const [a, b] of each.edges) pairs.set(`${a} ${b}`, [a, b]);
    this.edges = [...pairs.values()];
    this.nodeButtons = this.buttonsFor(run);
    this.box.classList.toggle("ds-still", !this.player.live);
    this.place();
  }

  buttonsFor(run) {
    const kept = new Map([...this.buttons.children].map((button) => [button.dataset.node, button]));
    const buttons = run.nodes.map((node, index) => {
      const button = kept.get(node.name) ?? h("button", { type: "button", class: "ds-node", "data-node": node.name });
      button.onclick = () => this.player.openNodeMenu(index, button);
      button.classList.toggle("ds-inert", !this.player.live);
      return button;
    });
    if (buttons.some((button, i) => this.buttons.children[i] !== button)) this.buttons.replaceChildren(...buttons);
    return buttons;
  }

  /** Compute where everything goes for the present size, unless it stands there already. */
  place() {
    const { run, sizes } = this.player;
    const key = JSON.stringify([run.nodes, this.edges, sizes.stage]);
    if (key === this.placed) return;
    this.placed = key;
    Object.assign(this, sizes.stage);
    const [flat, upright] = [false, true].map((turned) => spread(run.nodes, sizes.stage, turned));
    this.spots = closest(upright) > 1.3 * closest(flat) && closest(flat) < 130 ? upright : flat;
    this.radius = clamp(closest(this.spots) * 0.31, 13, 25);
    this.nodeBoxes = this.spots.map(({ x, y }) => ({ x, y: y - 3, half: { x: this.radius + 7, y: this.radius + 9 } })); // with crown and badges
    this.fitNames(run.nodes);
    this.routes = new Routes(this);
    this.labelBoxes = placeLabels(this);
    this.version += 1;
    this.nodeButtons.forEach((button, i) => {
      const r = this.radius + 3;
      Object.assign(button.style, {
        left: `${this.spots[i].x - r}px`, top: `${this.spots[i].y - r}px`,
        width: `${2 * r}px`, height: `${2 * r}px`,
      });
    });
  }

  /** One size for all names: the largest at which those that can stand inside their icons do. */
  fitNames(nodes) {
    const fits = ({ name, title, shape }, size) => {
      ruler.font = `700 ${size}px ${FONT}`;
      return !title && textWidth(ruler, name) <= (nodeIcon(shape).width * this.radius) / 100;
    };
    const alike = (a, b) => a === b || (a.role === b.role && a.role !== "client");
    // Peers look alike, so either all of them have their names inside or none has.
    this.nameInside = nodes.map((node) => nodes.every((peer) => !alike(node, peer) || fits(peer, 10)));
    const able = nodes.filter((_, i) => this.nameInside[i]);
    this.nameSize = [14, 13, 12, 11].find((size) => size < 0.7 * this.radius && able.every((node) => fits(node, size))) ?? 10;
  }

  /** The boxes that the label of a message or of a link must not cover. */
  get taken() {
    const clocks = this.spots.filter((_, i) => this.states?.[i]?.skew)
      .map(({ x, y }) => ({ x: x - 24, y: y - 0.86 * this.radius, half: { x: 42, y: 9 } })); // the tag that nodes.js draws
    return [...this.nodeBoxes, ...clocks, ...this.labelBoxes.filter(Boolean), ...this.callouts];
  }

  get isLarge() {
    return this.names.length > 7;
  }

  /** Whether the current stop points at other nodes than this one. A node that is to blame is never dimmed. */
  dims(index) {
    const named = this.highlight?.nodes ?? [];
    return named.length > 0 && !named.includes(this.names[index]) && !this.callouts.some(({ node, tone }) => node === index && tone === "bad");
  }

  draw(t) {
    const fresh = this.looksNew(t);
    if (fresh) this.states = this.player.run.nodes.map((_, i) => this.player.run.node(i, t));
    this.highlight = this.player.guide.highlight;
    const said = this.calloutKey;
    if (fresh || !this.player.hurried) this.refreshCallouts(t);
    if (fresh || said !== this.calloutKey) {
      this.links.refresh(t);
      this.nodes.refresh();
    }
    const ctx = this.surface.begin(this.width, this.height);
    this.messages.draw(ctx, t, this.links.layer);
    drawTimers(ctx, this, t);
  }

  /** Find what is wrong at t, and where to say it. */
  refreshCallouts(t) {
    const { player } = this;
    const { flights } = player.run;
    const current = violationsAt(player, t).filter((verdict) => !player.guide.hasMovedOn(sinceOf(verdict)));
    this.wrongAnswers = current.flatMap((verdict) => verdict.marks?.flights ?? []).map((row) => [flights.src[row], flights.dst[row]]);
    const partitions = player.run.wallsAt(t).map((wall) => {
      const [smaller] = sidesOf(wall, this.names.length);
      const who = smaller.length > 3 ? `${smaller.length} nodes` : listed(smaller.map((i) => player.run.titles[i]));
      return { node: -1, near: smaller[0], text: `partition: ${who} cut off`, brief: "partition", tone: "fault" };
    });
    const weather = player.run.linkFaults(t).filter(isWidespread).map((fault) => {
      const where = fault.src >= 0 ? "outgoing" : fault.dst >= 0 ? "incoming" : "every link";
      return { node: Math.max(fault.src, fault.dst), text: `${where}: ${linkWords(fault)}`, tone: "fault", icon: "error" };
    });
    const wanted = [...calloutsAt(player, t), ...partitions, ...weather];
    const key = `${this.version} ${JSON.stringify(wanted)} ${this.wrongAnswers}`;
    if (key !== this.calloutKey) this.callouts = placeCallouts(this, wanted);
    this.calloutKey = key;
  }

  /** Whether anything but messages may look different from the picture before. */
  looksNew(t) {
    const { run, colours, marked, playing } = this.player;
    if (this.c !== colours) this.version += 1;
    this.c = colours;
    const changes = playing ? run.changesUntil(t) : NaN; // which differs from itself
    const seen = [changes, this.version, this.pointer.hover, this.pointer.lasso?.length, marked, pixelRatio()];
    const same = this.seen?.every((part, i) => part === seen[i]);
    this.seen = seen;
    return !same;
  }

  /** What a screen reader says of a node. */
  describe() {
    const { run, live } = this.player;
    const states = this.states ?? [];
    this.nodeButtons.forEach((button, i) => {
      const s = states[i];
      if (!s) return;
      const words = [run.titles[i], s.label || run.nodes[i].role];
      if (!s.down && s.standing && !s.lines.join().includes(s.standing)) words.push(s.standing);
      if (s.down) words.push(`down since ${ms(s.down.from)}`);
      if (s.paused) words.push(`paused since ${ms(s.paused.from)}`);
      if (s.skew) words.push(`clock skewed by ${ms(s.skew)}`);
      if (s.unsynced) words.push(`${s.unsynced} unsynced writes`);
      if (!s.down && s.lines.length) words.push(s.lines.join(", "));
      words.push(...this.callouts.filter(({ node }) => node === i).map(({ text }) => text));
      button.title = words.join(", ");
      const label = words.join(", ") + (live ? "; press Enter for its menu" : "");
      if (button.getAttribute("aria-label") !== label) button.setAttribute("aria-label", label);
    });
  }
}

/** The places of nodes in px. A narrow stage has more room for a long pipeline if it is `turned` upright. */
function spread(nodes, { width, height }, turned) {
  const pad = { x: clamp(width * 0.13, 40, 130), top: 40, bottom: height > 320 ? 66 : 58 };
  return nodes.map((node) => ({
    x: pad.x + (turned ? node.y : node.x) * (width - 2 * pad.x),
    y: pad.top + (turned ? node.x : node.y) * (height - pad.top - pad.bottom),
  }));
}

/** The distance between the two closest nodes. */
function closest(spots) {
  return Math.min(1000, ...spots.flatMap((a, i) => spots.slice(0, i).map((b) => Math.hypot(a.x - b.x, a.y - b.y))));
}
