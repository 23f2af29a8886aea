// ---- The player -------------------------------------------------------------------------------

import { Asking } from "../asking.js";
import { Axis } from "./axis.js";
import { Bar } from "./bar.js";
import { Caption } from "./caption.js";
import { Controls } from "./controls.js";
import { sinceOf } from "./failure.js";
import { Foot } from "./foot.js";
import { Guide } from "./guide.js";
import { Head } from "./head.js";
import { clamp, h, ms, roundStep, write } from "./helpers.js";
import { icon, iconButton } from "./icons.js";
import { handleKey } from "./keys.js";
import { HEARTBEATS, Legend } from "./legend.js";
import { markWhy, noMarks, showMarked } from "./marking.js";
import { Menu } from "./menu.js";
import { DataPanel } from "./panel.js";
import { remember, remembered } from "./preferences.js";
import { Result } from "./result.js";
import { setRoom } from "./room.js";
import { Difference, Run, STEP_WHAT } from "./run.js";
import { SpaceTime } from "./spacetime.js";
import { Stage } from "./stage.js";
import { Story } from "./story.js";
import { Surroundings } from "./surroundings.js";
import { Tasks } from "./tasks.js";

const WORDS_MS = 100; // how long words stand while a run plays

export class PlayerView extends Surroundings {
  constructor(el, hooks) {
    super();
    this.hooks = hooks ?? {};
    this.trouble = ""; // with Python
    this.active = 0;
    this.hidden = new Set();
    this.ghosts = true;
    this.marked = noMarks();
    this.look = 0; // grows when colours or runs change, so that what is kept is painted anew
    this.hurried = false; // in most frames of a playing run words and fields are left as they are
    this.root = h("div", { class: "ds-player", role: "region" });
    this.asking = new Asking(this.root, this.hooks.send, (text) => this.setTrouble(text));
    this.build();
    this.menu = new Menu(this);
    this.root.player = this; // for the benchmark
    el.append(this.root);
    this.watch();
  }

  get live() {
    return Boolean(this.hooks.send) && this.view.live;
  }

  /** The number of the future that the viewer looks at: of the two that are compared, either one. */
  get looking() {
    const own = this.active === this.runs.length - 1;
    return (this.view.tabs ?? []).find((tab) => (own ? tab.shown : tab.beside))?.number ?? 0;
  }

  // Building

  build() {
    const calm = h("div", { class: "ds-calm" });
    this.story = new Story(this, calm);
    this.caption = new Caption(this, this.story.text);
    this.tasks = new Tasks(this, calm);
    const body = h("div", { class: "ds-body" });
    calm.append(body);
    this.stage = new Stage(this, body);
    this.panels = h("div", { class: "ds-panels" });
    this.spacetime = new SpaceTime(this, this.panels);
    this.data = new DataPanel(this, this.panels);
    body.append(h("div", { class: "ds-side" }, this.panels, this.buildTools()));
    this.result = new Result(this, calm);
    this.bar = new Bar(this, calm);
    this.axis = new Axis(this, this.bar.buttons);
    this.guide = new Guide(this);
    this.problem = h("div", { class: "ds-problem", role: "alert", hidden: true });
    const inspector = h("div", { class: "ds-inspector ds-expert" });
    this.controls = new Controls(this, inspector);
    this.head = new Head(this, inspector);
    this.legend = new Legend(this, inspector);
    this.foot = new Foot(this, inspector);
    this.linkText = h("div", { class: "ds-link-text", role: "status", hidden: true });
    this.root.append(this.linkText, calm, this.result.details, this.problem, inspector);
    this.setInspecting(false);
    this.root.addEventListener("keydown", (event) => handleKey(this, event));
  }

  setInspecting(inspecting) {
    this.inspecting = inspecting;
    this.root.classList.toggle("ds-inspecting", inspecting);
  }

  /** Open or close Inspect. Later players start the same way, unless they are narrated. */
  toggleInspect() {
    this.setInspecting(!this.inspecting);
    remember("inspect", this.inspecting);
    this.bar.fill();
    this.data.setRun();
    this.sizeKey = null;
    this.resized();
  }

