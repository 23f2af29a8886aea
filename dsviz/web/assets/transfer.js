// Exports all answers and drafts as one file, and imports such a file. See docs/formats.md.

import { ANSWERS, answersText } from "./answers.js";
import { markExported, storedWork } from "./backup.js";
import { chooseFile, counted, download } from "./dom.js";
import { isDraft, PREFIX, SITE, store } from "./drafts.js";

const VERSION = 1;
const MAX_BYTES = 50e6; // ten times what browsers store for a site

const isTable = (value) => value !== null && typeof value === "object" && !Array.isArray(value);

function exportProgress() {
  const progress = { dsviz: "progress", version: VERSION, ...storedWork() };
  download("dsviz-progress.json", `${JSON.stringify(progress, null, 1)}\n`);
  markExported(progress);
}

/** Windows programs may save the file again as UTF-16, which then starts with a byte-order mark. */
function decode(bytes) {
  const encoding = { "255,254": "utf-16le", "254,255": "utf-16be" }[bytes.slice(0, 2).join()] ?? "utf-8";
  return new TextDecoder(encoding, { fatal: true }).decode(bytes);
}

async function read(file) {
  const problem = (cause) => new Error(`${file.name} ${cause} Nothing was imported.`);
  const choose = "Choose the file that “Export my progress” saved.";
  if (file.size > MAX_BYTES) throw problem(`is larger than ${MAX_BYTES / 1e6} MB. ${choose}`);
  let text, found;
  try {
    text = decode(new Uint8Array(await file.arrayBuffer()));
    found = JSON.parse(text);
  } catch {
    throw problem(`is not ${text === undefined ? "UTF-8 or UTF-16 text" : "JSON, or is incomplete"}. ${choose}`);
  }
  if (found?.cells) throw problem("is a notebook. Use “Open a notebook” on the page of its lab.");
  if (found?.dsviz !== "progress") throw problem(`is not a progress file. ${choose}`);
  if (found.version !== VERSION) throw problem("comes from a newer release of the course. Import it on the site that exported it.");
  if (!isTable(found.answers) || !isTable(found.drafts) || !Object.values(found.drafts).every(isDraft)) throw problem("is damaged. Export it again.");
  return found;
}

/** Add a file's answers and drafts to those here. Return a sentence about it. */
async function importProgress(file) {
  const theirs = await read(file);
  const ours = storedWork();
  const conflicts = (part) => Object.keys(theirs[part]).filter((name) => Object.hasOwn(ours[part], name) && JSON.stringify(ours[part][name]) !== JSON.stringify(theirs[part][name]));
  const [cells, answers] = [conflicts("drafts").length, conflicts("answers").length];
  const different = [cells && counted(cells, "cell"), answers && counted(answers, "answer")].filter(Boolean).join(" and ");
  const replace = !different || confirm(`The file and this browser differ in ${different}. Choose OK to use the file's version, or Cancel to keep this browser's and import only the rest.`);
  const taken = (part) => Object.entries(theirs[part]).filter(([name]) => replace || !Object.hasOwn(ours[part], name));
  const writes = taken("drafts").map(([name, draft]) => [PREFIX + name, JSON.stringify(draft)]);
  writes.push([ANSWERS, answersText({ ...ours.answers, ...Object.fromEntries(taken("answers")) })]);
  // The real keys are restored, because a full storage has no room to copy an earlier release's.
  const before = writes.map(([key]) => [SITE + key, localStorage[SITE + key]]);
  if (!writes.every(([key, text]) => store(key, text))) {
    for (const [key, text] of before.reverse()) {
      if (text === undefined) delete localStorage[key];
      else localStorage[key] = text;
    }
    throw new Error("The browser's storage is full or blocked, so nothing was imported. Allow this site to store data, and try again.");
  }
  markExported(theirs);
  dispatchEvent(new Event("answers-kept"));
  return `Imported ${counted(taken("answers").length, "answer")} and the code of ${counted(taken("drafts").length, "cell")}.`;
}

for (const button of document.querySelectorAll("button.export")) button.onclick = exportProgress;
for (const place of document.querySelectorAll(".transfer")) {
  const say = (text) => (place.querySelector("[role=status]").textContent = text);
  place.querySelector(".import").onclick = () => chooseFile(".json", (file) => importProgress(file).then(say, (error) => say(error.message)));
}
