// The end of a lab: the learner's program in one piece, and what it costs.

function view(kit) {
  const { rows, program, said } = kit.state;
  const [headings, ...costs] = rows;
  const block = codeBlock(program, "Your program");
  kit.root.setAttribute("aria-label", "Your finished program");
  kit.root.classList.add("dk-check");
  kit.root.append(
    h(
      "table",
      { className: "dk-compared" },
      h("thead", {}, tableRow(headings, "th")),
      h("tbody", {}, ...costs.map((row) => tableRow(row))),
    ),
    block,
    h(
      "div",
      { className: "dk-row" },
      copyButton(kit, block),
      button("Save as a file", () => kit.send("save"), { "data-key": "save" }),
      h("span", { className: "dk-said", text: said }),
    ),
  );
  kit.announce(said);
}