  buildTools() {
    this.spanText = h("span", {});
    this.ghostButton = h("button", {
      type: "button", class: "ds-btn", "aria-pressed": "true",
      title: "Overlay the other run on the diagram", onclick: () => this.toggleGhosts(),
    }, icon("fork"), "other run");
    return h("div", { class: "ds-tools ds-expert", role: "group", "aria-label": "Diagram" },
      this.data.tabs, this.ghostButton, this.spanText,
      iconButton("minus", "Zoom out of the diagram", () => this.spacetime.zoom(2)),
      iconButton("plus", "Zoom in on the diagram", () => this.spacetime.zoom(0.5)),
    );
  }

  /** The icon of a fault that a node suffers, by what the fault is called. */
  iconOf(label) {
    return this.view.icons[this.run.faults.find((fault) => fault.label === label)?.what] ?? "error";
  }

  // Data

  /** Take new runs and state with the next frame. Picture and verdicts come as two messages, often
      within one frame: then they are shown together, and drawn once. */
  update(payload) {
    if (this.view === undefined) {
      this.take(payload);
      this.drawNow();
    } else {
      this.asking.answered();
      this.next = payload;
      this.requestFrame();
    }
  }

  /** Take over runs and state; everything that depends on them is built anew. */
  take({ runs, view }) {
    const first = this.view === undefined;
    const changed = first || view.revision !== this.view.revision;
    const otherScene = !first && view.scene !== this.view.scene;
    this.view = view;
    this.showLinkText();
    this.showProblem();
    const known = this.runs ?? [];
    const same = runs.length === known.length && runs.every((run, i) => run === known[i]);
    if (same && view.problem) {
      this.axis.setRuns(); // a chip may have been dragged
      return;
    }
    this.runs = runs.map((columns) => (columns instanceof Run ? columns : new Run(columns)));
    (view.lamps ?? []).forEach((lamps, i) => { this.runs[i].verdicts = lamps; });
    if (same && !changed) {
      this.judged();
      return;
    }
    this.trim();
    this.guide.isOver ||= changed && !first;
    if (changed) this.active = view.why?.run ?? this.runs.length - 1;
    this.active = Math.min(this.active, this.runs.length - 1);
    if (first || otherScene) {
      this.t = view.at ?? this.opening();
      this.zoomed = Boolean(view.zoom) && view.zoom[0] <= this.t && this.t <= view.zoom[1];
      this.setSpeed(view.speed ?? this.sensibleSpeed());
      for (const name of view.lanes ?? []) this.axis.lanes.chosen.add(name);
    }
    this.setTheme();
    // Inspect would replace the data that a narration talks about. The lanes are under Inspect.
    const narrated = view.stops?.some((stops) => stops.length);
    if (first && !narrated) this.setInspecting(remembered("inspect") || Boolean(view.lanes?.length));
    this.select();
    const steps = changed && !first ? view.why?.steps ?? [] : [];
    if (steps.length) {
      this.goMarked(steps.at(-1).t);
      showMarked(this);
    } else if (changed && !first && view.line?.endsWith("explain()")) this.guide.begin();
    if (changed && this.restartAt !== undefined) this.goTo(this.restartAt);
    this.restartAt = undefined;
  }

  /** The last event before the first violation or fault. Without either, the first request. */
  opening() {
    const run = this.runs[this.active];
    const [from, to] = this.view.zoom ?? [0, Infinity];
    const within = (times) => times.filter((t) => t !== null && from <= t && t <= to);
    const violations = within(run.verdicts.filter(({ status }) => status === "violated").map(sinceOf));
    const key = Math.min(...(violations.length ? violations : within(run.faults.map(({ at }) => at))));
    const events = run.stopsWithout(new Set(HEARTBEATS));
    if (key < Infinity) return Math.max(from, events.findLast((t) => t < key) ?? 0);
    if (from) return from;
    const { t, what } = run.steps;
    const first = (name) => t[what.indexOf(STEP_WHAT.indexOf(name))];
    return first("invoke") ?? first("deliver") ?? 0;
  }

