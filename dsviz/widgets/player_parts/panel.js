// ---- The data panel: what the nodes hold now, beside the cluster ----------------------------------

import { ruler, textWidth } from "./canvas.js";
import { cellsNamed, labeled, sectionsAt, sourceOf } from "./data.js";
import { violationsAt } from "./failure.js";
import { drawFigure, keysIn } from "./figure.js";
import { FONT, after, clamp, fillWith, h } from "./helpers.js";
import { longest } from "./labels.js";
import { inRow } from "./names.js";
import { remember, remembered } from "./preferences.js";
import { boundsOf } from "./zoom.js";

const LABEL_PX = 90; // about what a row's label and the padding take
const ID_PX = 55; // the part of that which is for the label's text
const HEIGHTS = { padding: 20, section: 32, columns: 19, row: 31, marker: 16 }; // px, as in the style sheet
const WRAPPING = ["queue", "ownership", "levels"]; // views whose cells need not line up in columns
const GROUP_COLOURS = ["blue", "purple", "teal", "green", "amber"]; // KIND_COLOURS in theme.py

export class DataPanel {
  constructor(player, parent) {
    this.player = player;
    this.wanted = remembered("data"); // under Inspect, the viewer prefers it to the diagram
    this.box = h("div", { class: "ds-data", role: "group", tabindex: "0", "aria-label": "Data held by the nodes", hidden: true });
    parent.append(this.box);
    const tab = (text, wanted) => h("button", { type: "button", class: "ds-btn", onclick: () => this.choose(wanted) }, text);
    this.tabs = h("span", { class: "ds-switch", role: "group", "aria-label": "Second panel", hidden: true }, tab("data", true), tab("messages", false));
  }

  /** Whether the panel takes the diagram's place. Runs that were saved without views have none. */
  get shown() {
    return (this.wanted || !this.player.inspecting) && Boolean(this.player.run?.views?.length);
  }

  choose(wanted) {
    this.wanted = wanted;
    remember("data", wanted);
    this.setRun();
    this.player.resized();
    this.player.invalidate();
  }

  setRun() {
    const { run, root } = this.player;
    const tracks = run.views ?? [];
    const cells = tracks.flatMap(({ cells = [] }) => cells.flat());
    const losses = run.verdicts.flatMap((verdict) => verdict.marks?.lost ?? []).map(({ since }) => since);
    const changes = [...tracks.flatMap(({ t }) => t), ...cells.map(([since]) => since), ...run.spans.from, ...run.spans.to, ...losses];
    this.changes = Float64Array.from(tracks.length ? changes.filter((t) => t !== null) : []).sort();
    ruler.font = `400 12px ${FONT}`;
    const words = longest(cells.flatMap(([, [text]]) => (text.length > 9 ? text.split(" ") : text)), 8); // a long text may wrap
    this.cellWidth = clamp(Math.max(0, ...words.map((word) => textWidth(ruler, word))) + 12, 36, 110);
    this.nameWidth = Math.max(0, ...run.nodes.map(({ title = "" }) => textWidth(ruler, title)));
    this.key = null;
    this.tabs.hidden = !tracks.length;
    this.box.hidden = !this.shown;
    root.classList.toggle("ds-with-data", this.shown);
    [...this.tabs.children].forEach((tab, i) => tab.setAttribute("aria-pressed", String(this.wanted === (i === 0))));
    // The first run sets the height, so that a click does not move the picture.
    if (this.measured !== this.player.runs[0].name) this.height = this.tallest();
    this.measured = this.player.runs[0].name;
    root.style.setProperty("--ds-data-height", `${this.height}px`);
    this.setRoom();
  }

  /** About how many px the views need, at the fullest of some moments of the run. */
  tallest() {
    const { run, guide, stretch: [from, to] } = this.player;
    const times = [...guide.stops.map(({ at }) => at), ...[0.2, 0.4, 0.6, 0.8, 1].map((share) => from + share * (to - from))];
    const heightOf = ({ rows, columns, figure, drawn, lost }) => HEIGHTS.section + HEIGHTS.columns * (columns?.some((name) => String(name).length > 12) ? 2 : Boolean(columns?.length)) + (figure?.height ?? 0)
      + HEIGHTS.row * ((drawn ? 0 : rows.length) + Math.ceil(lost.length / 6)) + HEIGHTS.marker * rows.flatMap(({ markers = [] }) => markers).length;
    return HEIGHTS.padding + Math.max(...times.map((t) => sectionsAt(run, t, 4, violationsAt(this.player, t)).reduce((sum, section) => sum + heightOf(section), 0)));
  }

