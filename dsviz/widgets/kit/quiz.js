// Questions one below the other; each answer says at once why it is right or not.

const LETTERS = "abcdefgh";

function view(kit) {
  const { items, right } = kit.state;
  kit.root.setAttribute("aria-label", "Quiz");
  kit.root.classList.add("dk-quiz");
  kit.root.onkeydown = (event) => moveToLetter(event, kit.root);
  const tried = items.some((item) => item.said.length);
  kit.root.append(
    h(
      "div",
      { className: "dk-head" },
      h("span", { className: "dk-tag", text: "Quiz" }),
      h("span", { className: "dk-soft dk-tally", text: `${right} of ${items.length} correct` }),
      h("span", { className: "dk-space" }),
      tried && erasingButton(kit, "Start over", "Erase your answers to this quiz?", () => kit.send("again"), "again"),
    ),
    ...items.map((item, number) => question(kit, item, number)),
  );
}

function question(kit, item, number) {
  const legend = h("legend", {}, h("b", { text: `${number + 1}. ` }), item.ask);
  const list = h("div", { className: "dk-answers" });
  item.answers.forEach((text, place) => {
    const said = item.said.find((one) => one.place === place);
    const state = said ? (said.right ? "right" : "wrong") : "open";
    const mark = { right: "✓", wrong: "✗", open: LETTERS[place] }[state];
    const line = h("button", {
      type: "button",
      className: "dk-answer",
      "data-state": state,
      "data-key": `${number}-${place}`,
      "aria-pressed": String(Boolean(said)),
      "aria-label": `${LETTERS[place]}) ${text}${said ? (said.right ? ": correct" : ": incorrect") : ""}`,
      onclick: ({ detail: clicks }) => kit.send("choose", { number, place }).then(() => clicks || showFeedback()),
      onkeydown: (event) => arrows(event, list),
    });
    line.append(h("i", { text: mark, "aria-hidden": "true" }), h("span", { text }));
    list.append(line);
    if (said) list.append(h("p", { className: "dk-why", "data-state": state, text: said.why }));
  });
  if (item.hint) list.append(h("p", { className: "dk-hint" }, h("b", { text: "Hint. " }), item.hint));
  const last = item.said[0];
  if (last && kit.local[number] !== item.said.length) {
    kit.announce(`${last.right ? "Correct." : "Not quite."} ${last.why} ${item.hint}`);
  }
  kit.local[number] = item.said.length;
  return h("fieldset", { className: "dk-question", "data-done": String(item.done) }, legend, list);
}

// The current question is the first open one from the focus on. Only Enter chooses.
function moveToLetter(event, root) {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  const all = [...root.querySelectorAll(".dk-question")];
  const from = Math.max(0, all.indexOf(event.target.closest(".dk-question")));
  const current = [...all.slice(from), ...all].find(({ dataset }) => dataset.done === "false");
  const option = current?.querySelectorAll(".dk-answer")[[...LETTERS].indexOf(event.key.toLowerCase())];
  if (!option) return;
  event.preventDefault();
  current.scrollIntoView({ block: "nearest" });
  option.focus({ focusVisible: true }); // WebKit would show no ring if the mouse was used before
}

function showFeedback() {
  const option = document.activeElement.closest(".dk-answer");
  for (const part of [option?.closest(".dk-question"), option?.nextElementSibling]) part?.scrollIntoView({ block: "nearest" });
}

function arrows(event, list) {
  const way = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!way) return;
  event.preventDefault();
  const all = [...list.querySelectorAll("button")];
  all[(all.indexOf(event.currentTarget) + way + all.length) % all.length].focus();
}
