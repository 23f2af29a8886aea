// Numbered missions; what the run beside them shows ticks itself off.

function view(kit) {
  const { items, fresh } = kit.state;
  kit.root.setAttribute("aria-label", "Missions");
  kit.root.classList.add("dk-missions");
  const done = items.filter((item) => item.done).length;
  kit.root.append(
    h(
      "div",
      { className: "dk-head" },
      h("span", { className: "dk-tag", text: "Missions" }),
      h("span", { className: "dk-soft dk-tally", text: `${done} of ${items.length} done` }),
    ),
    h("ol", {}, ...items.map((item, number) => mission(kit, item, number))),
  );
  if (fresh !== null) kit.announce(`Mission ${fresh + 1} done: ${items[fresh].explanation || items[fresh].text}`);
}

function mission(kit, item, number) {
  const label = `Mission ${number + 1}, ${item.done ? "done" : "open"}`;
  const mark = item.done ? "✓" : String(number + 1);
  const tick = item.own
    ? h("button", {
        type: "button",
        className: "dk-tick-mark",
        role: "checkbox",
        "aria-checked": String(item.done),
        "aria-label": `${label}: mark it as done`,
        title: "Mark as done",
        text: mark,
        "data-key": `tick-${number}`,
        onclick: () => kit.send("tick", { number, done: !item.done }),
      })
    : h("i", { className: "dk-tick-mark", role: "img", "aria-label": label, text: mark });
  return h(
    "li",
    { "data-done": String(item.done) },
    tick,
    h("span", { className: "dk-grow", text: item.text }),
    help(kit, item, number),
    item.hint && h("p", { className: "dk-hint" }, h("b", { text: "Hint. " }), item.hint),
    kit.local[number] && item.explanation && h("p", { className: "dk-hint", text: item.explanation }),
  );
}

// The buttons share a key, so that the focus moves on from one to the next.
function help(kit, item, number) {
  const offer = (text, onclick, more) => button(text, onclick, { "aria-label": `${text} for mission ${number + 1}`, "data-key": `hint-${number}`, ...more });
  const toggle = () => {
    kit.local[number] = !kit.local[number];
    kit.draw();
  };
  if (kit.state.solving === number) return offer("Back to my run", () => kit.send("_solve", { number: null }));
  if (item.explanation) return offer("Why it works", toggle, { "aria-expanded": String(Boolean(kit.local[number])) });
  if (!item.hinted) return offer("Hint", () => kit.send("hint", { number }));
  return item.solvable && offer("Show a solution", () => kit.send("_solve", { number }));
}
