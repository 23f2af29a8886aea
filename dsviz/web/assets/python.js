// The page's side of Python, which runs in a worker: starts it, asks it, and stops it.

import { keepAnswers, loadAnswers, newAnswers } from "./answers.js";
import { download } from "./dom.js";
import { clearBriefProblem, showLoading, showProblem, showStatus } from "./notice.js";
import { onProgress as onAnswers } from "./progress.js";
import { setBusy, snapshotCache } from "./offline.js";

const PATIENCE_MS = 1000; // after which a reader who waits is told why
const NOT_STARTED = "Python could not be loaded, so the code cannot run. Check your connection and reload the page.";

export const lesson = JSON.parse(document.getElementById("lesson").textContent);

/** How long Python may work without reporting progress. Some lessons run long experiments. */
const LIMIT_SECONDS = lesson.lab ? 60 : 300;

const asked = new Map();
const listeners = [];
let [worker, ready, count, waiting, patience] = [null, null, 0, 0, 0];
let [running, silentSeconds] = [null, 0];

/** What a request fails with when the worker is replaced. `cell` is the number of what was running. */
export class StoppedError extends Error {}

export const isStarted = () => ready !== null;

/** Call `listener` with all that Python says without being asked. */
export function listen(listener) {
  listeners.push(listener);
}

/** Return a name for a cell, from the heading above it. */
export function nameOf(cell) {
  const isAbove = (heading) => heading.compareDocumentPosition(cell) & Node.DOCUMENT_POSITION_FOLLOWING;
  const heading = cell && [...document.querySelectorAll(".bd-article .text :is(h1, h2, h3)")].findLast(isAbove);
  const label = cell?.dataset.label ?? "the cell";
  return heading ? `${label} under “${heading.textContent.replace(/#$/, "")}”` : label;
}

function showDownload(share) {
  const megabytes = Object.values(lesson.downloads).reduce((sum, bytes) => sum + bytes) / 1e6;
  if (share < 1) showLoading(`Loading Python (${megabytes.toFixed(1)}\u00a0MB)`, share);
  else showLoading("Starting Python");
}

async function start() {
  const began = performance.now();
  showDownload(0);
  const ran = [...document.querySelectorAll(".cell")].map((cell) => cell.lastRun).filter((run) => run?.source !== undefined);
  const about = JSON.stringify({ ...lesson, edits: ran.map(({ cell, source }) => [cell, source]) });
  try {
    worker = new Worker(new URL("worker.js", import.meta.url), { type: "module" });
    worker.onmessage = ({ data }) => heard(data);
    const broken = new Promise((_, fail) => worker.addEventListener("error", fail));
    const started = post("start", { lesson: about, answers: loadAnswers(), sizes: lesson.downloads, cacheName: snapshotCache() });
    document.documentElement.dataset.start = await Promise.race([broken, started]);
    performance.measure("python", { start: began });
    document.documentElement.dataset.python = "ready";
    shareAnswers();
  } catch (cause) {
    worker?.terminate(); // its other downloads would go on reporting progress
    console.error(cause);
    throw new Error(NOT_STARTED, { cause });
  } finally {
    showStatus();
  }
}

function post(what, more, onProgress) {
  count += 1;
  const id = count;
  setBusy(true);
  worker.postMessage({ id, do: what, ...more });
  return new Promise((done, fail) => asked.set(id, { done, fail, onProgress }));
}

/** Start Python, unless that has been done. */
export function startPython() {
  return (ready ??= start());
}

/** Replace the worker. Interrupting it would need headers that GitHub Pages cannot send.
    `explain` turns the name of the running cell into a message. */
function restart(explain) {
  worker.onmessage = null;
  worker.terminate();
  delete document.documentElement.dataset.python;
  const name = nameOf(document.querySelector(`[data-cell="${running}"]`));
  const error = Object.assign(new StoppedError(explain(name)), { cell: running });
  for (const { fail } of asked.values()) fail(error);
  asked.clear();
  running = null;
  clearTimeout(patience);
  for (const listener of listeners) listener({ restarted: true });
  ready = start();
  ready.catch(({ message }) => showProblem(message));
}

// This counts ticks instead of reading a clock, so that a suspended laptop does not use up the limit.
setInterval(() => {
  const isWorking = asked.size > 0 && document.documentElement.dataset.python;
  silentSeconds = isWorking ? silentSeconds + 1 : 0;
  if (silentSeconds > LIMIT_SECONDS) restart((cell) => `Python was stopped after ${LIMIT_SECONDS} seconds in ${cell}. Look for an endless loop in the code that it runs.`);
}, 1000);

/** Let Python do one of the things that worker.js lists, and return the result. `onProgress` is
    called with the share that is done, if Python reports it. */
export async function ask(what, more = {}, onProgress = null) {
  await startPython();
  shareAnswers();
  return post(what, more, onProgress);
}

/** Tell Python what another tab or an import has saved, so that no click here undoes that. */
function shareAnswers() {
  const changes = document.documentElement.dataset.python && newAnswers();
  if (changes) post("answers", { changes }).catch(() => {}); // a new Python starts with all of them
}

onAnswers(shareAnswers);
document.addEventListener("resume", shareAnswers);

/** Do `work`, for which the reader waits, and offer to stop it. */
export async function withBusyNotice(work) {
  clearBriefProblem();
  await startPython();
  const stop = () => restart((cell) => `You stopped ${cell}. Your code is unchanged.`);
  if (!waiting) patience = setTimeout(() => showStatus("Python is running …", stop), PATIENCE_MS);
  waiting += 1;
  try {
    return await work();
  } finally {
    waiting -= 1;
    if (!waiting && document.documentElement.dataset.python) {
      clearTimeout(patience);
      showStatus();
    }
  }
}

function heard(data) {
  silentSeconds = 0;
  if (data.downloaded) return showDownload(data.downloaded);
  if ("running" in data) return (running = data.running);
  if (data.progress) return asked.values().next().value?.onProgress?.(data.progress); // it works in order
  if (data.files) return data.files.forEach((file) => download(file.name, file.data));
  if (data.isFatal && document.documentElement.dataset.python) return restart((cell) => `Python crashed in ${cell}, and is restarting. Look for endless recursion, or for data that grows without end.`);
  if (data.answers && !keepAnswers(data.answers)) showProblem("Your answers will be lost when you leave this page. To keep them, allow this site to store data.");
  if (!data.done) return listeners.forEach((listener) => listener(data));
  const { done, fail } = asked.get(data.done);
  asked.delete(data.done);
  setBusy(asked.size > 0);
  if (data.error === undefined) done(data.result);
  else fail(new Error(data.error));
}
