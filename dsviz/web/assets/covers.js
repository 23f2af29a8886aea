// The text that discusses a folded result stays covered until that is shown, and then stays open.

import { cover, uncover } from "./cover.js";

const UNCOVERED = `dsviz.uncovered ${location.pathname}`;
const FOUND = "dsviz.found"; // the words of the search result that was clicked

const texts = [...document.querySelectorAll(".text[data-results]")];
const coveredCode = new Set(document.querySelectorAll(".cell[data-results]:has(> details[open])"));
const uncovered = () => localStorage.getItem(UNCOVERED)?.split(" ") ?? [];

function open(text) {
  if (text.contains(document.activeElement)) Object.assign(text, { tabIndex: -1 }).focus({ preventScroll: true });
  uncover(text);
  try {
    localStorage.setItem(UNCOVERED, [...new Set([...uncovered(), text.id])].join(" "));
  } catch {
    // With a full storage, it stays open for this visit.
  }
}

const isWaiting = (text) => text.dataset.results.split(" ").some((id) => document.getElementById(`cell-${id}`)?.matches(".hidden"));

/** Call this when a result has been shown. */
export function updateCovers() {
  for (const text of texts) if (text.querySelector(".ds-cover") && !isWaiting(text)) open(text);
  for (const cell of coveredCode) {
    if (isWaiting(cell) && cell.matches(".hidden")) continue;
    cell.querySelector("details").open ||= innerWidth >= 640; // as page.js has it
    coveredCode.delete(cell);
  }
}

/** A search result leads to a heading, so open what matches in that section. */
function openWhatWasFound() {
  const [longest] = sessionStorage.getItem(FOUND)?.split(" ").sort((a, b) => b.length - a.length) ?? [];
  sessionStorage.removeItem(FOUND);
  let section;
  for (const block of document.querySelectorAll(".text > :is(h1, h2, h3, h4, .ds-covered)")) {
    if (block instanceof HTMLHeadingElement) section = `#${block.id}`;
    else if (section === location.hash && longest && block.textContent.includes(longest)) open(block.parentElement);
  }
}

document.documentElement.classList.toggle("has-until-found", "onbeforematch" in document.body);
for (const text of texts) if (isWaiting(text) && !uncovered().includes(text.id)) cover(text, Number(text.dataset.keep), () => open(text));
for (const cell of coveredCode) cell.querySelector("details").open = false;
openWhatWasFound();
addEventListener("hashchange", openWhatWasFound);
