// How the narration names nodes, messages and requests. Its sentences are in draw/sentences.json.

import SENTENCES from "../../draw/sentences.json";
import { listed } from "./helpers.js";

const ABBREVIATIONS = new Map([["ctl", "controller"], ["db", "database"], ["lb", "load balancer"]]); // for nodes without a label
const NUMBERS = ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve"];
const PLURAL = /^[a-z]+(er|or|nt)s$/; // a node such as "users" stands for many
const COMMON_NOUN = /^(?!other)([a-z]{2,}(er|or|ent)s?|app|backend|cache|database|gateway|proxy|relay|replica|sink|source|storage|store|service|shop|primary|standby)$/;

export const isCrowd = (run, node) => PLURAL.test(run.titles[node]);

/** Fill in a sentence. `{is|are}` agrees with `node`; both `node` and `peer` are lists of nodes. */
export function say(run, id, values) {
  const { node = [], peer = [] } = values;
  const plural = node.length > 1 || isCrowd(run, node[0]);
  const words = { ...values, node: nodesInWords(run, node) + (values.each && node.length > 1 ? " each" : ""), peer: nodesInWords(run, peer) };
  return SENTENCES[id]?.replace(/\{(\w+)(?:\|(\w+))?\}/g, (_, one, many) => (many ? [one, many][Number(plural)] : words[one]));
}

function nodesInWords(run, nodes) {
  if (nodes.length > 4) return `${countInWords(nodes.length)} nodes`;
  const words = nodes.map((node) => nodeInWords(run, node));
  const [noun, ...others] = new Set(words.map((one) => one.match(/^(?!the )([a-z]+) \w+$/)?.[1]));
  if (nodes.length > 1 && noun && !others.length) return `${noun}s ${listed(words.map((one) => one.split(" ")[1]))}`;
  return nodes.length ? listed(words) : "";
}

export const countInWords = (count) => NUMBERS[count] ?? count;

/** "s3", "the customer", "replica b", or "the coordinator (gc)" for an abbreviation. */
function nodeInWords(run, node) {
  const { name = "", role, phrase } = run.nodes[node] ?? {};
  if (phrase) return phrase;
  if (COMMON_NOUN.test(name)) return `the ${name}`;
  if (/\d/.test(name)) return name;
  const labels = new Set(run.statusBy[node]?.frames.map((frame) => frame?.label).filter(Boolean));
  const [label = ABBREVIATIONS.get(name) ?? ""] = labels;
  if (labels.size > 1 || !/^[a-z]+( [a-z]+)?$/.test(label)) return `${role === "client" ? "client" : "node"} ${name}`;
  if (label === name) return `the ${name}`;
  if (label === "session") return `client ${name}`;
  return name.length === 1 || label === "client" ? `${label} ${name}` : `the ${label} (${name})`;
}

/** A fault's own sentence, with an article if it begins with a name such as "server". */
export function faultInWords({ text: own, nodes, what }) {
  const text = own.replace(/ from [\d,.]+ to ([\d,.]+ ms)$/, " until $1"); // it is said when the fault begins
  const [first] = text.split(/[ ']/);
  if (what === "Partition" || !nodes.includes(first) || /\d/.test(first)) return text;
  return `${COMMON_NOUN.test(first) && !PLURAL.test(first) ? "the" : "node"} ${text}`;
}

export function kindOf(run, flight) {
  return run.kinds[run.flights.kind[flight]];
}

function withArticle(name, noun) {
  return `${/^([aeio]|u[^s])/i.test(name) ? "an" : "a"} “${name}” ${noun}`;
}

export function messageInWords(run, flight) {
  const { name, reply } = kindOf(run, flight);
  return reply && !name.includes("reply") ? `the reply “${name}”` : withArticle(name, "message");
}

/** An operation's `request` with its article, the `operation` that follows "its", and the `action` of a read or write. */
export function operationInWords(run, row) {
  const f = run.text(run.ops.f[row]);
  const [key, value] = run.text(run.ops.text[row]).slice(f.length + 1).split(" = ");
  const isRead = ["read", "get"].includes(f);
  const isWrite = ["write", "put", "set"].includes(f) && value;
  const plain = { f, request: withArticle(f, "request"), operation: `“${f}” request`, isRead };
  if (!(isRead || isWrite) || !/^[^\s…]+$/.test(key) || run.names.includes(key) || isCrowd(run, run.ops.client[row])) return plain;
  // A key that nobody reads, and that is the only one, is just where the simulator files the writes.
  run.usesKeys ??= new Set([...run.ops.text].map((text) => run.text(text).split(" = ")[0])).size > 1;
  const write = run.usesKeys ? `to set the key “${key}” to` : "to write";
  const action = isRead ? `for the value of the key “${key}”` : `${write} ${valueInWords(value)}`;
  return { ...plain, operation: `request ${action}`, action, key };
}

export function valueInWords(text) {
  return /^-?[\d.]+$|^[[{]/.test(text) ? text : `“${text}”`;
}

/** Add a period, and a capital unless the sentence begins with the name of a node. */
export function sentenceCase(text, run) {
  const [first] = text.split(/[\s:,']/);
  const isName = run?.names.includes(first) && !/^a (“|sync|network|bit)/.test(text);
  return `${isName ? text[0] : text[0].toUpperCase()}${text.slice(1)}.`;
}
