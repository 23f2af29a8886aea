// A widget's connection to its kernel. This is the widgets' only use of private interfaces.

const SAVED_VIEW = "This is a saved view. To use it in Jupyter, select its cell, choose Run › Run All Above Selected Cell, and then press Shift+Enter.";

// anywidget hides the real model, but Backbone's `set` returns it. Other hosts have none.
const realModel = (model) => (model.widget_manager ? model.set({}) : undefined);

export const isLive = (model) => realModel(model)?.comm_live !== false;

/**
 * If a widget takes two seconds to load, anywidget 0.9.18 to 0.11 rejects every message to it, for
 * good. In that case, hand the messages to its base class, and ask for the state that was dropped.
 */
export function initialize({ model }) {
  const real = realModel(model);
  const handle = real?.comm && Object.getPrototypeOf(Object.getPrototypeOf(real))?._handle_comm_msg;
  if (!handle) return;
  Promise.resolve(real._handle_comm_msg({ content: { data: {} } })).catch(() => {
    real.comm?.on_msg(handle.bind(real));
    if (real.comm_live) real.comm?.send({ method: "request_state" }, {});
  });
}

/** Show advice at the top of `el` once the kernel is gone. Returns a function that stops that. */
export function watchConnection(model, el, onChange) {
  const note = Object.assign(document.createElement("p"), { className: "ds-offline", textContent: SAVED_VIEW });
  const show = () => (isLive(model) ? note.remove() : el.prepend(note));
  const changed = () => {
    show();
    onChange?.();
  };
  show();
  model.on("comm_live_update", changed);
  return () => model.off("comm_live_update", changed);
}

/** Send a message of an anywidget; `done` is called when the kernel has dealt with it. */
export function sendTo(model, message, done) {
  if (!isLive(model)) throw new Error("The widget has no kernel.");
  const status = ({ content }) => content.execution_state === "idle" && done();
  model.send(message, { iopub: { status } });
}
