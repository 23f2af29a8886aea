// ---- Menus: faults for a node, a link, a group ------------------------------------------------

import { h, ms } from "./helpers.js";
import { icon } from "./icons.js";
import { LOGGED } from "./lanes.js";
import { boundsOf } from "./zoom.js";

export class Menu {
  constructor(player) {
    this.player = player;
    this.box = h("div", { class: "ds-menu", role: "dialog", hidden: true });
    this.box.addEventListener("keydown", (event) => this.key(event));
    this.outside = (event) => {
      if (!this.box.hidden && !event.composedPath().includes(this.box)) this.close(false);
    };
    document.addEventListener("pointerdown", this.outside, true);
    player.root.append(this.box);
  }

  destroy() {
    document.removeEventListener("pointerdown", this.outside, true);
  }

  /** Show `content` near a point of the stage, or `above` a button; focus returns to `opener`. */
  open(title, detail, content, at, opener) {
    this.opener = opener ?? document.activeElement;
    this.box.setAttribute("aria-label", `${title}, ${detail}`);
    this.box.replaceChildren(h("h3", {}, title, h("small", {}, detail)), ...content);
    this.box.hidden = false;
    const root = boundsOf(this.player.root);
    const stage = boundsOf(this.player.stage.box);
    const button = at.above && boundsOf(at.above);
    const left = button ? button.left - root.left : stage.left - root.left + at.x;
    const { scrollTop } = this.player.root; // it scrolls when it fills the screen
    const top = scrollTop + (button ? button.top - root.top - this.box.offsetHeight - 8 : stage.top - root.top + at.y);
    this.moveTo(left, top);
    this.box.scrollIntoView({ block: "nearest" }); // it may open below the window's end
    this.box.querySelector("select, input, button").focus({ preventScroll: true });
  }

  close(refocus = true) {
    if (this.box.hidden) return;
    this.box.hidden = true;
    if (refocus && this.opener?.isConnected) this.opener.focus({ preventScroll: true });
  }

  /** No key goes on to the player: the menu is about the moment at which it was opened. */
  key(event) {
    event.stopPropagation();
    if (event.key === "Escape") {
      event.preventDefault();
      this.close();
      return;
    }
    const stops = [...this.box.querySelectorAll("button, input, select")].filter((stop) => stop.offsetParent);
    const here = stops.indexOf(document.activeElement);
    if (event.key === "Tab") {
      event.preventDefault();
      stops[(here + (event.shiftKey ? -1 : 1) + stops.length) % stops.length].focus();
    } else if (["ArrowDown", "ArrowUp"].includes(event.key) && document.activeElement.tagName === "BUTTON") {
      event.preventDefault();
      const buttons = stops.filter((stop) => stop.tagName === "BUTTON");
      const next = buttons.indexOf(document.activeElement) + (event.key === "ArrowDown" ? 1 : -1);
      buttons[(next + buttons.length) % buttons.length].focus();
    }
  }

  /** One row: a button, and the numbers its fault asks for. `target` adds what is hit. */
  item(entry, target) {
    this.player.asking.pointToContinue();
    const inputs = entry.fields.map((field) => [field, this.numberField(field)]);
    const apply = () => {
      const empty = inputs.map(([, label]) => label.querySelector("input")).find((input) => input.validity.valueMissing);
      if (empty) {
        empty.reportValidity();
        return;
      }
      const where = target();
      if (!where) return;
      const fault = { fault: entry.fault, at: this.player.now(), ...where };
      for (const [field, input] of inputs) {
        const value = input.querySelector("input").value;
        if (value !== "") fault[field.name] = Number(value);
      }
      this.player.inject(fault);
    };
    const button = h("button", { type: "button", onclick: apply }, icon(this.player.view.icons[entry.fault]), entry.label);
    const row = h("div", { class: "ds-item" }, button, ...inputs.map(([, label]) => label));
    row.addEventListener("keydown", (event) => {
      if (event.key === "Enter" && !event.isComposing && event.target.tagName === "INPUT") apply();
    });
    return row;
  }

