// What was observed, beside what was predicted. Without a prediction it is folded.

const VERDICTS = {
  correct: ["✓", "Correct"],
  incorrect: ["✗", "Incorrect"],
  high: ["✗", "Too high"],
  low: ["✗", "Too low"],
};

function view(kit) {
  const { said, nudge, verdict, seen, because, plot, predicted, observed } = kit.state;
  kit.root.setAttribute("aria-label", "Outcome");
  kit.root.classList.add("dk-outcome");
  kit.root.dataset.mark = nudge ? "nudge" : !verdict ? "seen" : verdict === "correct" ? "right" : "wrong";
  // The web edition folds the whole cell, so its reader has already asked to see the result.
  const folded = nudge && !kit.local.asked && !kit.root.closest("[data-folds-outputs]");
  kit.root.toggleAttribute("data-folded", folded);
  if (folded) {
    const show = button("Show the result", () => unfold(kit));
    kit.root.append(h("p", { className: "dk-soft", text: said }), h("div", { className: "dk-row" }, show));
    return;
  }
  if (verdict) kit.root.append(badge(...VERDICTS[verdict]));
  kit.root.append(
    h(
      "dl",
      { className: "dk-pair", tabIndex: -1 },
      h("dt", { text: "Predicted" }),
      h("dd", { className: "dk-soft", text: said }),
      h("dt", { text: "Observed" }),
      h("dd", {}, h("b", { text: seen })),
    ),
  );
  if (plot && observed) kit.root.append(sketch(plot, { drawn: predicted, seen: observed }));
  if (because) kit.root.append(h("p", { text: because }));
}

function badge(symbol, words) {
  return h("p", { className: "dk-verdict" }, h("span", { "aria-hidden": "true", text: symbol }), ` ${words}`);
}

function unfold(kit) {
  kit.local.asked = true;
  kit.draw();
  kit.root.querySelector(".dk-pair").focus({ preventScroll: true }); // the button is gone
}
