// Interview cards: answer aloud, unfold, compare; and a whiteboard with four levels.

function view(kit) {
  const { cards, boards } = kit.state;
  kit.root.setAttribute("aria-label", "Interview questions");
  kit.root.classList.add("dk-interview");
  const rated = cards.filter((card) => card.met).length;
  kit.root.append(
    h(
      "div",
      { className: "dk-head" },
      h("span", { className: "dk-tag", text: "Interview" }),
      h("span", { className: "dk-soft dk-tally", text: `Answer aloud first, then compare. ${rated} of ${cards.length} rated.` }),
    ),
    ...cards.map((card) => cardView(kit, card)),
    ...boards.map((board) => boardView(kit, board)),
  );
}

function fold(kit, one, title, inside) {
  const open = kit.local[one.id] ?? false;
  const toggle = () => {
    kit.local[one.id] = !open;
    if (open) kit.draw();
    else kit.send("unfold", { id: one.id });
  };
  const head = h(
    "button",
    { type: "button", className: "dk-fold", "aria-expanded": String(open), "data-key": one.id, onclick: toggle },
    h("i", { text: open ? "▾" : "▸", "aria-hidden": "true" }),
    ...title,
  );
  return h("div", { className: "dk-card" }, head, open && h("div", { className: "dk-inside" }, ...inside()));
}

function cardView(kit, card) {
  const score = card.met ? h("span", { className: "dk-score", text: `${card.met.length} of ${card.of}` }) : "";
  const title = [h("span", { className: "dk-level", text: card.level }), h("span", { className: "dk-grow", text: card.ask }), score];
  return fold(kit, card, title, () => (card.strong ? answered(kit, card) : []));
}

function boardView(kit, board) {
  const title = [
    h("span", { className: "dk-level", text: "whiteboard" }),
    h("span", { className: "dk-grow", text: board.ask }),
    board.level ? h("span", { className: "dk-score", text: `level ${board.level}` }) : "",
  ];
  const levels = () =>
    (board.levels ?? []).map((text, i) =>
      h(
        "label",
        { className: "dk-rung" },
        h("input", {
          type: "radio",
          name: `dk-${board.id}-${(kit.local.group ??= Math.random())}`,
          checked: board.level === i + 1,
          "data-key": `${board.id}-${i}`,
          onchange: () => kit.send("level", { id: board.id, level: i + 1 }),
        }),
        h("b", { text: `Level ${i + 1}` }),
        h("span", { text }),
      ),
    );
  return fold(kit, board, title, () =>
    board.levels ? [...levels(), line("Example design", "strong", more(kit, board, "Show it", board.design))] : [],
  );
}
