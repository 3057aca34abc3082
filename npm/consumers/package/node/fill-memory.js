// Appends commands to a Raft log until the memory is full, and prints what happened as JSON.
//
// Arguments: the size of a command in bytes, and the pages to take away from the allocator first.

import { init, Raft } from "quorate/raft";

const { loadInstrumented } = await import(`${process.env.QUORATE_ROOT}/npm/consumers/sets/node/instrumented.js`);

const [commandBytes, takenPages] = process.argv.slice(2).map(Number);
const { memory } = await loadInstrumented(init);
const raft = new Raft({ id: 1, voters: [1] }, undefined, 0);
const payload = new Uint8Array(commandBytes);
const sizes = new Set();
let applied = 0;

function step(input) {
  const { persist, committed } = raft.step(input, 0);
  for (const entry of committed) {
    if (entry.payload && Buffer.compare(entry.payload, payload) !== 0) throw new Error("a command was damaged");
    if (entry.payload) applied += 1;
  }
  if (committed.length > 0) step({ do: "applied", index: committed.at(-1).index });
  if (persist) step({ do: "persisted", io: persist.io });
}

step({ do: "campaign" });
memory.grow(takenPages);
try {
  for (;;) {
    step({ do: "propose", payload: payload.fill(applied) });
    sizes.add(memory.buffer.byteLength);
  }
} catch (error) {
  sizes.add(memory.buffer.byteLength);
  console.log(JSON.stringify({ error: String(error), storedBytes: applied * commandBytes, sizes: [...sizes] }));
}
