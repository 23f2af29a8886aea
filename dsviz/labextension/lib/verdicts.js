// Notes in a verdict's cell which code the verdict is for, so that the note is saved with it.

import { codeCells, isLab, outputsOf, sourceOf } from "./cells.js";
import { comparingWith, noteOf } from "./old_verdicts.js";

export const BOOKMARK = "dsviz_bookmark";
const CHECKED = "dsviz_checked";
const JUDGES = /^\s*(?:(?:check|lab\.search|your_turn)\(|[%!].*\bdsviz grade\b)/m;

const plain = (cells, sourceThen = sourceOf) => cells.map((cell) => ({ id: cell.id, source: sourceThen(cell) }));
const isList = (value) => Array.isArray(value);

/** The grade that a cell's widget has kept, if any. */
export const gradeOf = (cell) => (cell.getMetadata(BOOKMARK)?.report ? cell.getMetadata(BOOKMARK) : undefined);

export const noteOfPage = (notebook) => noteOf(plain(codeCells(notebook)));

/** Call this as a cell is sent. A lab's check reads the page, and an exercise what the kernel holds. */
export function noteVerdict(notebook, cell, runs) {
  if (!JUDGES.test(sourceOf(cell))) return;
  const isCurrent = (one) => isLab(notebook) || one === cell || one.executionState === "running" || !runs.hasRun(one);
  cell.setMetadata(CHECKED, noteOf(plain(codeCells(notebook), (one) => (isCurrent(one) ? sourceOf(one) : runs.lastSource(one)))));
}

/** What a verdict may depend on, if Python has not said. */
function inDoubt(notebook, cell, note) {
  const cells = codeCells(notebook);
  const above = cells.slice(0, cells.indexOf(cell));
  const names = above.flatMap((one) => [...sourceOf(one).matchAll(/^class (\w+)/gm)].map((found) => found[1]));
  const below = new Set(cells.slice(above.length).map(({ id }) => id));
  return { cells: isLab(notebook) ? Object.keys(note).filter((id) => !below.has(id)) : [cell.id], names };
}

/** Return the cells whose verdicts are for earlier code. */
export function oldVerdicts(notebook) {
  const cells = codeCells(notebook);
  const isOld = comparingWith(plain(cells));
  return cells.filter((cell) => {
    const grade = gradeOf(cell);
    // An edit may have removed the call, but not its verdict.
    const said = grade?.judged ?? outputsOf(cell).find(({ metadata }) => metadata.dsviz_judged)?.metadata.dsviz_judged;
    const hasVerdict = grade || said || JUDGES.test(sourceOf(cell));
    if (!hasVerdict || !outputsOf(cell).some(({ type, data }) => type !== "error" && Object.keys(data).length)) return false;
    const note = grade?.checked ?? cell.getMetadata(CHECKED) ?? noteFromNowOn(notebook, cell);
    return isOld(note, isList(said?.cells) && isList(said.names) ? said : inDoubt(notebook, cell, note));
  });
}

// A verdict that came with the course, or from an earlier release, has no note.
function noteFromNowOn(notebook, cell) {
  const [{ dirty }, note] = [notebook, noteOfPage(notebook)];
  cell.setMetadata(CHECKED, note);
  notebook.dirty = dirty;
  return note;
}
