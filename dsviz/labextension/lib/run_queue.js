// Keeps a notebook's runs in order while one of them waits for a plan, or for the cells above it.

import { interceptExecution } from "./internals.js";

const queues = new WeakMap(); // by session: the last turn, which resolves to a problem if it had one
const starters = new WeakMap(); // by cell

/** Call `work(problem)` after all earlier work, with the problem of the last one. It must not reject. */
export function inTurn(session, work) {
  const turn = Promise.resolve(queues.get(session)).then(work);
  queues.set(session, turn);
  turn.then(() => queues.get(session) === turn && queues.delete(session));
  return turn;
}

async function onExecute(cell, session, execute) {
  const starter = starters.get(cell);
  starters.delete(cell);
  if (starter?.hasTurn || !(starter || queues.has(session))) return execute();
  let reply;
  const start = () => (reply = execute());
  cell.model.executionState = "running";
  // As in Jupyter, a run that waits behind a failure is dropped.
  await inTurn(session, (problem) => problem ?? (starter ? starter.decide(start) : void (cell.isDisposed || start())));
  if (!reply && !cell.isDisposed) cell.model.executionState = "idle";
  return reply;
}

/** From now on, every run waits for its turn. Any code cell serves to reach Jupyter's class. */
export const watchRuns = (cell) => interceptExecution(cell, onExecute);

async function withStarter(cell, starter, run) {
  watchRuns(cell);
  starters.set(cell, starter);
  try {
    return await run();
  } finally {
    if (starters.get(cell) === starter) starters.delete(cell);
  }
}

/** When `run()` is about to execute a cell, call `decide(start)` in its turn instead. */
export const runIfDecided = (cell, decide, run) => withStarter(cell, { decide }, run);

/** Let `run()` execute a cell at once. Only the work whose turn it is may do that. */
export const runNow = (cell, run) => withStarter(cell, { hasTurn: true }, run);
