// The reader's code, in localStorage. Each cell has a key of its own, so two tabs cannot overwrite
// each other's cells, and no key depends on the release of the site. See docs/formats.md.

import { showProblem } from "./notice.js";

export const PREFIX = "dsviz.draft ";
const ROOT = new URL("..", import.meta.url).pathname;
const REFUSED = "This browser is not saving your code, because its storage is full or blocked. Download or copy your code before you leave.";

/** This page's path within the site. Some servers also serve it without ".html". */
export const PAGE = location.pathname.slice(ROOT.length).replace(/\.html$/, "") || "index";

/** The start of this site's real keys, which theme.js adds. */
export const SITE = `${ROOT} `;
const withoutSite = (key) => (key.startsWith(SITE) ? key.slice(SITE.length) : key);

const unsaved = new Set();
addEventListener("beforeunload", (event) => unsaved.size && event.preventDefault());

/** Store a text, or remove the key for null. Return whether the browser did so. */
export function store(key, text) {
  try {
    if (text === null) localStorage.removeItem(key);
    else localStorage.setItem(key, text);
    return localStorage.getItem(key) === text; // the stand-in from theme.js keeps nothing
  } catch {
    return false;
  }
}

export const isDraft = (value) => typeof value?.source === "string";

/** Return the drafts whose keys begin with `prefix`, by the rest of the key. */
export function storedDrafts(prefix = PREFIX) {
  const found = new Map();
  for (const key of Object.keys(localStorage).map(withoutSite).filter((one) => one.startsWith(prefix)).sort()) {
    try {
      const draft = JSON.parse(localStorage.getItem(key));
      if (isDraft(draft)) found.set(key.slice(prefix.length), draft);
    } catch {
      // Something else wrote this key.
    }
  }
  return found;
}

/** Warn before the reader starts to type if nothing can be saved. */
export function checkStorage() {
  if (!store("dsviz.probe", "x".repeat(1000))) showProblem(REFUSED);
  store("dsviz.probe", null);
}

/** The drafts of one notebook, by cell id. A draft is { source }; an added cell also has `type`,
    and the id of the cell that it comes `after`. */
export class Drafts {
  constructor(notebook = PAGE) {
    this.notebook = notebook;
    this.prefix = `${PREFIX}${notebook} `;
  }

  all() {
    return storedDrafts(this.prefix);
  }

  /** Return the drafts of code as { id, source }. */
  cells() {
    return [...this.all()].filter(([, { type = "code" }]) => type === "code").map(([id, { source }]) => ({ id, source }));
  }

  /** Save a draft, or remove it for null. Return whether that worked, and warn if it did not. */
  set(id, draft) {
    const key = this.prefix + id;
    const saved = store(key, draft && JSON.stringify(draft));
    if (saved) unsaved.delete(key);
    else {
      unsaved.add(key);
      showProblem(REFUSED);
    }
    dispatchEvent(new Event("drafts-kept"));
    return saved;
  }

  /** Whether the page has newer code for a cell than the storage. */
  isUnsaved(id) {
    return unsaved.has(this.prefix + id);
  }

  /** Call `listener` whenever another tab may have changed a draft. A tab that was frozen misses
      the storage event, so it also looks when it comes back. */
  watch(listener) {
    addEventListener("storage", ({ key }) => key && withoutSite(key).startsWith(this.prefix) && listener());
    addEventListener("pageshow", ({ persisted }) => persisted && listener());
    document.addEventListener("resume", listener);
  }
}