  numberField(field) {
    const input = h("input", {
      type: "number", value: field.default, min: field.low, max: field.high, step: field.step, required: field.required,
    });
    if (!field.required) input.title = "Leave empty to keep the fault until the end of the run";
    return h("label", {}, field.word, input, field.unit);
  }

  /** The rows of the common faults, and those of the others. */
  split(entries, row) {
    return [true, false].map((common) => entries.filter((entry) => Boolean(entry.common) === common).map(row));
  }

  /** Rows that wait behind a button, unless Inspect is open. */
  folded(rows) {
    if (this.player.inspecting || !rows.length) return [h("hr"), ...rows];
    const more = h("div", { class: "ds-item" }, h("button", {
      type: "button",
      onclick: () => {
        more.replaceWith(...rows);
        this.moveTo(this.box.offsetLeft, this.box.offsetTop);
        rows[0].querySelector("button").focus();
      },
    }, icon("chevron"), "More faults"));
    return [h("hr"), more];
  }

  /** Put the menu as near to a place as it can be inside the player, because a notebook clips what sticks out. */
  moveTo(left, top) {
    const { clientWidth, clientHeight, scrollTop } = this.player.root;
    this.box.style.maxHeight = `${clientHeight - 12}px`;
    const within = (wanted, most) => `${Math.max(6, Math.min(wanted, most - 8))}px`;
    Object.assign(this.box.style, { left: within(left, clientWidth - this.box.offsetWidth), top: within(top, scrollTop + clientHeight - this.box.offsetHeight) });
  }

  /** The way to the same menus for those who do not know that nodes can be clicked. */
  forFault(opener) {
    const { player } = this;
    player.asking.pointToContinue();
    const choice = (text, onclick) => h("button", { type: "button", class: "ds-btn", onclick }, text);
    const nodes = this.inOrder().map((node) => choice(player.run.titles[node], () => player.openNodeMenu(node, opener)));
    const partition = h("button", { type: "button", onclick: () => player.openGroupMenu([], { above: opener }, opener) }, icon("wall"), "Partition the network …");
    const hint = h("p", { class: "ds-soft" }, "You can also click a node or a link in the picture.");
    this.open("Add a fault", "pick a node", [h("div", { class: "ds-boxes" }, ...nodes), h("div", { class: "ds-item" }, partition), hint], { above: opener }, opener);
  }

  forNode(index, opener) {
    const { player } = this;
    const { run, view, stage } = player;
    const name = run.names[index];
    const down = Boolean(run.node(index, player.t).down);
    const entries = view.menus.node.filter((entry) => !entry.when || entry.when === (down ? "down" : "up"));
    const target = (entry) => () => (entry.fault === "PowerLoss" ? { targets: [name] } : { node: name });
    const [common, rare] = this.split(entries, (entry) => this.item(entry, target(entry)));
    const alone = view.menus.group.map((entry) => this.item(entry, () => ({ a: [name] })));
    const spot = stage.spots[index];
    const links = this.linkChooser(index, spot);
    const at = { x: spot.x + stage.radius + 10, y: spot.y - stage.radius };
    this.open(run.titles[index], `at ${ms(player.now())}`, [...common, ...alone, ...this.folded([...rare, ...links])], at, opener);
  }

  /** The way to a link's menu by keyboard: choose the other end. */
  linkChooser(index, spot) {
    const { run, stage } = this.player;
    const others = stage.edges.filter((edge) => edge.includes(index)).map(([a, b]) => (a === index ? b : a));
    if (!others.length) return [];
    const select = h("select", { "aria-label": "Other end of the link" });
    select.append(...others.map((other) => h("option", { value: other }, run.titles[other])));
    const opener = this.opener;
    const go = h("button", { type: "button", onclick: () => this.forLink(index, Number(select.value), spot, opener) }, icon("link"), "Link to …");
    return [h("div", { class: "ds-item" }, go, h("label", {}, select))];
  }

