// An incident's form, and the debrief that takes its place.

function question(kit, field, label, options) {
  const { answer } = kit.local;
  const onchange = ({ target }) => (answer[field] = target.value);
  const items = [["", "Choose…"], ...options].map(([value, text]) => h("option", { value, text, selected: value === answer[field] }));
  return h("label", { className: "dc-question" }, h("b", { text: label }), h("select", { "data-key": field, onchange }, ...items));
}

// Radio buttons, because an explanation is too long for a menu on a phone.
function explanations(kit) {
  const { answer } = kit.local;
  const name = `dc-what-${Math.random()}`;
  const option = (text, index) => {
    const onchange = () => (answer.what = text);
    return h("label", {}, h("input", { type: "radio", name, checked: text === answer.what, "data-key": `what-${index}`, onchange }), h("span", { text }));
  };
  return h("fieldset", {}, h("legend", {}, h("b", { text: "2. What is it?" })), ...kit.state.explanations.map(option));
}

/** Pinning does not draw the console again, which would lose the place in a list. */
function pinnedEvidence(kit, desk) {
  const list = h("div", { className: "dc-pins" });
  const fill = () => {
    const item = ([id, text]) => h("p", {}, h("span", { text }), h("button", { type: "button", text: "×", "aria-label": `Unpin ${text}`, onclick: () => desk.pin(id) }));
    const none = h("p", { className: "dk-soft", text: "Pin a chart, a log line or any other row." });
    list.replaceChildren(...(desk.pins.size ? [...desk.pins].map(item) : [none]));
  };
  desk.pin = (id, text) => {
    if (!desk.pins.delete(id)) desk.pins.set(id, text);
    for (const one of kit.root.querySelectorAll(`[data-pin="${CSS.escape(id)}"]`)) {
      one.setAttribute(one.matches("button") ? "aria-pressed" : "aria-selected", String(desk.pins.has(id)));
    }
    kit.announce(`${desk.pins.size} pinned`);
    fill();
  };
  fill();
  return h("div", {}, h("b", { text: "3. How do you know?" }), list);
}

function form(kit, desk) {
  const { places, actions, hints, steps } = kit.state;
  const { answer } = kit.local;
  const act = () => kit.send("act", { where: answer.where, what: answer.what, action: answer.action, pins: [...desk.pins.keys()] });
  const hint = () => {
    kit.announce(hints[kit.local.hints]);
    kit.local.hints = Math.min(hints.length, kit.local.hints + 1);
    kit.draw();
  };
  return h(
    "div",
    { className: "dc-form" },
    question(kit, "where", "1. Where is the problem?", places),
    explanations(kit),
    pinnedEvidence(kit, desk),
    question(kit, "action", "4. What do you do now?", actions),
    button("Do it, and see the result", act, { primary: true, "data-key": "next" }),
    ...hints.slice(0, kit.local.hints).map((text) => h("p", { className: "dc-hint", text })),
    !steps.length && kit.local.hints < hints.length && button("Ask a colleague for a hint", hint, { "data-key": "hint" }),
  );
}

function marked(right, ...text) {
  return h("li", { className: right ? "dc-right" : "dc-wrong" }, h("b", { text: right ? "✓ " : "✗ " }), ...text);
}

function verdicts({ where, what, given, recovered, costs }) {
  const corrected = (label, own, [right, truth]) => marked(right, `${label}: ${own}.`, right ? "" : h("b", { text: ` The answer is: ${truth}.` }));
  const result = [recovered ? "The alert stopped." : "The alert is still firing.", ...costs].join(" ");
  return h("ul", { className: "dc-verdicts" }, corrected("Where", given[0], where), corrected("What", given[1], what), marked(recovered && !costs.length, `${given[2]}. `, h("b", { text: result })));
}

function debriefOf(kit) {
  const { debrief, steps, counts } = kit.state;
  const { solved, began, story, route, fix, tempting, lasting_fix: lasting, lesson, precedent } = debrief;
  const part = (title, ...text) => h("p", {}, h("b", { text: `${title} ` }), ...text);
  const link = (href, text) => h("a", { href, text, target: "_blank", rel: "noopener" });
  const clue = ({ text, found, pinned }) => h("li", {}, ...inline(text), pinned && h("b", { text: " You pinned this." }), h("code", { className: "dc-found", text: found }));
  const up = /\/on-your-own\/[^/]+$/.test(location.pathname) ? "../" : "";
  const headline = solved ? "Solved." : "Not solved this time.";
  kit.announce(headline);
  return h(
    "div",
    { className: "dc-debrief" },
    h("p", { className: "dc-headline", text: headline, tabIndex: -1, "data-key": "next" }),
    solved && !counts && h("p", { className: "dk-soft", text: steps.length ? "The guided incident does not count toward your tally." : "This does not count toward your tally, because you had seen the answer. A new page does." }),
    verdicts(debrief),
    part(`What happened at ${began}.`, ...inline(story)),
    h("div", {}, h("b", { text: "The shortest route through the evidence" }), h("ol", {}, ...route.map(clue))),
    part(`What helps: ${fix[0]}.`, ...inline(fix[1])),
    part(`What is tempting: ${tempting[0]}.`, ...inline(tempting[1])),
    part("The lasting fix.", ...inline(lasting), " Reread ", link(`${up}${lesson.slug}.ipynb`, lesson.title), "."),
    part("In real systems.", ...inline(precedent.text), " Source: ", link(precedent.url, precedent.source), "."),
    h(
      "div",
      { className: "dk-row" },
      !steps.length && button("Page me again", () => kit.send("begin"), { primary: true, "data-key": "page" }),
      button("Try another action", () => kit.send("again"), { "data-key": "again" }),
    ),
    h("p", { className: "dk-soft", text: "The console now continues past your action, at the dashed line. The player below it shows the faults too." }),
  );
}
