// A line of the run book: three short texts, or the same beside what happened.

function view(kit) {
  const { incident, happened, earlier } = kit.state;
  const said = savedNote(kit);
  const after = happened.length > 0;
  kit.root.setAttribute("aria-label", "Run book");
  kit.root.classList.add("dk-prediction");
  // The web edition folds the whole cell, so its reader has already asked to see the result.
  const folded = after && !kit.state.written.some(Boolean) && !kit.local.asked && !kit.root.closest("[data-folds-outputs]");
  kit.root.toggleAttribute("data-folded", folded);
  if (folded) {
    const show = button("Show what happened", () => {
      kit.local.asked = true;
      kit.draw();
    });
    kit.root.append(h("p", { className: "dk-soft", text: "Save your answers above to compare them with what happened." }), h("div", { className: "dk-row" }, show));
    return;
  }
  const save = !after && askBeforeResult(kit, () => kit.state.written.map((text, i) => kit.local[i] ?? (text || null)));
  kit.root.append(
    h("p", { className: "dk-ask" }, h("span", { className: "dk-tag", text: "Run book" }), incident),
    after ? compared(kit) : written(kit, save),
  );
  if (earlier) kit.root.append(h("p", { text: earlier }));
  if (after) return;
  kit.root.append(
    h(
      "div",
      { className: "dk-row" },
      button("Save my answers", save, { primary: true, "data-key": "keep" }),
      h("span", { className: "dk-said", text: said }),
    ),
  );
  kit.announce(said);
}

function written(kit, save) {
  const { asks, written } = kit.state;
  return h(
    "div",
    { className: "dk-lines" },
    ...asks.map((ask, i) => {
      const field = h("input", {
        type: "text",
        maxLength: 500,
        value: kit.local[i] ?? written[i],
        "data-key": `line-${i}`,
      });
      field.addEventListener("input", () => (kit.local[i] = field.value));
      field.addEventListener("keydown", (event) => {
        if (event.key === "Enter") save();
      });
      return h("label", {}, h("span", { text: ask }), field);
    }),
  );
}

function compared(kit) {
  const { asks, written, happened } = kit.state;
  const row = (cells, tag) => h("tr", {}, ...cells.map((text) => h(tag, { text })));
  return h(
    "table",
    { className: "dk-compared" },
    h("thead", {}, row(["", "You wrote", "What happened"], "th")),
    h("tbody", {}, ...asks.map((ask, i) => row([ask, written[i] || "nothing yet", happened[i]], "td"))),
  );
}
