// Machines whose variables refer to objects of their initial `state`.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LIMIT, internal } from "../nodes.js";
import { startHost } from "../ports.js";

const { noteInitial, restoreWhole, snapshotWhole } = await internal("../host/state.js");

/** Sells two tickets. It checks the stock through `state`, and changes it through a variable. */
function shop() {
  const [stock, buyers] = [{ tickets: 2 }, new Set()];
  return {
    state: { stock, sales: { buyers } },
    apply(buyer) {
      if (this.state.stock.tickets < 1) return "sold out";
      stock.tickets -= 1;
      return [...buyers.add(buyer)].join();
    },
    buyers: () => [...buyers],
  };
}

async function restart(t, host, machine) {
  await host.close();
  return startHost(t, "open", { machine, storage: host.storage });
}

test("variables stay valid when a restart loads the first state", LIMIT, async (t) => {
  let host = await startHost(t, "create", { machine: shop() });
  for (const [buyer, answer] of [["ann", "ann"], ["bob", "ann,bob"], ["eve", "sold out"]]) {
    assert.equal(await host.propose(buyer), answer);
    host = await restart(t, host, shop());
  }
  assert.deepEqual(await host.read(host.machine.buyers), ["ann", "bob"]);
});

test("a sealed state is kept when the node loads its first state", LIMIT, async (t) => {
  function machine() {
    const state = Object.seal({ count: 0 });
    return { state, apply: () => ++state.count };
  }
  const first = await startHost(t, "create", { machine: machine() });
  await first.propose(1);
  const second = await restart(t, first, machine());
  assert.equal(await second.read(() => second.machine.state.count), 1);
});

test("a used machine restores a snapshot that equals its initial state", async () => {
  const machine = shop();
  noteInitial(machine);
  const snapshot = snapshotWhole(machine);
  machine.apply("ann");
  await restoreWhole(machine, snapshot);
  assert.deepEqual(machine.state, shop().state);
});
