// The row of controls that is always there: play, the time axis, faults, and Inspect.

import { h, write } from "./helpers.js";
import { icon, iconButton } from "./icons.js";

export class Bar {
  constructor(player, parent) {
    this.player = player;
    this.playButton = h("button", { type: "button", class: "ds-btn ds-round ds-primary", title: "Play or pause (k)", onclick: () => player.toggle() });
    this.now = h("span", { class: "ds-now" });
    this.zoomButton = h("button", { type: "button", class: "ds-btn", onclick: () => player.setZoomed(!player.zoomed) });
    this.undoButton = iconButton("undo", "Undo the last change", () => player.send({ do: "undo" }));
    this.faultButton = h("button", { type: "button", class: "ds-btn", onclick: () => player.openMenu("forFault", this.faultButton) }, "Add a fault");
    this.inspectButton = h("button", { type: "button", class: "ds-btn ds-inspect", onclick: () => player.toggleInspect() }, "Inspect", icon("chevron"));
    this.buttons = h("span", { class: "ds-actions" }, this.now, this.zoomButton, this.undoButton, this.faultButton, this.inspectButton);
    this.box = h("div", { class: "ds-bar", role: "group", "aria-label": "Controls" }, this.playButton, this.buttons);
    parent.append(this.box);
  }

  fill() {
    const { view, live, zoomed, inspecting } = this.player;
    this.faultButton.hidden = !live;
    this.undoButton.hidden = !live || !(view.undo || view.redo || inspecting);
    this.undoButton.disabled = !view.undo;
    this.zoomButton.hidden = !view.zoom;
    write(this.zoomButton, zoomed ? "Whole run" : "Zoom in");
    this.inspectButton.setAttribute("aria-expanded", String(inspecting));
  }

  showPlay(playing) {
    const name = playing ? "pause" : "play";
    if (this.playButton.getAttribute("aria-label") === name) return;
    this.playButton.setAttribute("aria-label", name);
    this.playButton.replaceChildren(icon(name));
  }
}
