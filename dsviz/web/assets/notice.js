// One line in the header bar: what Python is doing, or what went wrong.

import { button, element } from "./dom.js";

const line = document.getElementById("python");
let [status, problem, canStop, isBrief] = [[], [], false, false];

function draw() {
  line.replaceChildren(...(problem.length && !canStop ? problem : status)); // Stop must stay in reach
  line.hidden = !line.firstChild;
}

/** Say what is going on, with a button that calls `stop` if there is one. No text: it is over. */
export function showStatus(text, stop) {
  status = [text, stop && button("", "Stop", stop)].filter(Boolean);
  canStop = Boolean(stop);
  draw();
}

/** Say what is going on, and show how far it is, from 0 to 1. Without a share the bar just moves. */
export function showLoading(text, share) {
  status = [text, element("progress", "", "", { ariaLabel: text, ...(share === undefined ? {} : { value: share }) })];
  canStop = false;
  draw();
}

/** Say what went wrong, until the reader closes it or, with `untilNextRun`, runs something. */
export function showProblem(text, { untilNextRun = false } = {}) {
  problem = text ? [text, button("", "Close", () => showProblem())] : [];
  isBrief = untilNextRun;
  draw();
}

export function clearBriefProblem() {
  if (isBrief) showProblem();
}

/** Return a listener that does `work`, and says what went wrong. */
export const showingProblems = (work) => async (...given) => {
  try {
    await work(...given);
  } catch (error) {
    showProblem(error.message);
  }
};
