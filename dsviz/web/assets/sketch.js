// A design problem's sketch is saved with the answers. In a notebook file, it is a cell of text.

import { changeAnswers, storedAnswers } from "./answers.js";

const PARTS = { api: "The API", data: "The data model", path: "The path of one request" };

const keyOf = (slug, part) => `${slug}/sketch/${part}`;

/** Indented, so that Markdown shows the learner's text as it is. */
const asText = (parts) => ["**Your sketch**", ...Object.entries(PARTS).filter(([id]) => typeof parts[id] === "string").map(([id, title]) => `${title}:\n\n${parts[id].replace(/^/gm, "    ")}`)].join("\n\n");

/** Return the parts that the learner has written, by id. */
export function savedSketch(slug) {
  const answers = storedAnswers();
  const parts = Object.keys(PARTS).map((id) => [id, answers[keyOf(slug, id)]]);
  return Object.fromEntries(parts.filter(([, text]) => typeof text === "string" && text.trim()));
}

/** Return a list with the sketch as a cell of a notebook file, if there is one. */
export function sketchCells(slug) {
  const parts = savedSketch(slug);
  return Object.keys(parts).length ? [{ cell_type: "markdown", id: "your-sketch", metadata: { dsviz_sketch: parts }, source: asText(parts) }] : [];
}

/** Whether a cell of a file is a sketch. One that has been edited since is an ordinary note. */
export const isSketch = ({ sketch, source }) => Boolean(sketch) && asText(sketch).trim() === source.trim();

export const saveSketch = (slug, parts) => changeAnswers(Object.fromEntries(Object.keys(PARTS).filter((id) => typeof parts[id] === "string").map((id) => [keyOf(slug, id), parts[id]])));
