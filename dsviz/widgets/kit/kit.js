// Shared by the widgets of the kit: elements, the theme, announcements, clicks as messages.
// A widget's own file defines view(kit), which fills kit.root from kit.state and is called again
// whenever Python has changed the state; or kit.update() instead, where view(kit) has set it.

const MIN_KIT_WIDTH = 180; // px: half a phone, so that its text can double

function h(tag, options = {}, ...children) {
  const node = document.createElement(tag);
  for (const [name, value] of Object.entries(options)) {
    if (name.startsWith("on")) node.addEventListener(name.slice(2), value);
    else if (name === "text") node.textContent = value;
    else if (name in node && name !== "list") node[name] = value;
    else node.setAttribute(name, value);
  }
  node.append(...children.filter((child) => child !== null && child !== undefined && child !== false));
  return node;
}

function s(tag, attributes = {}, ...children) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

function button(label, onclick, options = {}) {
  const { primary, ...rest } = options;
  const node = h("button", { type: "button", text: label, onclick, ...rest });
  node.classList.add("dk-btn");
  if (primary) node.classList.add("dk-primary");
  return node;
}

// A button that erases work asks first. It does not use a dialog, which some frontends block.
function erasingButton(kit, label, question, erase, key) {
  const show = (isAsking) => () => {
    kit.local.asking = isAsking && key;
    kit.draw();
  };
  if (kit.local.asking !== key) return button(label, show(true), { "data-key": key });
  const confirm = () => {
    show(false)();
    erase();
  };
  // The second half of a double click is no answer.
  const [cancel, yes] = [button("Cancel", show(false), { "data-key": key }), button(`Yes, ${label.toLowerCase()}`, ({ detail: clicks }) => clicks > 1 || confirm())];
  kit.announce(question);
  return h("span", { className: "dk-row" }, h("span", { text: question }), yes, cancel);
}

function themed(root, tokens) {
  const set = () => {
    const { jpThemeLight } = document.body.dataset;
    const dark = jpThemeLight ? jpThemeLight === "false" : matchMedia("(prefers-color-scheme: dark)").matches;
    const mode = dark ? "dark" : "light";
    root.dataset.theme = mode;
    for (const [name, colour] of Object.entries(tokens[mode])) {
      root.style.setProperty(`--ds-${name.replaceAll("_", "-")}`, colour);
    }
  };
  set();
  const watch = new MutationObserver(set);
  watch.observe(document.body, { attributes: true, attributeFilter: ["data-jp-theme-light"] });
  return () => watch.disconnect();
}

// Which control has the focus, in words that hold after the widget was drawn again.
function focused(root) {
  const at = document.activeElement;
  return at && root.contains(at) && at.dataset ? at.dataset.key : undefined;
}

// What a form says once it is saved. Beside a refusal, that would read as if this answer was saved.
const savedNote = ({ state }) => (state.problem ? "" : state.said);

// Make a widget a question whose result follows it. `entered()` returns the answer so far.
// Returns the function that saves it. The extension sends Shift+Enter as an event, and is told after.
function askBeforeResult(kit, entered) {
  const { root } = kit;
  const save = async (detail = { showsResult: false }) => {
    await kit.send("commit", { value: entered() ?? null });
    if (kit.state.problem) root.querySelector(".dk-problem")?.scrollIntoView({ block: "nearest" });
    else root.dispatchEvent(new CustomEvent("dsviz:answered", { bubbles: true, detail }));
  };
  kit.onSubmit = (event) => {
    if (![entered()].flat().some((part) => part || part === 0)) return;
    event.preventDefault();
    save({ ...event.detail, showsResult: true });
  };
  return () => save();
}

// An input method confirms a word with Enter. Safari has ended the composition by then, but says 229.
function keepFromControls(event) {
  if (event.isComposing || event.keyCode === 229) event.stopPropagation();
}

export default {
  initialize,
  render({ model, el }) {
    const root = h("section", { className: "ds-kit", tabIndex: -1 });
    // This keeps Jupyter's shortcuts away. It has to be on the focused element, not on a parent.
    root.addEventListener("focusin", ({ target }) => (target.dataset.lmSuppressShortcuts = "true"));
    root.addEventListener("keydown", keepFromControls, true);
    const live = h("div", { className: "dk-live", role: "status", "aria-live": "polite" });
    el.append(root, live);
    const trouble = h("p", { className: "dk-problem", role: "alert" });
    const problem = h("p", { className: "dk-problem", role: "alert" });
    const asking = new Asking(root, (message, done) => sendTo(model, message, done), (text) => {
      trouble.textContent = text;
      if (!text) return trouble.remove();
      // The end of a long quiz is out of sight.
      (root.querySelector("fieldset:focus-within") ?? root).append(trouble);
    });
    const kit = {
      root,
      get state() {
        return model.get("_view");
      },
      get isLive() {
        return isLive(model);
      },
      send: (verb, more = {}) => asking.ask({ do: verb, ...more }),
      announce: (text) => {
        if (text && live.textContent !== text) live.textContent = text;
      },
      local: {}, // what only this page knows: half an answer, the card that is open
      draw: () => {
        const key = focused(root);
        const hadFocus = root.contains(document.activeElement);
        problem.remove();
        if (kit.update) kit.update();
        else {
          root.replaceChildren();
          view(kit);
        }
        problem.textContent = kit.state.problem ?? "";
        if (kit.state.problem) root.insertBefore(problem, kit.belowProblem ?? null);
        if (key) root.querySelector(`[data-key="${CSS.escape(key)}"]`)?.focus({ preventScroll: true });
        if (hadFocus && !root.contains(document.activeElement)) root.focus({ preventScroll: true });
      },
    };
    root.addEventListener("dsviz:submit", (event) => kit.onSubmit?.(event));
    root.addEventListener("dsviz:unfold", () => {
      kit.local.asked = true;
      kit.draw();
    });
    const untheme = themed(root, model.get("_view").tokens);
    const stopZooming = followTextSize(root, MIN_KIT_WIDTH);
    const changed = () => {
      asking.answered();
      kit.draw();
    };
    model.on("change:_view", changed);
    const unwatch = watchConnection(model, el, changed);
    kit.draw();
    return () => {
      unwatch();
      model.off("change:_view", changed);
      untheme();
      stopZooming();
    };
  },
};
