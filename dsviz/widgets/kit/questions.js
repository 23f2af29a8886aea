// Generated questions: a menu, one question with its result, or the end of a round.
// Python has escaped all HTML in the state. "main" is the key of whatever should get the focus next.

const LETTERS = "ABCDEFGHIJ";
const TAGS = { drill: "Practice", review: "Mixed review", placement: "Placement test" };
const ADVICE = {
  skip: ["Skip", "You answered a question on each of these. Read their summaries to make sure."],
  skim: ["Skim", "You were not asked about these, but you answered a question that builds on them."],
  take: ["Take", "You missed a question on each of these, or on a lesson that it builds on."],
  null: ["Not tested", "The test ran out of time before these."],
};

function view(kit) {
  const { menu, question, end, number } = kit.state;
  if (kit.local.number !== number) {
    // The next screen is shorter than a solution, so on a phone it would be above the window.
    if (kit.local.number !== undefined) requestAnimationFrame(() => kit.root.firstChild.scrollIntoView({ block: "nearest" }));
    kit.local = { number, opened: kit.local.opened, picked: new Set(), typed: "" };
  }
  kit.root.setAttribute("aria-label", "Practice");
  kit.root.classList.add("dk-questions");
  if (question) kit.root.append(...asked(kit, question));
  else if (end) kit.root.append(...ended(kit, end));
  else kit.root.append(...(menu.lessons ? wholeMenu(kit, menu) : lessonMenu(kit, menu)));
}

function head(tag, ...more) {
  return h("div", { className: "dk-head", tabIndex: -1, "data-key": "main" }, h("span", { className: "dk-tag", text: tag }), ...more);
}

const soft = (text) => h("span", { className: "dk-soft", text });
const plural = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** A button after which the focus goes to the top of the next screen. */
function leading(kit, label, verb, more = {}, options = {}) {
  const go = (event) => {
    event.currentTarget.dataset.key = "main";
    kit.root.firstChild.removeAttribute("data-key");
    kit.send(verb, more);
  };
  return button(label, go, options);
}

/** A link to a notebook of the course, from a lesson or from the folder below. */
function link(path, text) {
  const below = location.pathname.includes("/on-your-own/") ? "../" : "";
  return h("a", { href: `${below}${path}.ipynb`, target: "_blank", text });
}

function mastery({ mastered, streak, of }) {
  return mastered ? h("span", { className: "dk-score", text: "✓ Mastered" }) : soft(`${streak} of ${of} in a row`);
}

function kindRow(kit, kind) {
  return h("div", { className: "dk-row" }, leading(kit, kind.title, "drill", { id: kind.id }), mastery(kind));
}

function lessonMenu(kit, { kinds }) {
  const about = soft("The questions are generated. Get three in a row right to master a kind.");
  return [head("Practice", about), ...kinds.map((kind) => kindRow(kit, kind))];
}

function dueText([questions, cards]) {
  const text = questions ? `Due: ${plural(questions, "kind")} of question.` : "No question is due.";
  return h("span", { className: "dk-soft" }, text, cards > 0 && " Also due: ", cards > 0 && link("games/interview-practice", plural(cards, "interview card")));
}

function wholeMenu(kit, { lessons, due }) {
  const own = (lesson) => lesson.kinds.filter((kind) => !kind.shared);
  const mastered = (kinds) => `${kinds.filter((kind) => kind.mastered).length} of ${kinds.length} mastered`;
  const isPlaced = lessons.some(({ advice }) => advice);
  const fold = (lesson) => {
    const advice = lesson.advice ? ` · ${ADVICE[lesson.advice][0]}` : "";
    const summary = h("summary", {}, lesson.title, " ", soft(`· ${mastered(own(lesson))}${advice}`));
    const ontoggle = ({ target }) => target.open && (kit.local.opened = lesson.slug);
    return h("details", { open: kit.local.opened === lesson.slug, ontoggle }, summary, ...lesson.kinds.map((kind) => kindRow(kit, kind)));
  };
  return [
    head("Practice", soft(mastered(lessons.flatMap(own)))),
    h("div", { className: "dk-row" }, leading(kit, "Mixed review", "review", {}, { primary: true }), dueText(due)),
    h("div", { className: "dk-row" }, leading(kit, "Placement test", "place"), isPlaced && leading(kit, "Your last result", "_reopen"), soft(isPlaced ? "Your result stays until you have finished a new test." : "15 minutes, to see which lessons you can skip.")),
    h("p", { className: "dk-part-title", text: "Or practice one lesson" }),
    h("div", { className: "dk-lessons" }, ...lessons.map(fold)),
  ];
}

function prose(html) {
  const node = h("div", { className: "dk-prose", innerHTML: html });
  for (const wide of node.querySelectorAll("table, pre")) {
    const frame = h("div", { className: "dk-wide", tabIndex: 0 });
    wide.replaceWith(frame);
    frame.append(wide);
  }
  return node;
}

