// Builds states that are far larger in some layouts than in others, and prints the memory that each takes before its
// snapshot and after a restore. Run it with `--expose-gc`.

import { internal } from "./nodes.js";

const { restoreWhole, snapshotWhole } = await internal("../host/state.js");

const many = (length, create) => Array.from({ length }, (_, at) => create(at));
const STATES = {
  "arrays indexed by large IDs": () => many(2_000, (at) => Object.assign([], { [20_000_000 + at]: true })),
  "arrays with the greatest length": () => many(2_000, () => Object.assign([], { [2 ** 32 - 2]: true })),
  "arrays that end in holes": () => many(2_000, () => Object.assign(Object.assign([], { 5e6: 1 }), { length: 4e6 })),
  "objects indexed by small IDs": () => many(20_000, (at) => JSON.parse(`{"${900 + (at % 100)}":true}`)),
  "a long array": () => [many(300_000, (at) => at / 2)],
  "one value in many places": () => Array(5_000).fill({ text: "x".repeat(100_000), bytes: new Uint8Array(100_000) }),
};

function used() {
  // The second collection finishes what the first has left to other threads.
  for (let count = 0; count < 2; count++) globalThis.gc();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

const kept = [];
for (const [name, create] of Object.entries(STATES)) {
  const start = used();
  const state = create();
  const before = used() - start;
  const [bytes, machine] = [snapshotWhole({ state }), { state: [] }];
  kept.push(state, bytes, machine);
  const middle = used();
  await restoreWhole(machine, bytes);
  const after = used() - middle;
  console.log(JSON.stringify({ name, before, after, isEqual: Buffer.from(bytes).equals(snapshotWhole(machine)) }));
}
