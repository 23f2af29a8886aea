// A player's link as an address: page.html#cell=…&player=…&settings=…&link=dsviz1.…@ms

import { lesson } from "./python.js";

/** The places of the players in a cell. */
export function playersOf(cell) {
  return [...cell.querySelectorAll(".widget.live")].filter((place) => place.model.get("_scripted"));
}

/** What chooses the scenario of a cell's player: the settings of a playground, or a phase diagram.
    Returns its place, and the message that would choose the same again. */
export function chooserOf(cell) {
  for (const place of cell.querySelectorAll(".widget.live")) {
    const { controls, values, cells, chosen } = place.model.get("_view");
    if (controls) return { place, verb: "set", settings: Object.fromEntries(controls.map(({ name }, i) => [name, values[i]])) };
    if (cells) return { place, verb: "choose", settings: { column: chosen[0], row: chosen[1] } };
  }
  return null;
}

/** Tell whether the reader has run other code in a cell, or in one that it needs. */
export function isChanged(cell) {
  const number = Number(cell.dataset.cell);
  return [number, ...(lesson.needs[number] ?? [])].some((one) => document.querySelector(`[data-cell="${one}"][data-changed]`));
}

/** An address holds no code, so the player of changed code has its bare link, as in a notebook. */
export function addressOf(place, link) {
  const cell = place.closest(".cell");
  if (isChanged(cell)) return link;
  const parts = new URLSearchParams({ cell: cell.id.replace("cell-", "") });
  const [player, chooser] = [playersOf(cell).indexOf(place), chooserOf(cell)];
  if (player) parts.set("player", player);
  if (chooser) parts.set("settings", JSON.stringify(chooser.settings));
  return `${location.href.split("#")[0]}#${parts}&link=${link}`;
}

export const DAMAGED = "This link does not match any player on this page. Check that you copied the whole link.";

/** Return what the page's address names, or null if that is no player. Throws if it is damaged.
    `cell` is null if the page has no such code cell. */
export function addressed() {
  const parts = new URLSearchParams(location.hash.slice(1));
  if (!parts.has("cell")) return null;
  const [section, link] = [document.getElementById(`cell-${parts.get("cell")}`), parts.get("link")];
  const cell = section?.matches(".cell") ? section : null;
  if (!link) throw new Error(DAMAGED);
  try {
    return { cell, link, player: Number(parts.get("player")), settings: JSON.parse(parts.get("settings")), at: Number(link.split("@")[1]) };
  } catch {
    throw new Error(DAMAGED);
  }
}
