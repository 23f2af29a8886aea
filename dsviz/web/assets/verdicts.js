// Marks the verdicts on this page that are for earlier code, and keeps a lab's for the sidebar.

import { changeAnswers } from "./answers.js";
import { element } from "./dom.js";
import { Drafts } from "./drafts.js";
import { comparingWith, noteOf } from "./old_verdicts.js";

const EARLIER = "This result is for your earlier code. Run it again to check your current code.";

/** Call this as a cell starts. Returns a function that takes what the cell's verdict has judged. */
export function noteVerdict(cell, cells) {
  const note = noteOf(cells);
  const saved = noteOf(new Drafts().cells());
  return (judged) => {
    cell.verdict = judged && { note, judged };
    if (judged?.of) changeAnswers({ [`${judged.of}/verdict`]: { note: saved, judged } });
  };
}

/** `sections` are the page's cells, and `cells` their current code. */
export function markOldVerdicts(sections, cells) {
  const isOld = comparingWith(cells);
  for (const section of sections.filter(({ verdict }) => verdict)) {
    const place = section.querySelector(".outputs");
    const mark = place.querySelector(".earlier");
    if (!isOld(section.verdict.note, section.verdict.judged)) mark?.remove();
    else if (!mark) place.prepend(element("p", "earlier", EARLIER, { role: "status" }));
  }
}
