// Three processes edit tags, and are killed at random moments.

import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { test } from "node:test";

import { LIMIT, Ledger, SECRET, SEEDS, directory, seeded, until } from "../support.js";

const IDS = [1, 2, 3];
/** Long tags fill the file, so that some kills interrupt its replacement. */
const PADDING = "-".repeat(2_000);
/** Nothing listens on port 0. */
const UNKNOWN = Object.fromEntries(IDS.map((id) => [id, `ws://127.0.0.1:0/${id}`]));

class Process {
  #calls = new Map();
  #lastNumber = 0;

  constructor(options) {
    this.child = fork("member.js", [JSON.stringify(options)]);
    this.exited = once(this.child, "exit");
    this.child.on("message", ({ number, value }) => this.#calls.get(number)(value));
    this.port = this.#answer(0);
  }

  /** Resolves with the result of a method, or rejects if the process ends first. */
  call(method, ...parameters) {
    this.child.send({ number: ++this.#lastNumber, method, parameters }, () => {});
    return this.#answer(this.#lastNumber);
  }

  async kill() {
    this.child.kill("SIGKILL");
    assert.deepEqual(await this.exited, [null, "SIGKILL"]);
  }

  #answer(number) {
    const answered = new Promise((resolve) => this.#calls.set(number, resolve));
    return Promise.race([answered, this.exited.then(() => Promise.reject(new Error("the process has ended")))]);
  }
}

class Group {
  processes = new Map();
  peers = { ...UNKNOWN };

  constructor(path) {
    this.path = path;
  }

  /** Starts a member that knows no address, so that it has only the tags of its own directory. */
  async start(id) {
    const dir = join(this.path, `${id}`);
    const started = new Process({ group: "kill", id, peers: UNKNOWN, port: 0, dir, secret: SECRET });
    this.processes.set(id, started);
    this.peers[id] = `ws://127.0.0.1:${await started.port}`;
    return started;
  }

  all(method, ...parameters) {
    return Promise.all([...this.processes.values()].map((member) => member.call(method, ...parameters)));
  }
}

for (const seed of SEEDS) {
  test(`killed processes lose no durable edit, and no removed tag returns: seed ${seed}`, LIMIT, async (t) => {
    const [{ path, remove }, random, ledger] = [await directory(), seeded(seed), new Ledger()];
    const group = new Group(path);
    t.after(() => Promise.all([...group.processes.values()].map((member) => member.kill())).finally(remove));
    await Promise.all(IDS.map((id) => group.start(id)));
    /** The member that has made each reported edit. */
    const [adders, removers] = [new Map(), new Map()];

    async function edit(id, name) {
      const member = group.processes.get(id);
      await member.call("add", "mail", name + PADDING);
      ledger.added(name);
      adders.set(name, id);
      // A removal takes away only what its member has seen.
      const seen = await namesAt(member);
      const victim = seen[random(2 * seen.length)];
      if (victim === undefined) return;
      ledger.removing(victim);
      await member.call("remove", "mail", victim + PADDING);
      ledger.removed.add(victim);
      removers.set(victim, id);
    }

    for (let round = 0; round < 10; round++) {
      await group.all("setPeers", group.peers);
      // In every other round, the members are connected when one is killed.
      if (round % 2 === 1) await group.all("whenReplicated");
      const edits = [];
      for (let at = 0; at < 18; at++) edits.push(edit(IDS[at % 3], `${round}.${at}`).catch(() => {}));
      await edits[random(edits.length)];
      const id = IDS[random(3)];
      await group.processes.get(id).kill();
      await Promise.all(edits);
      const stored = new Set(await namesAt(await group.start(id)));
      const lost = [...ledger.kept].filter((name) => adders.get(name) === id && !stored.has(name));
      assert.deepEqual([lost, [...stored].filter((name) => removers.get(name) === id)], [[], []]);
    }
    await group.all("setPeers", group.peers);
    await group.all("whenReplicated");
    const [first, ...others] = await Promise.all([...group.processes.values()].map(namesAt));
    assert.deepEqual(others, [first, first]);
    ledger.check(first);
    assert.ok(ledger.kept.size > 0 && ledger.removed.size > 0);
    await until(t, async () => (await group.all("stability")).every(({ tombstones }) => tombstones === 0));
  });
}

async function namesAt(member) {
  return (await member.call("of", "mail")).map((tag) => tag.slice(0, -PADDING.length));
}