function asked(kit, question) {
  const { mode, kind, result } = kit.state;
  const about = mode === "drill" ? [h("b", { text: kind.title }), mastery(kind)] : [soft(`Question ${question.count}`)];
  const onsubmit = (event) => {
    event.preventDefault();
    if (!result) kit.send("answer", { given: question.form === "number" ? kit.local.typed : [...kit.local.picked] });
  };
  const inputs = question.form === "number" ? numberField(kit, question) : choices(kit, question);
  const check = h("button", { type: "submit", className: "dk-btn dk-primary", text: "Check", "data-key": "verdict" });
  const pass = button("I don't know", () => kit.send("answer"), { "data-key": "verdict" });
  const stop = leading(kit, "Stop", "leave");
  // In a notebook, Enter in a field does not submit its form by itself.
  const onkeydown = (event) => event.key === "Enter" && event.target.matches("input") && onsubmit(event);
  const form = h("form", { onsubmit, onkeydown }, inputs, !result && h("div", { className: "dk-row" }, check, pass, h("span", { className: "dk-space" }), stop));
  return [head(TAGS[mode], ...about), prose(question.prompt), form, ...(result ? judged(kit, result, stop) : [])];
}

function numberField(kit, { instruction }) {
  const { result } = kit.state;
  const oninput = ({ target }) => (kit.local.typed = target.value);
  const input = h("input", { type: "text", inputMode: "numeric", autocomplete: "off", value: kit.local.typed, disabled: Boolean(result), oninput });
  if (!result) input.dataset.key = "verdict";
  return h("label", { className: "dk-number" }, soft(instruction), input);
}

function choices(kit, { form, options, instruction }) {
  const { result } = kit.state;
  const { picked } = kit.local;
  const choice = (html, place) => {
    const onchange = ({ target }) => {
      if (form === "one") picked.clear();
      if (target.checked) picked.add(place);
      else picked.delete(place);
    };
    const checked = result ? result.chosen.includes(place) : picked.has(place);
    const input = h("input", { type: form === "one" ? "radio" : "checkbox", name: "answer", checked, disabled: Boolean(result), onchange });
    const state = result?.correct.includes(place) ? "right" : result && checked ? "wrong" : "open";
    const mark = { right: "✓", wrong: "✗", open: LETTERS[place] }[state];
    return h("label", { className: "dk-answer", "data-state": state }, input, h("i", { text: state === "open" ? mark : `${LETTERS[place]} ${mark}` }), h("span", { innerHTML: html }));
  };
  const isShort = options.every((option) => option.length <= 12);
  return h("fieldset", {}, h("legend", { className: "dk-soft", text: instruction }), h("div", { className: "dk-answers", "data-short": String(isShort) }, ...options.map(choice)));
}

function judged(kit, result, stop) {
  const { kind } = kit.state;
  const text = result.right ? "Correct." : `${result.given === null ? "" : "Not quite. "}The answer is ${result.key}.`;
  kit.announce(text);
  return [
    h("p", { className: "dk-verdict", "data-right": String(result.right), tabIndex: -1, "data-key": "verdict", text }),
    result.feedback ? h("div", { className: "dk-hint" }, prose(result.feedback)) : "",
    prose(result.solution),
    h("p", { className: "dk-soft" }, "From lesson ", link(kind.lesson.slug, kind.lesson.title), "."),
    h(
      "div",
      { className: "dk-row" },
      leading(kit, "Next question", "go_on", {}, { primary: true }),
      result.plays && button("Watch the run", () => kit.send("watch"), { "data-key": "watch" }),
      h("span", { className: "dk-space" }),
      stop,
    ),
  ];
}

function ended(kit, { results, lessons, due, is_path: isPath }) {
  const { mode } = kit.state;
  const score = results.length || mode === "review" ? `${results.filter((one) => one.right).length} of ${results.length} correct.` : "Your last result.";
  kit.announce(score);
  const done = leading(kit, "Done", "leave", {}, { primary: true });
  if (mode === "review") {
    const item = ({ title, lesson, right }) => h("li", {}, right ? "✓ " : "✗ ", `${title} · `, link(lesson.slug, lesson.title));
    return [head(TAGS[mode], soft(score)), h("ul", { className: "dk-results" }, ...results.map(item)), h("div", { className: "dk-row" }, done, dueText(due))];
  }
  const group = ([advice, [title, why]]) => {
    const among = lessons.filter((one) => String(one.advice) === advice);
    const items = among.map((one) => h("li", {}, link(one.slug, one.title)));
    return among.length ? [h("p", { className: "dk-part-title", text: title }), h("p", { className: "dk-soft", text: why }), h("ul", { className: "dk-results" }, ...items)] : [];
  };
  const follow = isPath
    ? Object.assign(link("your-path", "This is now your path. Open it."), { className: "dk-btn" })
    : button("Make this my path", () => kit.send("_follow"));
  follow.dataset.key = "follow";
  const more = lessons.some((one) => !one.advice) && leading(kit, "Test the rest", "place", { resume: true });
  return [head(TAGS[mode], soft(score)), ...Object.entries(ADVICE).flatMap(group), h("div", { className: "dk-row" }, done, more, follow)];
}
