// A lab as a notebook file: its cells, Download, and Open.

import { markExported } from "./backup.js";
import { idOf, originalOf } from "./cells.js";
import { chooseFile, counted, download, element } from "./dom.js";
import { Drafts } from "./drafts.js";
import { showingProblems, showProblem } from "./notice.js";
import { ask, lesson, withBusyNotice } from "./python.js";
import { isSketch, savedSketch, saveSketch, sketchCells } from "./sketch.js";

export const { notebook } = lesson.lab;
export const drafts = new Drafts();
const SLUG = notebook.metadata.dsviz.lab;

export const textOf = (cell) => [cell.source].flat().join("");

export async function textSections(cells) {
  const { markdown } = cells.length ? await import("./libraries/markdown.js") : {};
  const sections = cells.map(({ id, source }) => element("section", "text", "", { id: `cell-${id}`, innerHTML: markdown.render(source) }));
  const toLessons = sections.flatMap((section) => [...section.querySelectorAll("a[href^='../']")]);
  for (const link of toLessons) link.pathname = link.pathname.replace(/\.ipynb$/, ".html");
  return sections;
}

/** Return a cell that the learner added, in the format of a notebook file. */
export function fileCell(id, type, source) {
  const common = { id, metadata: {}, source };
  return type === "code" ? { cell_type: "code", ...common, execution_count: null, outputs: [] } : { cell_type: "markdown", ...common };
}

/** Return ids for added cells. They sort in the order of their creation, and differ between tabs. */
export function newCellIds(count) {
  const unique = `${Date.now().toString(36)}-${Math.random().toString(36).slice(2, 6)}`;
  return Array.from({ length: count }, (_, index) => `added-${unique}-${String(index).padStart(4, "0")}`);
}

const sections = () => [...document.querySelectorAll(".bd-article > section[id^='cell-']")];

function cellOf(section) {
  const { added, editor } = section;
  const own = notebook.cells.find(({ id }) => id === idOf(section));
  if (!added) return editor ? { ...own, source: editor.text } : own;
  return fileCell(idOf(section), added.type, editor?.text ?? added.source);
}

/** Note that a file has what the page shows. That leaves out the drafts of removed cells. */
function markInFile(sketch) {
  const shown = sections().map(idOf);
  const entries = [...drafts.all()].filter(([id]) => shown.includes(id));
  const answers = Object.fromEntries(Object.entries(sketch).map(([part, text]) => [`${SLUG}/sketch/${part}`, text]));
  markExported({ answers, drafts: Object.fromEntries(entries.map(([id, draft]) => [`${drafts.notebook} ${id}`, draft])) });
}

function downloadNotebook() {
  const cells = sections().map(cellOf).flatMap((cell) => (cell.id === "sketch" ? [cell, ...sketchCells(SLUG)] : [cell]));
  download(`${SLUG}.ipynb`, `${JSON.stringify({ ...notebook, cells }, null, 1)}\n`);
  markInFile(savedSketch(SLUG));
}

/** Return how many cells hold work of the learner's that is not among these sources. */
function countReplaced(sources) {
  const isWork = (section) => section.added || (section.editor && section.editor.text !== originalOf(section));
  const written = sections().filter(isWork).map((section) => textOf(cellOf(section)));
  return written.filter((source) => source.trim() && !sources.includes(source)).length;
}

async function openNotebook(file, showWork) {
  const { maxBytes } = lesson.lab;
  if (file.size > maxBytes) throw new Error(`${file.name} is larger than ${maxBytes / 1e6} MB. Clear its outputs in JupyterLab, and save it again.`);
  const content = new Uint8Array(await file.arrayBuffer());
  const found = JSON.parse(await withBusyNotice(() => ask("open", { name: file.name, content })));
  if (found.problem) throw new Error(found.problem);
  const { sketch = {} } = found.added.find(isSketch) ?? {};
  const added = found.added.filter((one) => !isSketch(one)).map(({ type, after, source }) => ({ type, after, source }));
  const replacesSketch = Object.entries(savedSketch(SLUG)).some(([part, text]) => part in sketch && sketch[part] !== text);
  const replaced = countReplaced([...Object.values(found.answers), ...added.map(({ source }) => source)]) + replacesSketch;
  if (replaced && !confirm(`This replaces your work in ${counted(replaced, "cell")} of this page. To keep it, cancel and download the notebook first. Continue?`)) return;
  showProblem(`Opened ${file.name}. None of its code has been run.`, { untilNextRun: true });
  await showWork({ answers: found.answers, added });
  saveSketch(SLUG, sketch);
  markInFile(sketch);
}

/** `showWork` is called with the answers and the added cells of a notebook that was opened. */
export function connectNotebookButtons(showWork) {
  const open = showingProblems((file) => openNotebook(file, showWork));
  for (const button of document.querySelectorAll("button.download")) button.onclick = downloadNotebook;
  for (const button of document.querySelectorAll("button.open")) button.onclick = () => chooseFile(".ipynb", open);
}
