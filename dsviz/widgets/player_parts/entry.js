// The player: draws one or two runs of a scenario and sends what its viewer clicks to Python.
//
// `mount(el, payload, hooks)` works in any page: payload = {runs: [columns], view}, hooks.send
// takes a message for Python and what to call when it is dealt with (without it faults are inert).
// The default export is the anywidget.
// Columns are made by dsviz/draw/columns.py and packed by packing.py, colours by theme.py.

import { initialize, sendTo, watchConnection } from "../connection.js";
import { Run } from "./run.js";
import { PlayerView } from "./view.js";

/** Show a player in `el`. Returns {update(payload), destroy(), player}. */
export function mount(el, payload, hooks) {
  const player = new PlayerView(el, hooks);
  player.update(payload);
  if (!hooks?.send) followAddress(player);
  return {
    player,
    update: (next) => player.update(next),
    destroy: () => player.destroy(),
  };
}

/** In a saved page: go where the address says. */
function followAddress(player) {
  const code = decodeURIComponent(window.location.hash.slice(1));
  if (!code.startsWith("dsviz1.")) return;
  const [link, at] = code.split("@");
  const run = (player.view.links ?? []).indexOf(link);
  if (run >= 0) player.choose(run);
  else {
    player.view.problem = "This link is for a different run than the one saved in this page. Open it in a notebook with Player(scenario, link=…).";
    player.showProblem();
  }
  if (at !== undefined && Number.isFinite(Number(at))) player.goTo(Number(at));
}

const ARRAYS = { b: Int8Array, B: Uint8Array, h: Int16Array, i: Int32Array, d: Float64Array };

/** Columns from the bytes that dsviz/draw/packing.py made. */
function unpacked(view) {
  const bytes = view.buffer.slice(view.byteOffset, view.byteOffset + view.byteLength); // aligned
  const start = 4 + new DataView(bytes).getUint32(0, true);
  const columns = JSON.parse(new TextDecoder().decode(new Uint8Array(bytes, 4, start - 4)));
  for (const table of Object.values(columns)) {
    if (table === null || typeof table !== "object" || Array.isArray(table)) continue;
    for (const [name, column] of Object.entries(table)) {
      if (column?.[0] !== "$") continue;
      const [, code, first, count] = column;
      table[name] = new ARRAYS[code](bytes, start + first, count);
    }
  }
  return columns;
}

/** The payload in an anywidget model. Runs that did not change are not unpacked again. */
function reader(model) {
  const known = new Map();
  const parse = (name) => {
    const bytes = model.get(name);
    if (!bytes?.byteLength) return null;
    if (known.get(name)?.bytes !== bytes) {
      known.set(name, { bytes, run: new Run(unpacked(bytes)) });
    }
    return known.get(name).run;
  };
  return () => ({ runs: [parse("_scripted"), parse("_edited")].filter(Boolean), view: model.get("_view") });
}

function render({ model, el }) {
  const read = reader(model);
  const { addressOf } = model; // only in the web edition
  const mounted = mount(el, read(), { send: (message, done) => sendTo(model, message, done), addressOf });
  const changed = () => mounted.update(read());
  const tasked = () => mounted.player.tasks.fill(model.get("_tasks"));
  tasked();
  model.on("change:_view", changed);
  model.on("change:_tasks", tasked);
  const unwatch = watchConnection(model, el, () => mounted.player.asking.answered());
  return () => {
    unwatch();
    model.off("change:_view", changed);
    model.off("change:_tasks", tasked);
    mounted.destroy();
  };
}

export default { initialize, render };