  /** The picture stands already; now the checks have spoken, and it is known what differs. */
  judged() {
    this.foot.fill();
    this.axis.setVerdicts();
    this.data.setRun();
  }

  /** Leave out a long rest in which nothing happens and no check fails; the same for all runs. */
  trim() {
    const violations = this.runs.flatMap((run) => run.verdicts.filter((verdict) => verdict.status === "violated"));
    const stops = (this.view.stops ?? []).flat().map(({ at }) => at); // a story can end in that rest
    const busy = Math.max(...this.runs.map((run) => run.busyUntil), ...stops, ...violations.map((verdict) => sinceOf(verdict) ?? 0));
    for (const run of this.runs) {
      run.whole ??= run.duration;
      const step = roundStep(busy / 20 || 1);
      run.duration = !this.view.zoom && busy > 0 && busy < run.whole / 2 ? Math.ceil((busy * 1.05) / step) * step : run.whole;
    }
  }

  /** Show the run of the active tab. */
  select() {
    this.run = this.runs[this.active];
    this.other = this.runs.length > 1 ? this.runs[1 - this.active] : null;
    this.differing = { own: new Difference(this.run, this.other), other: this.other && new Difference(this.other, this.run) };
    this.look += 1;
    this.marked = noMarks();
    this.t = clamp(this.t, 0, this.run.duration);
    setRoom(this);
    // What changes the page comes before what reads sizes from it, so that it is laid out once.
    this.story.fill();
    this.bar.fill();
    this.head.fill();
    this.legend.fill();
    this.controls.fill();
    this.foot.fill();
    this.guide.setRun();
    this.data.setRun();
    this.spacetime.setRuns(this.runs);
    this.axis.setRuns();
    this.stage.setRuns(this.runs);
    markWhy(this);
  }

  choose(index) {
    this.active = index;
    this.select();
    this.drawNow();
  }

  goMarked(t) {
    const kept = this.marked;
    this.goTo(t);
    this.marked = kept;
    this.invalidate();
  }

  setTrouble(text) {
    if (text === this.trouble) return;
    this.trouble = text;
    this.showProblem();
  }

  /** Show what a link holds that cannot be run. It stays while the reader works on the run below. */
  showLinkText() {
    const text = this.view.linkText ?? "";
    if (text === this.linkText.textContent) return; // or a screen reader would repeat it at each click
    this.linkText.hidden = !text;
    this.linkText.textContent = text;
  }

  showProblem() {
    const { problem } = this.view;
    const notice = this.trouble || this.view.notice;
    this.problem.hidden = !problem && !notice;
    if (this.problem.hidden) return;
    const close = iconButton("cross", "Close this message", () => {
      this.trouble = ""; // so that it is told again if it happens again
      this.problem.hidden = true;
    });
    this.problem.replaceChildren(h("span", {}, problem ? h("b", {}, "That did not work: ") : null, problem || notice), h("span", { class: "ds-space" }), close);
  }

  // Drawing

  invalidate() {
    if (this.visible && this.run) this.requestFrame();
  }

  requestFrame() {
    this.frame ||= requestAnimationFrame((now) => {
      this.frame = 0;
      const { next } = this;
      this.next = null;
      if (next) this.take(next);
      if (next || !this.playing) this.drawNow();
      if (next) this.noteLatency();
      if (!this.playing) return;
      this.advance(now);
      if (this.playing) this.drawMoving(now);
      else this.drawNow();
      this.invalidate();
    });
  }

  /** First what changes the page, then what only paints: a canvas that writes text makes the browser
      lay out what has changed until then. */
  drawNow() {
    this.hurried = false;
    this.showWords();
    if (this.data.shown) this.data.draw(this.t);
    this.axis.draw(this.t);
    this.stage.draw(this.t);
    if (this.showsDiagram) this.spacetime.draw(this.t);
    if (!this.playing) this.stage.describe();
  }

