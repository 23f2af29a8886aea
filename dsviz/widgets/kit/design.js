// The stages of a design problem: the interviewer, the sketch, the costs and the debrief.

function askStage(kit) {
  const { questions, left } = kit.state;
  const deciding = questions.filter((one) => one.matters);
  const said = left
    ? `The interviewer has time for ${left} more question${left > 1 ? "s" : ""}.`
    : `You asked ${deciding.filter((one) => one.asked).length} of the ${deciding.length} questions that shape the design. Here are all the answers, which you need for the estimates.`;
  const item = ({ id, ask, asked, answer, matters }) => {
    if (!answer) return h("li", {}, button(ask, () => kit.send("ask", { id }), { "data-key": id }));
    const note = matters ? `Shapes the design: ${matters}` : "Does not change the design.";
    return h(
      "li",
      { className: `dd-answered${matters ? " dd-matters" : ""}`, tabIndex: -1, "data-key": id },
      h("p", { className: "dk-ask" }, asked && h("span", { className: "dk-tag", text: "You asked" }), ask),
      h("p", { text: answer }),
      !left && h("p", { className: "dk-soft", text: note }),
    );
  };
  kit.root.setAttribute("aria-label", "Questions for the interviewer");
  kit.root.append(h("p", { className: "dk-ask", text: said }), h("ul", { className: "dd-questions" }, ...questions.map(item)));
  if (!left) kit.root.append(h("div", { className: "dk-row" }, erasingButton(kit, "Start again", "Forget which questions you asked?", () => kit.send("restart"), "restart")));
  kit.announce(said);
}

// It is built once, so that an answer from Python cannot replace what is being typed.
function sketchStage(kit) {
  const fields = {};
  const lists = {};
  const base = {}; // the saved text that each field's edits began from
  const sent = {}; // each field's texts that Python has not confirmed yet
  let timer;
  const save = (verb) => {
    clearTimeout(timer);
    const edited = Object.keys(fields).filter((id) => fields[id].value !== base[id] || sent[id].length);
    const texts = Object.fromEntries(edited.map((id) => [id, fields[id].value]));
    kit.send(verb, { texts, own: Object.fromEntries(edited.map((id) => [id, [base[id], ...sent[id]]])) });
    for (const id of edited) sent[id] = [...sent[id].slice(-20), texts[id]];
  };
  const take = (id, text) => {
    const { value } = fields[id];
    if (sent[id].includes(text)) [base[id], sent[id]] = [text, sent[id].slice(sent[id].lastIndexOf(text) + 1)];
    // Another tab or kernel has saved this part. What has been typed here since waits for the next save.
    else if (text !== base[id] && (value === base[id] || text.endsWith(value))) [fields[id].value, base[id], sent[id]] = [text, text, []];
  };
  const saveSoon = () => {
    clearTimeout(timer);
    timer = setTimeout(() => save("save"), 800);
  };
  const compare = () => save("compare");
  kit.root.setAttribute("aria-label", "Your sketch");
  for (const { id, title, text } of kit.state.parts) {
    [base[id], sent[id]] = [text, []];
    fields[id] = h("textarea", { rows: 4, value: text, oninput: saveSoon, onchange: () => save("save"), "data-key": id });
    lists[id] = h("div");
    kit.root.append(h("label", { className: "dd-part" }, h("span", { className: "dk-ask", text: title }), fields[id]), lists[id]);
  }
  kit.root.append(h("div", { className: "dk-row" }, button("Compare with a good answer", compare, { primary: true })));
  kit.update = () => {
    for (const { id, text, covers } of kit.state.parts) {
      take(id, text);
      if (!covers.length || lists[id].hasChildNodes()) continue;
      const points = covers.map((point) => h("li", {}, ...inline(point)));
      lists[id].append(h("p", { className: "dk-soft", text: "A good answer covers:" }), h("ul", {}, ...points));
      kit.announce("A checklist is now shown below each part.");
    }
  };
  kit.update();
}

function costChart({ label, budget, bars }) {
  const most = Math.max(1, budget ?? 0, ...bars.map(([, value]) => value));
  const share = (value) => `${(100 * value) / most}%`;
  const format = (value) => value.toLocaleString("en-US");
  const row = ([name, value], index) => {
    const over = budget !== null && value > budget;
    const bar = h("span", { className: `dd-bar${index ? "" : " dd-yours"}${over ? " dd-over" : ""}` });
    bar.style.width = share(value);
    const limit = budget !== null && h("span", { className: "dd-budget" });
    if (limit) limit.style.left = share(budget);
    return h(
      "tr",
      {},
      h("th", { scope: "row", text: name }),
      h("td", { className: "dd-track" }, h("span", { "aria-hidden": "true" }, bar, limit)),
      h("td", { className: over ? "dd-over" : "", text: `${over ? "✗ " : ""}${format(value)}` }),
    );
  };
  const note = budget === null ? "no budget" : `budget ${format(budget)}`;
  const caption = h("caption", {}, h("b", { text: label }), " ", h("span", { className: "dk-soft", text: note }));
  return h("table", { className: "dd-chart" }, caption, h("tbody", {}, ...bars.map(row)));
}

function costsStage(kit) {
  const title = `Costs in the workload “${kit.state.workload}”`;
  kit.root.setAttribute("aria-label", title);
  kit.root.append(
    h("p", { className: "dk-ask", text: title }),
    h("p", { className: "dk-soft", text: "Shorter is cheaper, and a dashed line marks a budget." }),
    h("div", { className: "dd-charts" }, ...kit.state.charts.map(costChart)),
  );
}

const DESIGNS = { obvious: "The obvious design", a: "Reference A", b: "Reference B" };

function debriefStage(kit) {
  const { texts, code } = kit.state;
  kit.root.setAttribute("aria-label", "The debrief");
  if (!texts) {
    kit.root.append(button("Show the debrief and the reference designs", () => kit.send("unfold"), { primary: true, "data-key": "debrief" }));
    return;
  }
  const heading = (text) => h("h3", { text });
  const source = ([title, href]) => h("li", {}, h("a", { href, target: "_blank", rel: "noopener", text: title }));
  const design = ([id, name]) => [
    h("p", {}, h("b", { text: `${name}. ` }), ...inline(texts.designs[id])),
    h("details", {}, h("summary", { text: "Code" }), codeBlock(code[id], name)),
  ];
  const level = ([name, text]) => h("p", {}, h("b", { text: `A ${name} answer: ` }), `“${text}”`);
  const figure = h("img", { src: `data:image/svg+xml,${encodeURIComponent(texts.svg)}`, alt: texts.figure });
  kit.root.append(
    h(
      "div",
      { className: "dd-debrief", tabIndex: -1, "data-key": "debrief" },
      ...texts.idea.flatMap(({ title, text }) => [heading(title), ...prose(text)]),
      h("figure", {}, figure),
      heading("Three designs"),
      ...Object.entries(DESIGNS).flatMap(design),
      heading("In the interview"),
      ...Object.entries(texts.answers).map(level),
      heading("In production"),
      ...prose(texts.in_production),
      h("ul", {}, ...texts.sources.map(source)),
    ),
  );
}

function view(kit) {
  kit.root.classList.add("dd-stage");
  ({ ask: askStage, sketch: sketchStage, costs: costsStage, debrief: debriefStage })[kit.state.stage](kit);
}
