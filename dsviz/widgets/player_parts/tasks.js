// ---- Tasks: what to do here, beside what it is done with ------------------------------------------

import { h } from "./helpers.js";

/** One task at a time, with a button for each: a list above the player is out of sight when it counts. */
export class Tasks {
  constructor(player, parent) {
    this.items = [];
    this.chosen = 0;
    this.box = h("div", { class: "ds-tasks", role: "group", "aria-label": "Tasks", hidden: true });
    parent.append(this.box);
  }

  /** Take over the tasks. One that has just been done is said to be done, and the next open one shown. */
  fill({ items = [] } = {}) {
    const before = this.items;
    const news = before.length === items.length ? items.findIndex((item, i) => item.done && !before[i].done) : -1;
    const open = items.findIndex((item) => !item.done);
    if (news >= 0) this.done = news;
    if (news >= 0 || !before.length) this.chosen = Math.max(open, 0);
    this.items = items;
    this.show();
  }

  show() {
    const { items, chosen } = this;
    this.box.hidden = !items.length;
    if (!items.length) return;
    const { text, hint } = items[chosen];
    const all = items.every((item) => item.done);
    const news = this.done === undefined ? null : h("b", { class: "ds-news" }, all ? "✓ All done." : `✓ Done: ${items[this.done].text} Next:`);
    const clue = h("span", { class: "ds-soft" }, this.hinted === chosen ? hint : "");
    const ask = hint && this.hinted !== chosen
      ? h("button", { type: "button", class: "ds-btn", onclick: () => this.turn(chosen, chosen) }, "hint")
      : null;
    this.box.replaceChildren(
      h("span", { class: "ds-numbers" }, ...items.map((item, i) => this.number(item, i))),
      h("span", { class: "ds-task", role: "status" }, news, news ? " " : null, text, " ", clue),
      ask ?? "",
    );
  }

  number({ done, text }, i) {
    const label = `Task ${i + 1}${done ? ", done" : ""}: ${text}`;
    const pressed = String(i === this.chosen);
    return h("button", {
      type: "button", class: "ds-number", "aria-label": label, title: text, "aria-pressed": pressed, "data-done": String(Boolean(done)),
      onclick: () => this.turn(i, this.hinted),
    }, done ? "✓" : i + 1);
  }

  /** Show a task, and the hint of one. The button that was pressed is made anew and keeps the focus. */
  turn(chosen, hinted) {
    Object.assign(this, { chosen, hinted, done: undefined });
    this.show();
    this.box.querySelectorAll(".ds-number")[chosen].focus({ preventScroll: true });
  }
}
