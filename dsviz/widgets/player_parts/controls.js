// ---- Under Inspect: steps, the speed, and what opens menus ---------------------------------------

import { copyText, h, ms, write } from "./helpers.js";
import { icon, iconButton } from "./icons.js";

export const SPEEDS = [0.1, 0.25, 0.5, 1, 2, 4, 8, 16];

export class Controls {
  constructor(player, parent) {
    this.player = player;
    this.speedBox = h("select", { "aria-label": "Speed" });
    this.speedBox.append(...SPEEDS.map((speed) => h("option", { value: speed })));
    this.speedBox.addEventListener("change", () => player.setSpeed(Number(this.speedBox.value)));
    this.paceText = h("span", { class: "ds-soft ds-wide ds-pace" });
    this.partitionButton = h("button", { type: "button", class: "ds-btn", onclick: () => player.openGroupMenu([], { above: this.partitionButton }, this.partitionButton) }, icon("wall"), "partition …");
    this.whyButton = h("button", {
      type: "button", class: "ds-btn", title: "Explain the outcome of an operation", onclick: () => player.openMenu("forWhy", this.whyButton),
    }, icon("question"), "why …");
    this.lanesButton = h("button", {
      type: "button", class: "ds-btn", title: "Show node state and log messages over time", onclick: () => player.openMenu("forLanes", this.lanesButton),
    }, icon("lanes"), "values …");
    this.linkButton = h("button", { type: "button", class: "ds-btn", title: "Copy a link to these runs at this point in time", onclick: () => this.copyLink() }, icon("chain"), "copy link");
    this.screenButton = iconButton("grow", "Full screen (f)", () => player.toggleFullScreen());
    this.screenButton.hidden = !document.fullscreenEnabled;
    const button = (name, text, label, key, act) =>
      h("button", { type: "button", class: "ds-btn", "aria-label": label, title: `${label} (${key})`, onclick: act }, icon(name), h("span", { class: "ds-wide ds-roomy" }, text));
    this.box = h("div", { class: "ds-controls", role: "group", "aria-label": "More controls" },
      button("start", "start", "Go to the start", "Home", () => player.goTo(0)),
      button("previous", "event", "Previous event", "←", () => player.stepTo(-1, true)),
      button("next", "event", "Next event", "→", () => player.stepTo(1, true)),
      this.speedBox, this.paceText,
      h("span", { class: "ds-menus" }, this.lanesButton, this.whyButton, this.linkButton, this.partitionButton, this.screenButton),
    );
    parent.append(this.box);
  }

  fill() {
    const { other, live, run, view } = this.player;
    this.player.ghostButton.hidden = !other;
    this.partitionButton.hidden = !live;
    this.whyButton.hidden = !live || !run.ops.id.length;
    this.linkButton.hidden = !view.links?.length;
    this.showPace();
    this.player.showPlay();
  }

  /** What the speed comes to: how much of the run a second shows, and how long all of it takes. */
  showPace() {
    const { run, speed } = this.player;
    if (!run) return;
    const seconds = Math.round(run.duration / run.pace / speed);
    const all = seconds < 100 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
    // A factor would mean something else in every player, because the pace follows the messages.
    SPEEDS.forEach((factor, i) => write(this.speedBox.children[i], `${ms(run.pace * factor)} per second`));
    write(this.paceText, `up to ${all} in total`);
  }

  /** What is copied opens the same futures at the same moment, in a notebook or in a saved page. */
  copyLink() {
    const { player } = this;
    const link = `${player.view.links[player.active]}@${Number(player.t.toFixed(3))}`;
    const page = player.hooks.send ? "" : window.location.href.split("#")[0];
    copyText(page ? `${page}#${link}` : player.hooks.addressOf?.(link) ?? link, player.root);
    player.root.dataset.link = link;
    this.linkButton.replaceChildren(h("span", {}, "✓"), "copied");
    setTimeout(() => this.linkButton.replaceChildren(icon("chain"), "copy link"), 1400);
  }
}