  /** Views that do not fit get lower rows. If that is not enough, the panel scrolls. */
  setRoom() {
    this.box.classList.toggle("ds-dense", this.height > this.player.sizes.diagram.height + 12);
  }

  /** A label such as "(before crash)" can be wider than any name, and takes its room from the cells. */
  labelWidth(t) {
    ruler.font = `400 12px ${FONT}`;
    const outages = this.player.run.views.map((track) => textWidth(ruler, `(${sourceOf(track, t).outage})`));
    return LABEL_PX - ID_PX + Math.max(ID_PX, this.nameWidth, ...outages);
  }

  /** Touch the page only when something has changed: most frames of a playing run change nothing. */
  draw(t) {
    const { run, sizes, guide } = this.player;
    const places = clamp(Math.floor((sizes.diagram.width - this.labelWidth(t)) / (this.cellWidth + 3)), 3, 16);
    const violations = violationsAt(this.player, t);
    const key = [after(this.changes, t), places, sizes.diagram.height, violations.length, guide.current?.at].join();
    if (key === this.key) return;
    this.key = key;
    const sections = pointedAt(sectionsAt(run, t, places, violations, guide.highlight), guide.highlight);
    const boxes = fillWith(this.box, sections.map(({ kind, title }) => [`${kind} ${title}`, () => h("div", { class: `ds-section ds-${kind}-view`, role: "table", "aria-label": title })]));
    sections.forEach((section, i) => this.fill(boxes[i], section));
    this.fold();
    if (!this.player.playing) this.scrollToSubject();
  }

  /** Where the data does not fit, leave out what the stop is not about: one view after another, then rows. */
  fold() {
    const { box } = this;
    for (const element of [box, ...box.children]) element.classList.remove("ds-folded");
    if (!this.player.guide.highlight) return;
    for (const element of [...box.querySelectorAll(".ds-aside")].reverse().concat(box)) {
      if (box.scrollHeight > box.clientHeight + HEIGHTS.padding) element.classList.add("ds-folded");
    }
  }

  scrollToSubject() {
    const subjects = [".ds-lost", ".ds-offending", ".ds-meant", ".ds-pointed"].map((kind) => [...this.box.querySelectorAll(kind)]).find(({ length }) => length);
    if (!subjects) return;
    const [own, last, panel] = [subjects[0], subjects.at(-1), this.box].map(boundsOf);
    const below = last.bottom + 4 - panel.bottom;
    // If all of them fit, scroll no further than that, which keeps the rows above in view.
    if (below > 0 && own.top - below >= panel.top) this.box.scrollTop += below;
    else if (own.top < panel.top || own.bottom > panel.bottom - 8) this.box.scrollTop += own.top - panel.top - panel.height / 2;
  }

  fill(box, { kind, title, legend, columns = [], figure, drawn, rows, lost, outage }) {
    const { run, guide } = this.player;
    const keys = figure ? keysIn(figure, guide.highlight) : [];
    box.classList.toggle("ds-aside", !figure && !lost.length && rows.every(({ dimmed }) => dimmed));
    box.classList.toggle("ds-meant", Boolean(figure) && (keys.length > 0 || !figure.shapes.some(({ key }) => key)));
    box.classList.toggle("ds-erased-figure", outage === "erased");
    box.style.setProperty("--ds-places", Math.max(columns.length, ...rows.map((row) => row.cells.length), 1));
    const heading = () => h("div", { class: "ds-data-title", role: "row" }, h("div", { role: "cell" }, h("b", {}, labeled(title, outage)), legend ? h("span", {}, legend) : null));
    const header = () => h("div", { class: "ds-data-row", role: "row" }, h("span", { role: "cell" }), ...columns.map((name) => h("span", { class: "ds-column", role: "columnheader" }, name)));
    const lines = (drawn ? [] : rows).map((row, i) => {
      const isOwn = row.label === row.node || !run.names.includes(row.label); // a row can be named after a client
      const down = row.outage === "down" && !isOwn ? "" : row.outage;
      const repeated = rows[i - 1]?.label === row.label;
      return [`${i} ${down} ${repeated} ${JSON.stringify(row)}`, () => dataRow(inRow(run, row), down, repeated, WRAPPING.includes(kind))];
    });
    fillWith(box, [
      [`title ${legend} ${outage}`, heading],
      ...(figure ? [[`figure ${keys} ${JSON.stringify(figure)}`, () => h("div", { class: "ds-drawing", role: "row" }, drawFigure(run, figure, keys))]] : []),
      ...(columns.length ? [[`columns ${columns}`, header]] : []),
      ...lines,
      ...(lost.length ? [[`lost ${lost}`, () => lostRow(lost)]] : []),
    ]);
  }
}

