// Measures what restarts cost three `TagReplica`s, on a perfect network in simulated time. Prints a Markdown table.
//
// Usage: node restarts.js [RESTARTS...]. Every restart is followed by one edit.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { deserialize, serialize } from "node:v8";

import { TagReplica, init } from "quorate/replica";

await init();

const MEMBERS = [1, 2, 3];
const [IMPORTED_TAGS, IMPORTS, EDITS] = [100_000, 7, 100];
/** The type of a message follows the hash of its group and the header of its frame. */
const [TYPE_AT, ACKNOWLEDGEMENT, DELTA] = [12, 0, 2];

class Group {
  replicas = new Map();
  /** The sizes of the messages of each type. @type {number[][]} */
  sent = [[], [], [], []];
  now = 1.8e15;

  /** @param {Map<number, Uint8Array[]>} files */
  constructor(files = new Map()) {
    this.files = files;
    for (const node of MEMBERS) this.restart(node);
  }

  /** @param {number} node */
  restart(node) {
    this.replicas.get(node)?.free();
    const saved = Buffer.concat(this.files.get(node) ?? []);
    this.replicas.set(node, new TagReplica({ group: "tags", node, members: MEMBERS, saved }, this.now));
  }

  /** Lets some microseconds pass, ticks every member, and performs all effects. */
  advance(micros = 250_000) {
    this.now += micros;
    const queue = MEMBERS.map((node) => ({ node, input: { do: "tick" } }));
    for (const { node, input } of queue) {
      const { send, persist } = this.replicas.get(node).step(input, this.now);
      for (const { to, bytes } of send) {
        this.sent[bytes[TYPE_AT]].push(bytes.length);
        queue.push({ node: to, input: { do: "receive", from: node, bytes } });
      }
      if (!persist) continue;
      this.files.set(node, [...(persist.replaces ? [] : this.files.get(node)), persist.bytes]);
      queue.push({ node, input: { do: "persisted", io: persist.io } });
    }
  }
}

if (process.argv[2] === "import") console.log(JSON.stringify(importTags(new Group(deserialize(readFileSync(0))))));
else compare(process.argv.length > 2 ? process.argv.slice(2).map(Number) : [3, 300, 5_000]);

/** @param {number[]} counts In ascending order. */
function compare(counts) {
  const group = new Group();
  const rows = [];
  for (let restart = 1; restart <= counts.at(-1); restart++) {
    const node = MEMBERS[restart % MEMBERS.length];
    group.restart(node);
    group.replicas.get(node).add("page", "visited");
    group.advance();
    if (counts.includes(restart)) rows.push({ restart, files: serialize(group.files), imports: [] });
  }
  // The memory of a module never shrinks, so each import has its own process. They take turns, to meet the same load.
  for (let round = 0; round < IMPORTS; round++) {
    for (const { files, imports } of rows) {
      imports.push(JSON.parse(execFileSync(process.execPath, [import.meta.filename, "import"], { input: files })));
    }
  }
  const titles = ["import, MB", "import, ms", "state, B", "first delta, B", "later delta, B", "acknowledgement, B"];
  console.log(`| restarts | ${titles.join(" | ")} | traffic a second, B |\n${"|---:".repeat(8)}|`);
  for (const { restart, files, imports } of rows) {
    const costs = [0, 1].map((at) => imports.map((it) => it[at]).sort((one, other) => one - other)[IMPORTS >> 1]);
    const figures = [restart, ...costs, ...sizes(new Group(deserialize(files)))];
    console.log(`| ${figures.map((figure) => Math.round(figure).toLocaleString("en")).join(" | ")} |`);
  }
}

/** Returns the megabytes and the CPU milliseconds until all members have stored an import. @param {Group} group */
function importTags(group) {
  for (let round = 0; round < 10; round++) group.advance();
  const [memory, time, replica] = [process.memoryUsage().rss, process.threadCpuUsage(), group.replicas.get(1)];
  for (let tag = 0; tag < IMPORTED_TAGS; tag++) replica.add(`photo-${tag >> 3}`, `tag-${tag & 7}`);
  while (replica.lacking().length > 0) group.advance();
  const { user, system } = process.threadCpuUsage(time);
  return [(process.memoryUsage().rss - memory) / 1e6, (user + system) / 1e3];
}

/** Edits once a second on a member that has just started. @param {Group} group */
function sizes(group) {
  let first;
  for (let edit = 0; edit <= EDITS; edit++) {
    group.replicas.get(1).add("photo", `tag-${edit}`);
    for (let step = 0; step < 100; step++) group.advance(10_000);
    if (edit === 0) first = group.sent.splice(0, Infinity, [], [], [], []);
  }
  const traffic = group.sent.flat().reduce((sum, size) => sum + size) / EDITS;
  const largest = [first[DELTA], group.sent[DELTA], group.sent[ACKNOWLEDGEMENT]].map((all) => Math.max(0, ...all));
  return [stateBytes(group), ...largest, traffic];
}

/** A member that starts with a torn file replaces it with its state. @param {Group} group */
function stateBytes(group) {
  group.files.get(1).push(Buffer.from("QR"));
  group.restart(1);
  group.replicas.get(1).add("page", "visited");
  return group.replicas.get(1).step({ do: "tick" }, group.now).persist.bytes.length;
}
