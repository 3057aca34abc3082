// Measures `Raft.step` in JavaScript beside the same kernel in native Rust, and prints a Markdown table.
//
//   node step.js [--without-native]
//
// Build the npm package and run `npm ci` here first. The group is that of `bench/raft/src/subject/quorate.rs`.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpus } from "node:os";
import { parseArgs } from "node:util";

import { init, Raft } from "quorate/raft";

import { cpuTime, median } from "../documents/measure.js";

const BATCHES = [1, 128];
const ENTRIES = 131_072;
const WARM_UP = 1_024;
const COMMAND_BYTES = 64;
const SAMPLES = 5;
const VOTERS = [1, 2, 3];

const { values: options } = parseArgs({ options: { "without-native": { type: "boolean" } } });
await init();

console.log(`Node ${process.versions.node}, ${cpus()[0].model}\n`);
console.log("| thousand entries per CPU second | JavaScript | native Rust |\n|---|---:|---:|");
for (const batch of BATCHES) {
  const inJavaScript = median(Array.from({ length: SAMPLES }, () => entriesPerSecond(batch)));
  const native = options["without-native"] ? "" : Math.round(nativeEntriesPerSecond(batch) / 1_000);
  console.log(`| ${VOTERS.length} nodes, batches of ${batch} | ${Math.round(inJavaScript / 1_000)} | ${native} |`);
}

/** @param {number} batch */
function entriesPerSecond(batch) {
  const nodes = VOTERS.map((id) => ({ raft: new Raft({ id, voters: VOTERS }, undefined, 0), commands: 0 }));
  const payloads = Array.from({ length: batch }, (_, index) => new Uint8Array(COMMAND_BYTES).fill(index));
  /** @type {import("quorate/raft").RaftInput} */
  const proposal = batch === 1 ? { do: "propose", payload: payloads[0] } : { do: "propose_batch", payloads };
  const replicate = (/** @type {number} */ entries) => {
    for (let proposed = 0; proposed < entries; proposed += batch) settle(nodes, proposal);
  };

  settle(nodes, { do: "campaign" });
  replicate(WARM_UP);
  const milliseconds = cpuTime(() => replicate(ENTRIES));
  for (const { raft, commands } of nodes) {
    assert.equal(commands, WARM_UP + ENTRIES);
    raft.free();
  }
  return (ENTRIES / milliseconds) * 1_000;
}

/** @typedef {{ raft: Raft, commands: number }} Node */
/** @typedef {import("quorate/raft").RaftEffects["send"]} Messages */

/**
 * Passes an input to the first node, and delivers messages in order until none is in flight.
 *
 * @param {Node[]} nodes
 * @param {import("quorate/raft").RaftInput} input
 */
function settle(nodes, input) {
  /** @type {Messages} */
  const messages = [];
  step(nodes[0], input, messages);
  for (const { to, bytes } of messages) step(nodes[to - 1], { do: "receive", bytes }, messages);
}

/**
 * Steps a node. Each write and each applied range is reported in a step of its own.
 *
 * @param {Node} node
 * @param {import("quorate/raft").RaftInput} input
 * @param {Messages} messages
 */
function step(node, input, messages) {
  const { send, persist, committed } = node.raft.step(input, 0);
  for (const message of send) messages.push(message);
  for (const { payload } of committed) if (payload) node.commands += 1;
  if (committed.length > 0) step(node, { do: "applied", index: committed[committed.length - 1].index }, messages);
  if (persist) step(node, { do: "persisted", io: persist.io }, messages);
}

/** @param {number} batch */
function nativeEntriesPerSecond(batch) {
  const workload = ["encoded", "--subjects=quorate", `--nodes=${VOTERS.length}`, `--batch=${batch}`];
  const effort = [`--entries=${ENTRIES}`, `--repetitions=${SAMPLES}`];
  const report = execFileSync("cargo", ["xtask", "bench", "raft", ...workload, ...effort, "--json"], {
    cwd: new URL("../..", import.meta.url),
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  return JSON.parse(report).figures[0][0].median;
}
