// Whether a verdict still describes the code on the page. The web edition uses this too.
// Cells are { id, source }. A note has the hash of each cell at the verdict. What was `judged` comes
// from Python: the `cells` that the verdict depends on, and the `names` that they define and use.

const DEFINITION = /^(?:class|(?:async +)?def) +(\w+).*(?:\n(?:[ \t#].*)?)*/gm;
const HARMLESS = /^(?:check|print|lab\.\w+)\(.*|^\s*#.*/gm;
const AFFECTS_ALL = /\bimport +\*|^while\b/m;

/** FNV-1a. The browser's own hashes are missing on a page that is served without HTTPS. */
function hash(source) {
  let value = 0x811c9dc5;
  for (const letter of source.replace(/^\s*\n/, "").trimEnd()) value = Math.imul(value ^ letter.codePointAt(0), 0x01000193);
  return (value >>> 0).toString(16);
}

export function noteOf(cells) {
  const note = new Map();
  // JupyterLab can give a copy the id of its original.
  for (const { id, source } of cells) note.set(id, (note.get(id) ?? "") + hash(source));
  return Object.fromEntries(note);
}

/** Whether running a cell could define or modify one of these names. When in doubt, it could. */
function mayAffect(source, names) {
  const outside = source.replace(DEFINITION, "$1\n").replace(HARMLESS, "");
  const words = outside.match(/(?<![.\w])\w+\b(?!\()/g) ?? []; // except for those that it only calls
  return words.some((word) => names.includes(word)) || (names.length > 0 && AFFECTS_ALL.test(outside));
}

/** Return a function that tells whether a verdict is for other code than these cells have. */
export function comparingWith(cells) {
  const now = noteOf(cells);
  return (note, judged) => {
    const hasChanged = (id) => note[id] !== now[id];
    return judged.cells.some(hasChanged) || cells.some(({ id, source }) => hasChanged(id) && mayAffect(source, judged.names));
  };
}