  get showsDiagram() {
    return this.inspecting && !this.data.shown;
  }

  showWords() {
    this.caption.show();
    this.guide.show(this.t);
    this.story.show();
    this.result.show(this.t);
  }

  /** One frame of a playing run: what moves. Words and fields change a few times a second. The
      diagram scrolls slowly, and a browser takes long to move it: every second frame does, and on
      a machine that cannot keep up every fourth. */
  drawMoving(now) {
    const passed = clamp(now - (this.drawnAt ?? now), 0, 100);
    this.drawnAt = now;
    this.lag = 0.9 * (this.lag ?? 16) + 0.1 * passed;
    this.frames = ((this.frames ?? 0) + 1) % (this.lag > 20 ? 4 : 2);
    this.hurried = this.playing && now - (this.told ?? 0) < WORDS_MS;
    if (!this.hurried) this.told = now;
    this.stage.draw(this.t);
    const panel = this.data.shown ? this.data : this.showsDiagram && this.spacetime;
    if (panel && (this.frames === 0 || !this.playing)) panel.draw(this.t);
    this.axis[this.hurried ? "show" : "draw"](this.t);
    if (!this.hurried) this.showWords();
    this.hurried = false;
  }

  // What the viewer does

  operationWords(row) {
    const { ops, titles } = this.run;
    const done = this.run.readNothing(row) ? "returns nothing" : "succeeded";
    const result = { ok: ops.result[row] >= 0 ? `returns ${this.run.text(ops.result[row])}` : done, fail: "failed", info: "outcome unknown", open: "no response" }[ops.status[row]];
    return `${titles[ops.client[row]]}: ${this.run.text(ops.text[row])} · ${result}`;
  }

  askWhy(row) {
    this.menu.close();
    this.send({ do: "why", operation: this.run.ops.id[row], future: this.looking });
  }

  /** Open the menu of this name above its button. */
  openMenu(name, opener) {
    this.pause();
    this.menu[name](opener);
  }

  openNodeMenu(index, opener) {
    this.pause();
    if (!this.live) return;
    this.settle();
    this.menu.forNode(index, opener);
  }

  openLinkMenu(a, b, at) {
    this.settle();
    this.menu.forLink(a, b, at, this.stage.nodeButtons[a]);
  }

  openGroupMenu(chosen, at, opener) {
    this.settle();
    this.menu.forGroup(chosen, at, opener ?? this.controls.partitionButton);
  }

  inject(fault) {
    this.menu.close();
    this.send({ do: "inject", fault });
  }

  send(message) {
    if (!this.live) return;
    clearTimeout(this.result.idle);
    this.pause();
    this.sentAt = this.judgedSince = performance.now();
    const { looking, view: { revision } } = this;
    this.asking.ask({ looking, revision, ...message, view: this.spacetime.stretch() });
  }

  /** Note how long it took from the click until the new picture and the verdicts were painted (for
      the benchmark): a message comes after the frame in whose beginning it was sent. */
  noteLatency() {
    this.root.dataset.pending = String(Boolean(this.view.pending));
    const { sentAt, judgedSince } = this;
    this.sentAt = undefined;
    if (!this.view.pending) this.judgedSince = undefined;
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => {
      const since = (begin) => (performance.now() - begin).toFixed(1);
      if (judgedSince !== undefined && this.judgedSince === undefined) this.root.dataset.judged = since(judgedSince);
      if (sentAt === undefined) return;
      this.root.dataset.latency = since(sentAt);
      this.root.dataset.revision = this.view.revision;
    };
    port2.postMessage(null);
  }

  toggleGhosts() {
    this.ghosts = !this.ghosts;
    this.ghostButton.setAttribute("aria-pressed", String(this.ghosts));
    this.invalidate();
  }

  /** How much time the diagram shows. */
  showSpan(span) {
    write(this.spanText, `${ms(span < 10 ? span : Math.round(span))} in view`);
  }
}
