// A round of interview practice: a card is asked, told, ticked, and the next one follows.
// Each key of a button is that of what has the focus after it: so Enter and Tab are enough.

function view(kit) {
  // A new card is shorter than the answer before it: on a phone it would be above the window.
  const moved = (kit.local.placeInView ?? kit.state.place) !== kit.state.place;
  if (moved) requestAnimationFrame(() => kit.root.scrollIntoView({ block: "nearest" }));
  kit.local.placeInView = kit.state.place;
  const { card, place } = kit.state;
  kit.root.setAttribute("aria-label", "Interview round");
  kit.root.classList.add("dk-interview", "dk-round");
  kit.root.addEventListener("click", ignoreSecondClick, true);
  if (card) asked(kit, card);
  else {
    stopClock(kit);
    if (place < 0) before(kit);
    else after(kit);
  }
}

// By then, the button under the pointer may be one of the next card.
function ignoreSecondClick(event) {
  if (event.detail > 1 && event.target.matches("button")) event.stopPropagation();
}

function head(tag, text, ...more) {
  return h("div", { className: "dk-head" }, h("span", { className: "dk-tag", text: tag }), h("span", { className: "dk-soft", text }), ...more);
}

function before(kit) {
  const { count, minutes, source } = kit.state;
  kit.root.append(
    head("Interview round", `${count} card${count === 1 ? "" : "s"}, about ${minutes} minutes, ${source}.`),
    h("p", { text: "Answer each question aloud, as you would in an interview. Then open the model answer and check off the points that you covered." }),
    h("div", { className: "dk-row" }, button("Begin", () => kit.send("begin"), { primary: true, "data-key": "question" })),
  );
}

function asked(kit, card) {
  const { place, count } = kit.state;
  const question = h("p", { className: "dk-question-asked", tabIndex: -1, "data-key": "question", text: card.ask });
  kit.root.append(
    head(`${place + 1} of ${count}`, `${card.title} · ${card.level}`, h("span", { className: "dk-space" }), clock(kit, card)),
    question,
    card.strong ? told(kit, card) : untold(kit, card),
  );
}

function untold(kit, card) {
  const show = button("Show the model answer", () => kit.send("unfold", { id: card.id }), { primary: true, "data-key": "answer" });
  return h("div", { className: "dk-row" }, show, h("span", { className: "dk-soft", text: "Say yours aloud first." }), ...end(kit));
}

function told(kit, card) {
  const parts = answered(kit, card);
  parts[0].tabIndex = -1;
  parts[0].dataset.key = "answer";
  const { place, count } = kit.state;
  const next = button(place + 1 < count ? "Next card" : "Finish", () => kit.send("go_on", { id: card.id }), { primary: true, "data-key": "question" });
  return h("div", {}, ...parts, h("div", { className: "dk-row" }, next, ...end(kit)));
}

function end(kit) {
  return [h("span", { className: "dk-space" }), button("End the round", () => kit.send("stop"), { "data-key": "question-end" })];
}

function after(kit) {
  const { results } = kit.state;
  const [again, well] = [true, false].map((which) => results.filter((one) => one.again === which));
  const said = results.length ? `${well.length} of ${results.length} answers missed at most one point.` : "No card was answered.";
  const title = head("Done", said);
  title.tabIndex = -1;
  title.dataset.key = "question";
  kit.root.append(
    title,
    ...listOf("To review", again, (one) => [toLesson(one), ` · ${one.back}`]),
    ...listOf("Went well", well, (one) => [`${one.title} · ${one.back}`]),
    h("div", { className: "dk-row" }, button("Another round", () => kit.send("again"), { primary: true, "data-key": "again" })),
  );
  kit.announce(said);
}

function listOf(label, results, where) {
  const item = (one) =>
    h(
      "li",
      { className: "dk-result" },
      h("span", { className: one.again ? "dk-soft" : "dk-score", text: `${one.met} of ${one.of}` }),
      h("span", { className: "dk-grow" }, h("b", { text: one.ask }), h("br"), h("span", { className: "dk-soft" }, ...where(one))),
    );
  return results.length ? [h("p", { className: "dk-part-title", text: label }), h("ol", {}, ...results.map(item))] : [];
}

/** A link to a lesson, from a notebook beside it or in a folder below. */
function toLesson({ lesson, title }) {
  const below = /\/(games|deep-dives\/[^/]+)\/[^/]+$/.exec(decodeURIComponent(location.pathname));
  const up = below ? "../".repeat(below[1].split("/").length) : "";
  return h("a", { href: `${up}${lesson}.ipynb`, target: "_blank", text: `Open ${title}` });
}

// The clock only tells: nothing happens when the time is over, and it can be put away.

function clock(kit, card) {
  const { local } = kit;
  local.since ??= Date.now();
  if (local.timed !== card.id) [local.timed, local.asked] = [card.id, Date.now()];
  const told = h("span", { role: "timer", "aria-live": "off" });
  const show = () => {
    const [of, all] = [local.asked, local.since].map((from) => Math.floor((Date.now() - from) / 1000));
    told.textContent = local.quiet ? "" : `${minutes(of)} of about ${card.minutes} min · round ${minutes(all)}`;
  };
  clearInterval(local.ticking);
  local.ticking = setInterval(() => told.isConnected && show(), 1000); // it may be scrolled out of sight
  show();
  const toggle = () => {
    local.quiet = !local.quiet;
    kit.draw();
  };
  const label = local.quiet ? "Show the clock" : "Hide the clock";
  return h("span", { className: "dk-clock dk-soft" }, told, button(label, toggle, { "data-key": "clock" }));
}

function stopClock(kit) {
  clearInterval(kit.local.ticking);
  delete kit.local.since;
  delete kit.local.timed;
}

function minutes(seconds) {
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}
