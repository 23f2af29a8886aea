// The search dialog. Pagefind's scripts and index are loaded when it is first opened.

const SITE = new URL("../", import.meta.url);
const BUNDLE = new URL("search/", SITE);
const FAILED = "Search could not be loaded. Check your connection and try again.";

const dialog = document.getElementById("search");
let loaded;

function load(tag, properties) {
  return new Promise((onload, onerror) => document.head.append(Object.assign(document.createElement(tag), { ...properties, onload, onerror })));
}

/** Return a function that corrects a query. Pagefind would shorten an unknown word until something matches. */
async function loadSpelling() {
  const [words, { closest, distance }] = await Promise.all([fetch(new URL("words.json", BUNDLE)).then((found) => found.json()), import("./libraries/spelling.js")]);
  const corrected = (word) => {
    if (words.some((one) => one.startsWith(word))) return word;
    const nearest = closest(word, words);
    return distance(word, nearest) <= (word.length > 5 ? 2 : 1) ? nearest : null;
  };
  return (query) => {
    const typed = query.toLowerCase().split(/([a-z]{3,})/);
    const parts = typed.map((part, index) => (index % 2 ? corrected(part) : part));
    return parts.includes(null) ? `"${query.replaceAll('"', "")}"` : parts.join(""); // in quotes, it has to match exactly
  };
}

async function loadPagefind() {
  const [processTerm] = await Promise.all([loadSpelling(), load("link", { rel: "stylesheet", href: new URL("pagefind-ui.css", BUNDLE) }), load("script", { src: new URL("pagefind-ui.js", BUNDLE) })]);
  const close = Object.assign(document.createElement("button"), { type: "button", className: "close", textContent: "Close" });
  const element = document.createElement("div");
  dialog.replaceChildren(element, close);
  new window.PagefindUI({
    element,
    bundlePath: BUNDLE.pathname,
    processResult: (result) => ({ ...result, meta: { ...result.meta, url: new URL(result.meta.url, SITE).href } }),
    processTerm,
    pageSize: 8,
    showImages: false,
    // With the defaults, a short section that mentions a term beats the one that explains it.
    ranking: { pageLength: 0, termSaturation: 2, metaWeights: { title: 1, url: 0 } },
    translations: { placeholder: "Search the course" },
  });
}

async function open() {
  for (const other of document.querySelectorAll("dialog[open]")) other.close();
  dialog.showModal();
  try {
    await (loaded ??= loadPagefind());
    dialog.querySelector("input").select();
  } catch {
    loaded = null;
    dialog.textContent = FAILED;
  }
}

document.addEventListener("click", ({ target }) => {
  const marks = target.closest("#search a")?.closest("li").querySelectorAll("mark");
  if (marks) sessionStorage.setItem("dsviz.found", [...marks].map(({ textContent }) => textContent).join(" ")); // for covers.js
  if (target.closest(".search-button__button")) open();
  else if (target === dialog || target.closest("#search a, #search .close")) dialog.close();
});

addEventListener("keydown", (event) => {
  if (event.key !== "k" || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  open();
}, true);
