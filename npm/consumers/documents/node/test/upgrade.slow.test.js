// Servers of the last release, which is not part of the repository, are upgraded under load and then rolled back.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath, pathToFileURL } from "node:url";

import { Doc, init } from "quorate";
import { connect } from "quorate/websocket";
import { WebSocket } from "ws";

import { run, start } from "../command.js";
import { TOKEN, defer, scratch, until } from "../hosts.js";
import { Postgres } from "../postgres.js";
import { proxy } from "../proxy.js";

const PACKAGE = join(process.env.QUORATE_ROOT ?? "../../../..", "../shared/compat/peers/quorate-40450d59.tgz");
const OPTIONS = { skip: !existsSync(PACKAGE) && "../shared/compat/peers is missing" };
/** How many edits are acknowledged between two steps. */
const EDITS = 100;

async function unpack(t) {
  // The release must be able to import `ws` and `pg`.
  const dir = mkdtempSync(join(fileURLToPath(new URL("..", import.meta.url)), "release-"));
  defer(t, () => rmSync(dir, { recursive: true }));
  execFileSync("tar", ["xzf", PACKAGE, "-C", dir, "--strip-components=1"]);
  const load = (file) => import(pathToFileURL(join(dir, "dist", file)));
  const release = { ...(await load("node.js")), ...(await load("sync/websocket.js")) };
  await release.init();
  return { ...release, program: join(dir, "dist/server/command/main.js") };
}

/** Each edit adds a key, a character and 1 to a counter, so that the three must agree. */
class Load extends EventEmitter {
  acknowledged = [];
  isStopped = false;
  #edits = 0;

  /** Edits until the load stops. A client discards its copy at every disconnect, so that it cannot repair a loss. */
  async write(t, release, port) {
    while (!this.isStopped) {
      const doc = new release.Doc();
      const onStatus = (status) => status === "closed" && queueMicrotask(() => connection.close());
      const connection = release.connect(doc, `ws://127.0.0.1:${port}/board`, { token: TOKEN, WebSocket, onStatus });
      defer(t, () => void connection.close());
      try {
        await connection.synced;
        while (!this.isStopped) await this.#edit(doc, connection);
        return doc;
      } catch (error) {
        assert.equal(error.code, "closed");
        doc.free();
        await sleep(20);
      }
    }
  }

  async #edit(doc, connection) {
    const key = `${this.#edits++}`;
    doc.transact(() => {
      doc.map("keys").set(key, true);
      doc.text("text").insert(0, "x");
      doc.counter("total").add(1);
      // Overwriting a large value causes compactions.
      doc.map("padding").set("p", key.repeat(2_000));
    });
    await connection.saved;
    this.acknowledged.push(key);
    this.emit("acknowledged");
  }

  async progress() {
    const goal = this.acknowledged.length + EDITS;
    while (this.acknowledged.length < goal) await once(this, "acknowledged");
  }
}

/** Replaces one server at a time, there and back, while clients of both releases write. */
async function upgradeAndRollBack(t, count, storage) {
  await init();
  const released = await unpack(t);
  const env = { ...storage, QUORATE_TOKEN: TOKEN };
  const servers = [];
  while (servers.length < count) servers.push(await start(t, [], env, released.program));
  let turn = 0;
  const balancer = await proxy(t, () => servers[turn++ % count]?.port);
  const load = new Load();
  defer(t, () => (load.isStopped = true));
  const releases = [released, { Doc, connect }];
  const writers = Promise.all([...releases, ...releases].map((release) => load.write(t, release, balancer.port)));
  const progress = () => Promise.race([writers, load.progress()]);

  for (const program of [undefined, released.program]) {
    for (const [index, server] of servers.entries()) {
      await progress();
      servers[index] = undefined;
      server.kill("SIGTERM");
      assert.equal((await server.ended)[0], 0);
      servers[index] = await start(t, [], env, program);
      // Spreads the clients over all servers again.
      balancer.cut();
    }
  }
  await progress();
  load.isStopped = true;
  const docs = (await writers).filter(Boolean);

  const [, stored] = Object.values(JSON.parse((await run(["export"], env)).stdout));
  const lost = load.acknowledged.filter((key) => !stored.keys[key]);
  const edits = Object.keys(stored.keys).length;
  assert.deepEqual([lost, stored.total, stored.text.length], [[], edits, edits]);
  assert.ok(docs.length > 0);
  for (const doc of docs) await until(doc, () => JSON.stringify(doc) === JSON.stringify(stored));
  t.diagnostic(`${load.acknowledged.length} edits were acknowledged`);
}

test("a server on a directory is upgraded and rolled back without a lost edit", OPTIONS, async (t) => {
  await upgradeAndRollBack(t, 1, { QUORATE_DIR: await scratch(t) });
});

test("so are three servers on PostgreSQL", OPTIONS, async (t) => {
  const database = await Postgres.create();
  defer(t, () => database.remove());
  await upgradeAndRollBack(t, 3, { QUORATE_POSTGRES: database.url });
});