  forLink(a, b, at, opener) {
    const { run, view, t } = { run: this.player.run, view: this.player.view, t: this.player.now() };
    const names = [run.names[a], run.names[b]];
    const titles = [run.titles[a], run.titles[b]];
    const way = h("select", { "aria-label": "Direction" },
      h("option", { value: "0" }, `${titles[0]} → ${titles[1]}`),
      h("option", { value: "1" }, `${titles[1]} → ${titles[0]}`),
    );
    const target = () => (way.value === "0" ? { src: names[0], dst: names[1] } : { src: names[1], dst: names[0] });
    const [common, rare] = this.split(view.menus.link, (entry) => this.item(entry, target));
    const both = view.menus.group.map((entry) => this.item({ ...entry, label: "Cut both ways" }, () => ({ a: [names[0]], b: [names[1]] })));
    this.open(`${titles[0]} – ${titles[1]}`, `at ${ms(t)}`, [h("div", { class: "ds-row" }, way), ...common, ...both, ...this.folded(rare)], at, opener);
  }

  /** Choose an operation to be explained: those without an answer first, then what a check names. */
  forWhy(opener) {
    const { player } = this;
    const { ops } = player.run;
    const named = new Set(player.run.verdicts.filter((v) => v.status === "violated").flatMap((v) => v.ops));
    const rank = (row) => (named.has(row) ? 0 : ops.status[row] !== "ok" ? 1 : 2);
    const rows = [...ops.id.keys()].sort((a, b) => rank(a) - rank(b) || a - b).slice(0, 40);
    const items = rows.map((row) => {
      const ask = h("button", { type: "button", onclick: () => player.askWhy(row) }, icon("question"), player.operationWords(row));
      return h("div", { class: "ds-item" }, ask);
    });
    this.open("Why?", "pick an operation", [h("div", { class: "ds-scroll" }, ...items)], { above: opener }, opener);
  }

  /** The nodes in the order in which both views show them. */
  inOrder() {
    return this.player.spacetime.lanes;
  }

  /** Choose the nodes whose values are shown over time. */
  forLanes(opener) {
    const { run, axis } = this.player;
    const boxes = this.inOrder().map((node) => {
      const name = run.names[node];
      const box = h("input", { type: "checkbox", value: name, checked: axis.lanes.chosen.has(name) });
      box.addEventListener("change", () => axis.lanes.toggle(name));
      return h("label", {}, box, run.titles[node]);
    });
    const held = run.shown.node.length || run.steps.what.includes(LOGGED);
    const note = held ? [] : [h("p", { class: "ds-soft" }, "No node in this run shows any state or logs any messages.")];
    this.open("Values over time", "one row per node", [h("div", { class: "ds-boxes", role: "group", "aria-label": "Nodes to show" }, ...boxes), ...note], { above: opener }, opener);
  }

  forGroup(chosen, at, opener) {
    const { run, view } = this.player;
    const nodes = this.inOrder();
    const boxes = nodes.map((node) => h("input", { type: "checkbox", value: run.names[node], checked: chosen.includes(node) }));
    const group = () => boxes.filter((box) => box.checked).map((box) => box.value);
    const items = view.menus.group.map((entry) => this.item(entry, () => (hasTwoSides() ? { a: group() } : null)));
    // The browser shows the message at the first box.
    const hasTwoSides = () => {
      const count = group().length;
      boxes[0].setCustomValidity(count && count < boxes.length ? "" : "Tick at least one node, and leave at least one for the other side.");
      return boxes[0].reportValidity();
    };
    for (const box of boxes) box.addEventListener("change", () => boxes[0].setCustomValidity(""));
    const labels = boxes.map((box, i) => h("label", {}, box, run.titles[nodes[i]]));
    this.open("Partition", `at ${ms(this.player.now())}`, [h("div", { class: "ds-boxes", role: "group", "aria-label": "Nodes to partition from the rest" }, ...labels), ...items], at, opener);
    if (chosen.length) this.box.querySelector(".ds-item button").focus({ preventScroll: true });
  }
}
