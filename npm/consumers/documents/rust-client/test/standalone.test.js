// Standalone CRDTs have the same saved states and updates in Rust and in JavaScript.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import * as crdt from "quorate/crdt";

import { executable, IS_FULL, startRust } from "../programs.js";

await crdt.init();

const program = executable(readFileSync(process.env.QUORATE_BUILD, "utf8"), "standalone_process");
const toRust = (bytes) => Buffer.from(bytes).toString("base64");
const fromRust = (text) => Buffer.from(text, "base64");

const WORDS = ["", "milk", "a\0b", 'say "é"', "🥚"];
const AMOUNTS = [1, 20, 2 ** 40];
const EDITS = {
  OrSet: [["add", "remove"], WORDS],
  GCounter: [["increment"], AMOUNTS],
  PnCounter: [["increment", "decrement"], AMOUNTS],
  LwwRegister: [["set", "set", "clear"], WORDS],
};

function chooser(seed) {
  let state = seed;
  return (list) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return list[Math.floor((state / 2 ** 32) * list.length)];
  };
}

const edit = (replica, now, method, argument) =>
  method === "clear" ? replica.clear(now) : replica[method](argument, now);

for (const [name, [methods, values]] of Object.entries(EDITS)) {
  test(`${name} syncs with Rust, and each side loads what the other saves`, async (t) => {
    const Class = crdt[name];
    const rust = startRust(t, { program, env: { QUORATE_CLASS: name } });
    // The twin gets every input that the Rust replica gets, so the two must save the same bytes.
    const twin = new Class({ node: 1, incarnation: 0 });
    const peer = new Class({ node: 2 });
    const choose = chooser(name.length);

    async function deliver(bytes) {
      twin.apply(bytes);
      assert.deepEqual(await rust("apply", toRust(bytes)), twin.toJSON());
    }
    const actions = {
      async "Rust edits"(now) {
        const [method, argument] = [choose(methods), choose(values)];
        edit(twin, now, method, argument);
        assert.deepEqual(await rust("edit", `${now}`, method, `${argument}`), twin.toJSON());
      },
      async "Rust prunes"(now) {
        twin.prune({ maxTombstones: 0, now });
        await rust("prune", `${now}`);
      },
      async "Rust answers"() {
        const answer = await rust("answer", toRust(peer.greeting()));
        if (answer) peer.apply(fromRust(answer));
      },
      "Rust sends its state": async () => peer.apply(fromRust(await rust("fullState"))),
      "the peer edits": (now) => edit(peer, now, choose(methods), choose(values)),
      "the peer prunes": (now) => peer.prune({ maxTombstones: 0, now }),
      "the peer answers": async () => deliver(peer.answer(fromRust(await rust("greeting"))).bytes),
      "the peer sends a delta": () => deliver(peer.deltaSince(twin.version()).bytes),
    };

    for (let now = 1; now <= (IS_FULL ? 3_000 : 200); now++) {
      const action = choose([...Object.keys(actions), "Rust edits", "the peer edits"]);
      await actions[action](now);
      const saved = await rust("encode");
      assert.equal(saved, toRust(twin.encode()), `step ${now}: ${action}`);
      assert.deepEqual(Class.decode(fromRust(saved)).toJSON(), twin.toJSON());
      assert.deepEqual(await rust("show", toRust(peer.encode())), peer.toJSON());
    }
    await actions["the peer answers"]();
    await actions["Rust answers"]();
    assert.deepEqual(peer.toJSON(), twin.toJSON());
    assert.deepEqual(peer.version(), twin.version());
  });
}
