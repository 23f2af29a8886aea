// On call: the list of pages, or one incident with its console.

function view(kit) {
  kit.root.setAttribute("aria-label", "On call");
  kit.root.classList.add("dc-root", "dc-on-call");
  kit.root.append(...(kit.state.pages ? pageList(kit) : incidentOf(kit)).filter(Boolean));
  // The verdict is above the console, and the button that asks for it is far down.
  if (kit.local.awaitsVerdict) kit.root.querySelector(".dc-headline")?.scrollIntoView({ block: "start" });
  kit.local.awaitsVerdict = Boolean(kit.state.code && !kit.state.debrief);
}

function pageList(kit) {
  const { pages } = kit.state;
  kit.belowProblem = null;
  const sum = (column) => pages.reduce((total, page) => total + page[column], 0);
  const item = ([id, title, solved, causes]) =>
    h("li", {}, button(title, () => kit.send("begin", { id }), { "data-key": id }), h("span", { className: "dk-soft dk-tally", text: `${solved} of ${causes} causes solved` }));
  const field = h("input", { type: "text", "aria-label": "The code or link of an incident", placeholder: "Code or link", value: kit.local.typed ?? "", "data-key": "code" });
  const open = () => kit.send("follow", { code: field.value });
  field.addEventListener("input", () => (kit.local.typed = field.value));
  field.addEventListener("keydown", ({ key }) => key === "Enter" && open());
  return [
    h("div", { className: "dk-head" }, button("Page me", () => kit.send("begin"), { primary: true, "data-key": "page" }), h("span", { className: "dk-tally", text: `You have solved ${sum(2)} of ${sum(3)} causes. Or choose a page:` })),
    h("ul", { className: "dc-pages" }, ...pages.map(item)),
    h("div", { className: "dc-tools" }, field, button("Open a shared incident", open, { "data-key": "open" })),
  ];
}

function guide(kit) {
  const { steps } = kit.state;
  const { local } = kit;
  const { title, ask, found } = steps[local.step];
  const go = (step) => () => {
    Object.assign(local, { step, found: false });
    kit.announce(steps[step].title);
    kit.draw();
  };
  const reveal = () => {
    local.found = true;
    kit.announce(found);
    kit.draw();
  };
  const last = local.step === steps.length - 1;
  return h(
    "div",
    { className: "dc-guide" },
    h("b", { text: `Step ${local.step + 1} of ${steps.length}: ${title}` }),
    ...prose(ask),
    ...(local.found ? [h("div", { className: "dc-hint" }, ...prose(found))] : []),
    h(
      "div",
      { className: "dk-row" },
      local.step > 0 && button("Back", go(local.step - 1), { "data-key": "back" }),
      !local.found && button("Compare with what we found", reveal, { primary: true, "data-key": "guide" }),
      local.found && !last && button("Next step", go(local.step + 1), { primary: true, "data-key": "guide" }),
    ),
  );
}

function sharing(kit) {
  const { code } = kit.state;
  const onPage = kit.root.closest(".cell[data-cell]"); // only the web edition has addresses
  const text = h("code", { text: onPage ? `${location.href.split("#")[0]}#incident=${code}` : code });
  return h(
    "div",
    { className: "dk-row dc-share" },
    button("All pages", () => kit.send("leave"), { "data-key": "leave" }),
    h("span", { className: "dk-soft", text: "Share this incident:" }),
    text,
    copyButton(kit, text),
  );
}

function incidentOf(kit) {
  const { code, page, about, paged_at: pagedAt, dashboard, seen, steps, debrief } = kit.state;
  const { local } = kit;
  if (local.code !== code) Object.assign(local, { code, desk: newDesk(kit), pins: new Map(), answer: { where: "", what: "", action: "" }, hints: 0, step: 0, about: true });
  if (local.until !== seen.until) [local.until, local.desk.range] = [seen.until, null];
  const desk = Object.assign(local.desk, { seen, pins: debrief ? null : local.pins, actedAt: debrief && pagedAt });
  const ontoggle = ({ target }) => (local.about = target.open);
  const system = h("details", { className: "dc-about", open: local.about && !debrief, ontoggle }, h("summary", { text: "About this system", "data-key": "about" }), ...prose(about));
  const answer = debrief ? null : form(kit, desk);
  const footer = steps.length ? h("span") : sharing(kit);
  kit.belowProblem = footer;
  return [
    banner(pagedAt, page),
    system,
    debrief ? debriefOf(kit) : steps.length > 0 && guide(kit),
    h("div", { className: "dc-desk" }, consoleOf(desk, dashboard), answer),
    footer,
  ];
}
