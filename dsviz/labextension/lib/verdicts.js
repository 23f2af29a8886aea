// Notes in a verdict's cell which code the verdict is for, so that the note is saved with it.

import { codeCells, isLab, outputsOf, sourceOf } from "./cells.js";
import { comparingWith, noteOf } from "./old_verdicts.js";

export const BOOKMARK = "dsviz_bookmark";
const CHECKED = "dsviz_checked";
export const GRADES = /^\s*[%!].*\bdsviz grade\b/m;
const JUDGES = /^\s*(?:check|lab\.search|your_turn)\(/m;
const MAY_JUDGE = /\b(?:check|search|your_turn)\(/;

const plain = (cells, sourceThen = sourceOf) => cells.map((cell) => ({ id: cell.id, source: sourceThen(cell) }));
const isList = (value) => Array.isArray(value);

/** The grade that a cell's widget has kept, if any. */
export const gradeOf = (cell) => (cell.getMetadata(BOOKMARK)?.report ? cell.getMetadata(BOOKMARK) : undefined);

export const noteOfPage = (notebook) => noteOf(plain(codeCells(notebook)));

/** Call this as a cell is sent. A lab's check reads the page, an exercise the kernel, and the command the file. */
export function noteVerdict(notebook, cell, runs, noteOfFile) {
  if (GRADES.test(sourceOf(cell)) && noteOfFile) return cell.setMetadata(CHECKED, { ...noteOfFile, [cell.id]: noteOfPage(notebook)[cell.id] });
  if (!MAY_JUDGE.test(sourceOf(cell)) && !cell.getMetadata(CHECKED)) return undefined;
  const isCurrent = (one) => isLab(notebook) || one === cell || one.executionState === "running" || !runs.hasRun(one);
  return cell.setMetadata(CHECKED, noteOf(plain(codeCells(notebook), (one) => (isCurrent(one) ? sourceOf(one) : runs.lastSource(one)))));
}

/** What a verdict may depend on, if Python has not said. */
function inDoubt(notebook, cell, note) {
  const cells = codeCells(notebook);
  const above = cells.slice(0, cells.indexOf(cell));
  const names = above.flatMap((one) => [...sourceOf(one).matchAll(/^class (\w+)/gm)].map((found) => found[1]));
  const below = new Set(cells.slice(above.length).map(({ id }) => id));
  if (!above.some(({ id }) => id === "given")) below.add("given"); // the grader has its own
  return { cells: isLab(notebook) ? Object.keys(note).filter((id) => !below.has(id)) : [cell.id], names };
}

/** The cell that the grader now takes for each name. A later check may have passed with another answer. */
function chosenCells(cells) {
  const records = cells.flatMap(outputsOf).map(({ metadata }) => metadata.dsviz).filter((record) => isList(record?.cells));
  const entries = records.sort((a, b) => a.time - b.time).flatMap((record) => record.cells).filter((entry) => isList(entry?.defines));
  return new Map(entries.flatMap(({ id, defines }) => defines.map((name) => [name, id])));
}

/** Return the cells whose verdicts are for earlier code. */
export function oldVerdicts(notebook) {
  const cells = codeCells(notebook);
  const [isOld, chosen] = [comparingWith(plain(cells)), chosenCells(cells)];
  return cells.filter((cell) => {
    const grade = gradeOf(cell);
    // An edit may have removed the call, but not its verdict.
    const said = grade?.judged ?? outputsOf(cell).find(({ metadata }) => metadata.dsviz_judged)?.metadata.dsviz_judged;
    const hasVerdict = grade || said || JUDGES.test(sourceOf(cell)) || GRADES.test(sourceOf(cell));
    if (!hasVerdict || !outputsOf(cell).some(({ type, data }) => type !== "error" && Object.keys(data).length)) return false;
    const note = grade?.checked ?? cell.getMetadata(CHECKED) ?? noteFromNowOn(notebook, cell);
    if (said?.passed && Object.entries(said.chosen ?? {}).some(([name, id]) => (chosen.get(name) ?? id) !== id)) return true;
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
