// The draft of a lab notebook of version 1, which can be read and downloaded, but not run. It is
// saved whole under one id, beside the drafts of its cells. See docs/formats.md.

import { markExported } from "./backup.js";
import { button, download, element } from "./dom.js";
import { Drafts, PAGE } from "./drafts.js";
import { fileCell, notebook as lab, textOf, textSections } from "./notebook.js";

const OLDER = "?older";
const WHOLE = ":notebook";
const NOT_RUN = "Your notebook is not run here because it is version 1 of this lab, whose checks have been removed, but commit 75bfdb57 of the course can run it.";

const drafts = new Drafts(PAGE + OLDER);

/** Return the notebook with the learner's edits and added cells, or null if there is none. */
function editedNotebook(saved) {
  let notebook;
  try {
    notebook = JSON.parse(saved.get(WHOLE).source);
    if (!notebook.cells.every((cell) => typeof cell.id === "string")) return null;
  } catch {
    return null;
  }
  const ids = new Set(notebook.cells.map(({ id }) => id));
  const added = [...saved].filter(([id]) => id !== WHOLE && !ids.has(id));
  const addedWhere = (fits) => added.filter(([, { after }]) => fits(after)).map(([id, { type, source }]) => fileCell(id, type ?? "code", source));
  const cells = notebook.cells.flatMap((cell) => [{ ...cell, source: saved.get(cell.id)?.source ?? cell.source }, ...addedWhere((after) => after === cell.id)]);
  return { ...notebook, cells: [...cells, ...addedWhere((after) => !ids.has(after))] };
}

function downloadNotebook(notebook, saved) {
  download(`${lab.metadata.dsviz.lab}.ipynb`, `${JSON.stringify(notebook, null, 1)}\n`);
  markExported({ drafts: Object.fromEntries([...saved].map(([id, draft]) => [`${drafts.notebook} ${id}`, draft])) });
}

function listing(cell) {
  const section = element("section", "text", "", { id: `cell-${cell.id}` });
  section.append(element("pre", "code", textOf(cell)));
  return section;
}

/** Show the draft in place of the lab if the address asks for it, and return whether it did.
    Otherwise, link to the draft if there is one. */
export async function offerOlderNotebook() {
  const saved = drafts.all();
  const notebook = editedNotebook(saved);
  if (!notebook) return false;
  const [article, about] = [document.querySelector(".bd-article"), document.querySelector(".about-lab")];
  if (location.search !== OLDER) {
    about.append(element("a", "told", "See your notebook from an older release", { href: OLDER }));
    return false;
  }
  const notes = await textSections(notebook.cells.filter((cell) => cell.cell_type !== "code").map((cell) => ({ id: cell.id, source: textOf(cell) })));
  const buttons = element("p", "notebook-buttons", "");
  buttons.append(button("download", "Download the notebook", () => downloadNotebook(notebook, saved)), " ", element("a", "told", "Go to the current lab", { href: location.pathname }));
  about.replaceChildren(element("p", "", NOT_RUN), buttons);
  article.classList.add("older-notebook");
  article.replaceChildren(about, ...notebook.cells.map((cell) => (cell.cell_type === "code" ? listing(cell) : notes.shift())));
  return true;
}
