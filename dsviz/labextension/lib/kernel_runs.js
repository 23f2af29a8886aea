// Which cells this kernel has run. The stored counts cannot say, because notebooks come with them.

import { codeCells, hasFailed, isOurs, sourceOf } from "./cells.js";

const ENDED = ["restarting", "autorestarting", "dead"];

const firstLine = (source) => source.trim().split("\n", 1)[0];

export class KernelRuns extends EventTarget {
  #context;
  #sources = new Map(); // by cell id, as each was last run
  #earlier = new Map(); // by cell id: what `#sources` was when that cell last ran
  #running; // a request, with its cell
  #interrupt = new AbortController();

  /** Grows whenever something has run, or the kernel has ended. */
  version = 0;

  constructor(context) {
    super();
    this.#context = context;
    const { sessionContext } = context;
    sessionContext.iopubMessage.connect((_, { header, parent_header: { msg_id: request }, content }) => {
      if (header.msg_type === "execute_input") this.#running = { request, cell: this.#record(content.code, content.execution_count) };
      else if (content.execution_state === "idle" && this.#running?.cell && request === this.#running.request) {
        this.dispatchEvent(new CustomEvent("finished", { detail: this.#running.cell }));
      }
    });
    sessionContext.statusChanged.connect((_, status) => ENDED.includes(status) && this.#clear());
    sessionContext.kernelChanged.connect((_, { newValue: kernel }) => {
      this.#clear();
      if (kernel) this.#readHistory(kernel).catch(() => {}); // it ended before it could answer
    });
  }

  /** The source with which a cell last ran, if it has run. */
  lastSource(cell) {
    return this.#sources.get(cell.id);
  }

  hasRun(cell) {
    return this.#sources.has(cell.id);
  }

  isEdited(cell) {
    return this.hasRun(cell) && this.lastSource(cell) !== sourceOf(cell).trim();
  }

  isUpToDate(cell) {
    return this.hasRun(cell) && !this.isEdited(cell) && !hasFailed(cell);
  }

  get isFresh() {
    return !this.#sources.size;
  }

  /** Whether a cell's code differs from what the kernel had of it when `user` last ran. */
  hasChangedSince(cell, user) {
    const then = this.#earlier.get(user.id)?.get(cell.id);
    return then !== undefined && then !== sourceOf(cell).trim();
  }

  /** A signal that ends at the next interrupt, which an idle kernel would not report. */
  get untilInterrupted() {
    return this.#interrupt.signal;
  }

  noteInterrupt() {
    this.#interrupt.abort();
    this.#interrupt = new AbortController();
  }

  // A kernel outlives the page that started it.
  async #readHistory(kernel) {
    await this.#context.ready;
    if (!isOurs(this.#context.model)) return;
    const { content } = await kernel.requestHistory({ hist_access_type: "range", session: 0, start: 1, raw: true, output: false });
    for (const [, count, code] of content.history ?? []) this.#record(code, count, true);
  }

  #record(code, count, isEarlier = false) {
    const cells = codeCells(this.#context.model);
    const isThisRun = (cell) => cell.executionCount === count || cell.executionState === "running";
    const same = cells.filter((cell) => sourceOf(cell).trim() === code.trim());
    const edited = cells.filter((cell) => firstLine(sourceOf(cell)) === firstLine(code));
    const cell = same.find(isThisRun) ?? same[0] ?? edited.find(isThisRun) ?? (isEarlier && edited.length === 1 ? edited[0] : undefined);
    if (cell) {
      this.#earlier.set(cell.id, new Map(this.#sources));
      this.#sources.set(cell.id, code.trim());
    }
    this.#changed();
    return cell;
  }

  #clear() {
    this.#sources.clear();
    this.#earlier.clear();
    this.#changed();
  }

  #changed() {
    this.version += 1;
    this.dispatchEvent(new Event("change"));
  }
}
