// Three server processes behind a round-robin balancer, on PostgreSQL with a synchronous standby. Each round kills
// every server, pauses one, crashes the database, and fails over. Set QUORATE_ROUNDS for a longer run.

import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { init } from "quorate";

import { run, start } from "../command.js";
import { TOKEN, defer, until, visit } from "../hosts.js";
import { Postgres } from "../postgres.js";
import { proxy } from "../proxy.js";

const ROUNDS = Number(process.env.QUORATE_ROUNDS ?? 1);
const NAMES = ["a", "b"];
const WRITERS = 12;

/** Clients that write unique keys. They discard their copy at every disconnect, so they cannot repair a loss. */
class Load extends EventEmitter {
  acknowledged = new Set();
  relayed = new Set();
  edits = 0;
  isStopped = false;

  /** Resolves with the last client when the load stops. */
  async write(t, balancer, name) {
    for (;;) {
      const client = visit(t, balancer, `/${name}`);
      const { doc, connection, statuses } = client;
      statuses.find((status) => status === "closed").then(() => void connection.close());
      doc.on("change", (changes, origin) => {
        for (const { path } of changes) if (origin === connection && path[0] === "m") this.relayed.add(path[1]);
      });
      try {
        await connection.synced;
        while (!this.isStopped) {
          const key = `${name}:${this.edits++}`;
          doc.map("m").set(key, true);
          // Overwriting a large value causes compactions.
          doc.map("padding").set("p", key.repeat(1_000));
          await connection.saved;
          this.acknowledged.add(key);
          this.emit("acknowledged");
          await sleep(randomInt(10));
        }
        return { name, ...client };
      } catch (error) {
        assert.equal(error.code, "closed");
        doc.free();
        if (this.isStopped) return undefined;
        await sleep(20);
      }
    }
  }

  /** Resolves when the cluster has acknowledged some more edits. */
  async progress() {
    const goal = this.acknowledged.size + randomInt(30, 100);
    while (this.acknowledged.size < goal) await once(this, "acknowledged");
  }
}

/** A primary with a synchronous standby, behind one address. */
async function replicatedDatabase(t) {
  let [primary, standby] = [await Postgres.create(), undefined];
  defer(t, () => Promise.all([primary.remove(), standby?.remove()]));
  // The server must not depend on the database's default.
  await primary.configure("synchronous_commit", "off");
  await primary.configure("synchronous_standby_names", "*");
  standby = await Postgres.create({ primary });
  return {
    url: primary.urlAt((await proxy(t, () => primary.port)).port),
    async restart() {
      await primary.crash();
      await primary.start();
    },
    async failOver() {
      await primary.remove();
      await standby.promote();
      [primary, standby] = [standby, undefined];
      standby = await Postgres.create({ primary });
    },
  };
}

test("no acknowledged or relayed edit is lost, and all clients converge", async (t) => {
  await init();
  const database = await replicatedDatabase(t);
  const env = { QUORATE_POSTGRES: database.url, QUORATE_TOKEN: TOKEN };
  const servers = await Promise.all([1, 2, 3].map(() => start(t, [], env)));
  let turn = 0;
  const balancer = await proxy(t, () => servers[turn++ % servers.length]?.port);
  const load = new Load();
  defer(t, () => (load.isStopped = true));
  const writers = Array.from({ length: WRITERS }, (_, index) => load.write(t, balancer, NAMES[index % NAMES.length]));

  async function kill(...indices) {
    const killed = indices.map((index) => servers.splice(index, 1, undefined)[0]);
    for (const server of killed) assert.ok(server.kill("SIGKILL"), "a server ended by itself");
    await Promise.all(indices.map(async (index) => (servers[index] = await start(t, [], env))));
    // Spreads the clients over all servers again.
    balancer.cut();
  }
  async function pause() {
    const server = servers[randomInt(3)];
    server.kill("SIGSTOP");
    await load.progress();
    server.kill("SIGCONT");
  }
  // Servers that stay up would append again what the database lost.
  async function withoutServers(fault) {
    for (const server of servers) server.kill("SIGSTOP");
    await fault();
    await kill(0, 1, 2);
  }
  const faults = [
    ...[0, 1, 2].map((index) => () => kill(index)),
    () => withoutServers(database.failOver),
    pause,
    database.restart,
    database.failOver,
  ];
  for (const fault of Array(ROUNDS).fill(faults).flat()) {
    await load.progress();
    await fault();
  }
  await load.progress();
  load.isStopped = true;
  const clients = (await Promise.all(writers)).filter(Boolean);

  const lines = (await run(["export"], env)).stdout.trim().split("\n");
  const stored = new Map(lines.map((line) => Object.values(JSON.parse(line))));
  const lost = (keys) => [...keys].filter((key) => !stored.get(key.split(":")[0]).m[key]);
  assert.deepEqual([lost(load.acknowledged), lost(load.relayed)], [[], []]);
  assert.ok(clients.length > 0 && load.relayed.size > 0);
  for (const { name, doc } of clients) await until(doc, () => JSON.stringify(doc) === JSON.stringify(stored.get(name)));
  t.diagnostic(`${load.edits} edits, ${load.acknowledged.size} acknowledged, ${load.relayed.size} relayed`);
});
