// Completes attributes: those of the Node API, and those that the code on the page uses.

import { syntaxTree } from "./libraries/codemirror.js";

let api; // dsviz/web/_completions.py writes it

const PATTERNS = {
  self: /\bself\.(\w+) *(?:=|,)|^ +def (\w+)\(self|^ {4}(\w+) = /gm,
  msg: /\bmsg\.(\w+)/g,
};

function namesIn(code, owner) {
  const found = PATTERNS[owner] ? [...code.matchAll(PATTERNS[owner])] : [];
  return new Set(found.map((match) => match.slice(1).find(Boolean)).filter((name) => !name.startsWith("on_")));
}

export async function completeAttribute(context, pageCode) {
  const typed = context.matchBefore(/[\w.]+\.\w*/);
  if (!typed || ["Comment", "String"].includes(syntaxTree(context.state).resolveInner(context.pos, -1).name)) return null;
  api ??= fetch(new URL("completions.json", import.meta.url)).then((found) => found.json()).catch(() => ({}));
  const dot = typed.text.lastIndexOf(".");
  const [owner, start] = [typed.text.slice(0, dot), typed.text.slice(dot + 1)];
  const known = new Map(Object.entries(await api)).get(owner);
  if (!known) return null;
  const names = namesIn(pageCode(), owner);
  for (const name of [start, ...known.map(({ label }) => label)]) names.delete(name);
  const options = [...known.map((option) => ({ ...option, boost: 1 })), ...[...names].map((label) => ({ label }))];
  return { from: typed.from + dot + 1, options, validFor: /^\w*$/ };
}
