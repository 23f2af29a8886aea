// What a widget's JavaScript expects of a notebook: state, changes, and somebody who listens.

export class Model {
  /** `heard` is called with each message of the widget. */
  constructor(state, heard) {
    this.state = readable(state);
    this.heard = heard;
    this.listeners = new Map();
  }

  get(name) {
    return this.state[name];
  }

  on(event, listener) {
    this.listeners.set(event, [...(this.listeners.get(event) ?? []), listener]);
  }

  off(event, listener) {
    this.listeners.set(event, (this.listeners.get(event) ?? []).filter((one) => one !== listener));
  }

  send(content, callbacks) {
    // The page says when Python is busy: a widget would speak of the notebook's stop button.
    callbacks?.iopub?.status?.({ content: { execution_state: "idle" } });
    this.heard(content);
  }

  take(state) {
    const changes = readable(state);
    Object.assign(this.state, changes);
    for (const name of Object.keys(changes)) {
      for (const listener of this.listeners.get(`change:${name}`) ?? []) listener();
    }
  }

  /** To draw the same again would take away what the reader has begun to type. */
  takeIfOther(state) {
    if (Object.entries(readable(state)).some(([name, value]) => !same(value, this.state[name]))) this.take(state);
  }
}

function same(one, other) {
  if (!(one instanceof DataView)) return JSON.stringify(one) === JSON.stringify(other);
  const bytes = new Uint8Array(one.buffer, one.byteOffset, one.byteLength);
  return one.byteLength === other.byteLength && bytes.every((byte, i) => byte === other.getUint8(i));
}

/** Bytes come as arrays from Python, and as text from a stored page; widgets read a DataView. */
function readable({ $json = "{}", ...state }) {
  const found = JSON.parse($json);
  for (const [name, value] of Object.entries(state)) {
    let bytes = value;
    if (value?.$bytes !== undefined) bytes = Uint8Array.from(atob(value.$bytes), (one) => one.charCodeAt(0));
    const isBytes = bytes instanceof Uint8Array;
    found[name] = isBytes ? new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength) : value;
  }
  return found;
}
