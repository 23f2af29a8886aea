// Gives cells their editors, and keeps those in step with the saved drafts.

import { allCells, idOf, originalOf, pageCode, reviewVerdicts, run } from "./cells.js";
import { button, element } from "./dom.js";
import { checkStorage, Drafts } from "./drafts.js";
import { nameOf } from "./python.js";

const NO_EDITOR = "The editor could not be loaded. Check your connection and reload the page.";

/** Return a function that replaces a cell's code with an editor. Only pages that need it load it. */
export async function loadEditor() {
  const { Editor, KEYS } = await import("./editor.js").catch(() => Promise.reject(new Error(NO_EDITOR)));
  checkStorage();
  return (cell, drafts, source) => {
    const label = `Editor for ${nameOf(cell)}`;
    cell.editor = new Editor({ source, label, pageCode, onEdit: () => save(cell, drafts), onRun: () => cell.querySelector(".run").click() });
    cell.querySelector(".code").replaceWith(cell.editor.dom);
    cell.querySelector(".do").append(element("span", "keys", KEYS));
  };
}

/** Unchanged code is not saved, so that a new release can replace it. */
export function save(cell, drafts) {
  const source = cell.editor.text;
  return drafts.set(idOf(cell), cell.added || source !== originalOf(cell) ? { ...cell.added, source } : null);
}

/** Show in the open editors what is saved, which another tab may have changed. */
export function showDrafts(drafts) {
  const saved = drafts.all();
  for (const cell of allCells()) {
    if (cell.editor && !drafts.isUnsaved(idOf(cell))) cell.editor.text = saved.get(idOf(cell))?.source ?? originalOf(cell);
  }
  reviewVerdicts();
}

/** List the drafts of cells that a new release has removed, until the reader deletes them. */
export function showLeftovers(drafts, isUsed) {
  const leftovers = [...drafts.all()].filter(([id, draft]) => !isUsed(id, draft));
  for (const [id, { source }] of leftovers) {
    const section = element("section", "text leftover", "");
    const remove = () => confirm("Delete this code for good?") && drafts.set(id, null) && section.remove();
    const about = element("p", "told", "You wrote this code in a cell that this page no longer has. Copy what you still need.");
    section.append(about, element("pre", "", source), button("delete", "Delete", remove));
    document.querySelector(".bd-article").append(section);
  }
  if (!leftovers.length) return;
  document.querySelector(".leftover").id = "leftovers";
  const link = element("a", "told", "This page has changed, and some of your code is now at its end.", { href: "#leftovers" });
  document.querySelector(".bd-article section").before(link);
}

// The cells of a lesson get an editor when the reader asks for one, or has a draft.

const lessonDrafts = new Drafts();

export async function change(cell) {
  const addEditor = await loadEditor();
  if (cell.editor) return;
  addEditor(cell, lessonDrafts, lessonDrafts.all().get(idOf(cell))?.source ?? originalOf(cell));
  Object.assign(cell.querySelector(".change"), { className: "restore", textContent: "Restore the original code" });
}

export function restore(cell) {
  if (cell.editor.text !== originalOf(cell) && !confirm("Replace your code in this cell with the code that the lesson came with?")) return undefined;
  cell.editor.text = originalOf(cell);
  save(cell, lessonDrafts);
  return run(cell);
}

/** Earlier releases kept drafts for the life of a tab. */
function migrateTabDraft(cell) {
  const key = `dsviz.code ${location.pathname} ${cell.id}`;
  const source = sessionStorage.getItem(key);
  if (source !== null && lessonDrafts.set(idOf(cell), { source })) sessionStorage.removeItem(key);
}

/** Restored code is not run: it may be what had to be stopped. */
export async function restoreLessonDrafts() {
  const editable = allCells().filter((cell) => cell.querySelector(".change"));
  editable.forEach(migrateTabDraft);
  lessonDrafts.watch(() => showDrafts(lessonDrafts));
  showLeftovers(lessonDrafts, (id) => editable.some((cell) => idOf(cell) === id));
  const saved = lessonDrafts.all();
  for (const cell of editable.filter((one) => saved.has(idOf(one)))) {
    await change(cell);
    cell.querySelector("details").open = true;
    cell.querySelector(".outputs").prepend(element("p", "told", "Your edits were restored but have not been run yet."));
  }
  reviewVerdicts();
}
