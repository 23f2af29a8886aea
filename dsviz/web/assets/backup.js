// A browser may delete the reader's work, so this keeps track of which work is also in a file, and
// shows a reminder when some has been only in the browser for a while. See docs/web.md.

import { storedAnswers } from "./answers.js";
import { store, storedDrafts } from "./drafts.js";

const KEY = "dsviz.backup";
const MANY_ANSWERS = 15; // about two lessons
const MINUTE = 60_000;
const [GRACE, QUIET_AFTER_EXPORT, QUIET_AFTER_REFUSAL] = [15 * MINUTE, 60 * MINUTE, 24 * 60 * MINUTE];

const reminder = document.getElementById("backup");

export const storedWork = () => ({ answers: storedAnswers(), drafts: Object.fromEntries(storedDrafts()) });

function checksum(value) {
  let sum = 0;
  for (const character of JSON.stringify(value)) sum = (Math.imul(sum, 16777619) ^ character.codePointAt(0)) >>> 0;
  return sum;
}

/** Passed steps are left out: a downloaded notebook lacks them, but its code passes them again. */
function checksums({ answers = {}, drafts }) {
  const entries = [...Object.entries(answers).filter(([name]) => !name.includes("/lab/")), ...Object.entries(drafts)];
  return new Map(entries.map(([name, value]) => [name, checksum(value)]));
}

/** `exported` has the checksums of what is in a file, and `since` the time when other work appeared. */
function state() {
  try {
    return { ...JSON.parse(localStorage.getItem(KEY)) };
  } catch {
    return {}; // something else wrote this key
  }
}

const update = (changes) => store(KEY, JSON.stringify({ ...state(), ...changes }));

function review() {
  const { exported, since, quietUntil } = state();
  const work = storedWork();
  const unsaved = [...checksums(work)].filter(([name, sum]) => exported?.[name] !== sum);
  const isAtRisk = unsaved.length >= MANY_ANSWERS || unsaved.some(([name]) => name in work.drafts);
  if (since && !isAtRisk) update({ since: null });
  // Firefox asks the reader about persistence, so it is not requested on every page.
  if (!since && isAtRisk && update({ since: Date.now() })) navigator.storage?.persist?.().catch(() => {});
  reminder.hidden = !(isAtRisk && since && Date.now() >= Math.max(since + GRACE, quietUntil ?? 0));
}

/** Note that the reader has a file with this work, given in the form of `storedWork`. */
export function markExported(work) {
  const [inFile, { exported, quietUntil }] = [checksums(work), state()];
  const safe = [...checksums(storedWork())].filter(([name, sum]) => [inFile.get(name), exported?.[name]].includes(sum));
  update({ exported: Object.fromEntries(safe), quietUntil: Math.max(quietUntil ?? 0, Date.now() + QUIET_AFTER_EXPORT) });
  review();
}

reminder.querySelector(".later").onclick = () => {
  update({ quietUntil: Date.now() + QUIET_AFTER_REFUSAL });
  review();
};

let pause;

function reviewSoon() {
  clearTimeout(pause);
  pause = setTimeout(review, 500); // not at every keystroke
}

for (const event of ["storage", "answers-kept", "drafts-kept"]) addEventListener(event, reviewSoon);
setInterval(review, MINUTE);
review();