/** Mark the cells that a stop points at, and the rows that it does not, if it points at any data. */
function pointedAt(sections, highlight) {
  if (!highlight) return sections;
  const { nodes, rows: labels, texts, cells } = highlight;
  const marked = sections.map((section) => ({
    ...section,
    rows: section.rows.map((row) => {
      const pointed = cellsNamed(row, [...cells, ...texts.map((text) => [row.label, text])]);
      return { ...row, pointed, meant: pointed.length + row.bad.length > 0 || [...nodes, ...labels].includes(row.label) };
    }),
  }));
  const rows = marked.flatMap((section) => section.rows);
  if (rows.some(({ meant }) => meant)) for (const row of rows) row.dimmed = !row.meant;
  return marked;
}

/** Records that a check says are lost stay in the picture, struck out. */
function lostRow(texts) {
  return h("div", { class: "ds-data-row ds-lost", role: "row" },
    h("b", { role: "rowheader" }, "lost"),
    h("span", { class: "ds-cells", role: "cell" }, ...texts.map((text) => h("s", { class: "ds-entry" }, text))),
  );
}

const groupColour = (number) => `var(--ds-${GROUP_COLOURS[number]})`;

function dataRow({ label, cells, solid = Infinity, markers = [], note, warning, bad, pointed = [], dimmed }, down, repeated, wraps) {
  const unseen = (text) => h("span", { class: "ds-unseen" }, text);
  const entry = (cell, i) => {
    if (!cell) return h("span", { class: "ds-entry ds-free", role: "cell" }, unseen("free"));
    const [text, tag, colour, look] = cell;
    const kinds = ["ds-entry", i >= solid && "ds-dashed", bad.includes(i) && "ds-offending", pointed.includes(i) && "ds-pointed", look && `ds-${look}`].filter(Boolean).join(" ");
    const style = colour < 0 ? null : `--ds-group: ${groupColour(colour)}`;
    return h("span", { class: kinds, role: "cell", title: text, style }, tag ? h("small", {}, tag) : null, text, look ? unseen(` (${look})`) : null, bad.includes(i) ? unseen(" (violates a check)") : null);
  };
  // A marker in the right half is written to the left of its tip, so that it has room.
  const marker = ([text, before], i) => (before > 1 && before * 2 >= cells.length
    ? h("span", { class: "ds-marker ds-before", role: "cell", style: `grid-area: ${i + 2} / 1 / auto / ${before + 2}` }, `${text} ▲`)
    : h("span", { class: "ds-marker", role: "cell", style: `grid-area: ${i + 2} / ${before + 2} / auto / -1` }, `▲ ${text}`));
  const name = down ? [label, " ", h("span", { class: down === "down" ? "ds-state" : "ds-state ds-long" }, `(${down})`)] : [label];
  const remark = note ? h("span", { class: `ds-note${warning ? " ds-warning" : ""}`, role: "cell", style: `grid-column: ${cells.length + 2} / -1` }, note) : null;
  const parts = [...cells.map(entry), remark];
  return h("div", { class: `ds-data-row${down ? " ds-down" : ""}${down === "erased" ? " ds-erased" : ""}${dimmed ? " ds-dimmed" : ""}`, role: "row" },
    h("b", { role: "rowheader" }, ...(repeated ? [unseen(labeled(label, down))] : name)),
    ...(wraps ? [h("span", { class: "ds-cells" }, ...parts)] : parts),
    ...markers.map(marker),
  );
}
