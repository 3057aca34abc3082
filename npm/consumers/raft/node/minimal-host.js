// A minimal host of a one-node group. It proposes "hello" once each time it starts, and prints every committed command.

import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync, truncateSync } from "node:fs";
import { init, Raft } from "quorate/raft";

await init();
const disk = existsSync("journal") ? readFileSync("journal") : undefined;
const raft = new Raft({ id: 1, voters: [1] }, disk);
if (disk) truncateSync("journal", raft.journalBytes);
const journal = openSync("journal", "a");
let timer;

function step(input) {
  const { persist, committed, role } = raft.step(input);
  for (const { payload } of committed) if (payload) console.log(new TextDecoder().decode(payload));
  if (committed.length > 0) step({ do: "applied", index: committed.at(-1).index });
  if (persist) {
    appendFileSync(journal, persist.record);
    fsyncSync(journal);
    step({ do: "persisted", io: persist.io });
  }
  if (role === "leader") step({ do: "propose", payload: new TextEncoder().encode("hello") });
  clearTimeout(timer);
  if (raft.nextDeadline === undefined) return;
  timer = setTimeout(step, raft.nextDeadline / 1000 - performance.now() + 1, { do: "tick" });
}

step({ do: "tick" });
