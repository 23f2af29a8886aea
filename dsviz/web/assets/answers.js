// The reader's answers, in the browser's storage. Each open page has a Python with a copy of them.

export const ANSWERS = "dsviz.answers";
let seen = {}; // what this page's Python knows to be stored

function entriesIn(text) {
  try {
    return { ...JSON.parse(text) };
  } catch {
    return {}; // the key is missing, or holds something else
  }
}

/** A tab of an earlier release may still add answers to the key without a path. See theme.js. */
const earlierAnswers = () => entriesIn(localStorage[ANSWERS]);

/** Return the answers of all pages. */
export function storedAnswers() {
  const all = { ...earlierAnswers(), ...entriesIn(localStorage.getItem(ANSWERS)) };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== null));
}

/** Return the text to store for these answers. A null keeps an earlier one from coming back. */
export function answersText(all) {
  const removed = Object.keys(earlierAnswers()).filter((name) => all[name] === undefined);
  return JSON.stringify({ ...all, ...Object.fromEntries(removed.map((name) => [name, null])) });
}

/** Return what Python starts with, as JSON. */
export function loadAnswers() {
  seen = storedAnswers();
  return JSON.stringify(seen);
}

/** Return, as JSON, what others have stored since Python was last told, if anything. A null is a removal. */
export function newAnswers() {
  const [before, now] = [seen, storedAnswers()];
  const names = Object.keys({ ...before, ...now }).filter((name) => JSON.stringify(before[name]) !== JSON.stringify(now[name]));
  seen = now;
  return names.length ? JSON.stringify(Object.fromEntries(names.map((name) => [name, now[name] ?? null]))) : undefined;
}

/** Store what Python has changed, which is in the same form. Return whether that worked. */
export function keepAnswers(text) {
  const changes = Object.fromEntries(Object.entries(JSON.parse(text)).map(([name, value]) => [name, value ?? undefined]));
  if (!store({ ...storedAnswers(), ...changes })) return false;
  seen = { ...seen, ...changes };
  dispatchEvent(new Event("answers-kept"));
  return true;
}

/** Store entries that do not come from Python. An undefined value removes one. */
export function changeAnswers(changes) {
  // Later, so that a link that was just clicked is not redrawn before the browser has followed it.
  setTimeout(() => dispatchEvent(new Event("answers-kept")));
  return store({ ...storedAnswers(), ...changes });
}

function store(all) {
  try {
    localStorage.setItem(ANSWERS, answersText(all));
    if (localStorage.getItem(ANSWERS) === null) return false; // the stand-in from theme.js
  } catch {
    return false;
  }
  return true;
}
