// What every page has around its text: progress in the sidebar, search, and printing.

import { element } from "./dom.js";
import { showPath } from "./path.js";
import { labProgress, onProgress, progress } from "./progress.js";
import "./print.js";
import "./search.js";
import "./transfer.js";

const labOf = (link) => link.pathname.match(/\/labs\/([^/]+)\/\1(\.html)?$/)?.[1];
const mark = (link, text, title) => link.append(element("span", "done", text, { title }));

function showLessons() {
  const done = progress();
  for (const link of document.querySelectorAll(".bd-docs-nav a")) {
    const share = done[link.pathname.match(/\/course\/([^/]+?)(\.html)?$/)?.[1]]?.share;
    const percent = `${Math.round(share * 100)}%`;
    if (share === 1) mark(link, "✓", "Done");
    else if (share) mark(link, percent, `You have completed ${percent} of this lesson's questions`);
  }
}

function showLabs() {
  const labs = labProgress();
  for (const link of document.querySelectorAll(".bd-docs-nav a, .bd-article li > a")) {
    const { steps = [], passes } = labs.get(labOf(link)) ?? {};
    const count = steps.filter(Boolean).length;
    if (passes) mark(link, "✓", "Your code passes this lab's final check");
    else if (count) mark(link, `${count}/${steps.length}`, `You have passed ${count} of ${steps.length} steps`);
  }
  for (const link of document.querySelectorAll(".page-toc a")) {
    const step = link.hash.match(/^#step-(\d+)-/)?.[1];
    if (labs.get(labOf(location))?.steps[step - 1]) mark(link, "✓", "Passed");
  }
}

function showIncidents() {
  const causes = labProgress().get("on-call").steps;
  const count = causes.filter(Boolean).length;
  for (const link of count ? document.querySelectorAll(".bd-docs-nav a") : []) {
    if (/\/on-your-own\/on-call(\.html)?$/.test(link.pathname)) mark(link, count === causes.length ? "✓" : `${count}/${causes.length}`, `You have solved ${count} of ${causes.length} causes`);
  }
}

function showProgress() {
  for (const old of document.querySelectorAll("a > .done")) old.remove();
  showLessons();
  showLabs();
  showIncidents();
  showPath();
}

showProgress();
onProgress(showProgress);
addEventListener("drafts-kept", showProgress);

// On a phone the contents are in a drawer, which would cover the section that was chosen.
document.addEventListener("click", ({ target }) => target.closest(".toc-entry a")?.closest("dialog")?.close());
