// Machines whose variables refer to objects of their initial `state`.

import assert from "node:assert/strict";
import { test } from "node:test";

import { PortTransport } from "quorate/raft/browser";

import { LIMIT, internal } from "../nodes.js";
import { Bus, startHost } from "../ports.js";
import { generate, observe } from "../states.js";

const { noteInitial, restoreWhole, snapshotWhole } = await internal("../host/state.js");

/** Sells two tickets. It checks the stock through `state`, and changes it through a variable. */
function shop(more) {
  const [stock, buyers] = [{ tickets: 2 }, new Set()];
  return {
    state: { ...more, stock, sales: { buyers } },
    apply(buyer) {
      if (this.state.stock.tickets < 1) return "sold out";
      stock.tickets -= 1;
      return [...buyers.add(buyer)].join();
    },
    buyers: () => [...buyers],
  };
}

async function restart(t, host, machine, options) {
  await host.close();
  return startHost(t, "open", { machine, storage: host.storage, ...options });
}

for (const hasSnapshot of [false, true]) {
  test(`variables follow the state in restarts ${hasSnapshot ? "with" : "without"} snapshots`, LIMIT, async (t) => {
    let host = await startHost(t, "create", { machine: shop() });
    for (const [buyer, answer] of [["ann", "ann"], ["bob", "ann,bob"], ["eve", "sold out"]]) {
      assert.equal(await host.propose(buyer), answer);
      if (hasSnapshot) await host.checkpoint();
      // A new field shifts the other objects.
      host = await restart(t, host, shop({ [buyer]: [] }));
    }
    assert.deepEqual(await host.read(host.machine.buyers), ["ann", "bob"]);
  });
}

test("variables follow the state on a new member, and on one that has fallen behind", LIMIT, async (t) => {
  const bus = new Bus();
  const options = () => ({ transport: new PortTransport(bus.port()), snapshotBytes: 0, divergence: "stop" });
  const leader = await startHost(t, "create", { machine: shop(), ...options() });
  await leader.propose("ann");
  const joined = await startHost(t, "open", { id: 2, join: true, machine: shop(), ...options() });
  await leader.changeMembers({ learner: 2 });
  assert.deepEqual(await joined.read(joined.machine.buyers), ["ann"]);
  await joined.close();
  await leader.propose("bob");
  await leader.checkpoint();
  const behind = await restart(t, joined, shop(), { id: 2, ...options() });
  assert.equal(await behind.propose("eve"), "sold out");
  assert.deepEqual(await behind.read(behind.machine.buyers), ["ann", "bob"]);
  await behind.checkpoint();
});

test("a variable follows an object that a command has moved, and one of a new field", LIMIT, async (t) => {
  function machine(log) {
    const ann = { turns: 0 };
    const state = { players: [ann, { turns: 0 }], ...(log && { log }) };
    function apply() {
      state.players.reverse()[0].turns += 1;
      log?.push(ann.turns);
      return [ann.turns, state.log?.length];
    }
    return { state, apply };
  }
  const first = await startHost(t, "create", { machine: machine() });
  await first.propose(1);
  await first.checkpoint();
  assert.deepEqual(await (await restart(t, first, machine([]))).propose(1), [1, 1]);
});

test("a restore does not change a constant that a command has replaced in the state", LIMIT, async (t) => {
  function machine() {
    const defaults = { limit: 5 };
    const state = { settings: defaults };
    return { state, apply: (changes) => (state.settings = { ...defaults, ...changes }) };
  }
  const first = await startHost(t, "create", { machine: machine() });
  await first.propose({ limit: 9 });
  await first.checkpoint();
  const second = await restart(t, first, machine());
  assert.deepEqual(await second.propose({}), { limit: 5 });
  await second.checkpoint();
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

test("every object of a generated state is refilled, and holds what its counterpart did", async () => {
  for (let seed = 1; seed <= 300; seed++) {
    const [writer, reader] = [{ state: [generate(seed)] }, { state: [generate(seed)] }];
    const [written, read] = [writer, reader].map((machine) => {
      const objects = new Map();
      noteInitial(machine);
      observe(machine.state, objects);
      return [...objects.keys()];
    });
    for (const object of written) {
      if (object instanceof Date) object.setTime(seed);
      else if (object instanceof Uint8Array) object.fill(seed);
      else if (object instanceof Set) object.add([seed]);
    }
    // That gives each object another number.
    writer.state.unshift(generate(-seed), ...written.toReversed());
    await restoreWhole(reader, snapshotWhole(writer));
    assert.deepEqual(observe([reader.state, ...read]), observe([writer.state, ...written]), `seed ${seed}`);
  }
});
