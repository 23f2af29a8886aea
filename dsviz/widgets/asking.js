// ---- Asking Python: a click must not vanish when nobody hears it ---------------------------------

const PATIENCE_MS = 2500; // without an answer, after which one is told why

/** Sends messages to the kernel; `tell(text)` says what is the matter, and "" when it is over. */
export class Asking {
  constructor(send, tell) {
    Object.assign(this, { send, tell });
  }

  ask(message) {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      this.tell("Python has not responded yet. If it is busy with another cell or a long run, wait or click ■ in the toolbar to interrupt it. If the kernel was restarted, run this cell again.");
    }, PATIENCE_MS);
    try {
      this.send(message, () => this.answered());
    } catch {
      this.answered();
      this.tell("That did not work because the Python kernel has stopped or was restarted. Run this cell again.");
    }
  }

  /** Python is there: a new state has come, or word that the kernel has dealt with a message. */
  answered() {
    clearTimeout(this.timer);
    this.tell("");
  }
}

/** Send a message of an anywidget; `done` is called when the kernel has dealt with it. */
export function sendTo(model, message, done) {
  const status = ({ content }) => content.execution_state === "idle" && done();
  model.send(message, { iopub: { status } });
}
