// A server that is killed under load. Set QUORATE_KILLS for a longer run.

import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { test } from "node:test";

import { init } from "quorate";

import { TOKEN, defer, scratch, visit } from "../hosts.js";

const KILLS = Number(process.env.QUORATE_KILLS ?? 3);
const PATHS = ["/a", "/a", "/a", "/b", "/b", "/b"];

test("a killed server loses no edit that it acknowledged or relayed", async (t) => {
  await init();
  const dir = await scratch(t);
  const keysByPath = () => Object.fromEntries(PATHS.map((path) => [path, new Set()]));
  const [acknowledged, relayed] = [keysByPath(), keysByPath()];
  let edits = 0;

  for (let round = 0; round <= KILLS; round++) {
    const server = fork(new URL("../crash-server.js", import.meta.url), [dir, TOKEN]);
    const exited = once(server, "exit");
    defer(t, () => server.kill("SIGKILL"));
    const [port] = await once(server, "message");
    // The clients start empty, so they cannot give the server back what it lost.
    const clients = PATHS.map((path) => ({ path, ...visit(t, { port }, path) }));
    await Promise.all(clients.map(({ connection }) => connection.synced));
    for (const { path, doc } of clients) {
      const lost = (keys) => [...keys[path]].filter((key) => !doc.map("m").has(key));
      assert.deepEqual([lost(acknowledged), lost(relayed)], [[], []], `${path} after ${round} kills`);
    }
    if (round === KILLS) break;

    let untilKill = randomInt(20, 300);
    const write = async ({ path, doc, connection }, index) => {
      doc.on("change", (changes, origin) => {
        if (origin !== connection) return;
        for (const change of changes) if (change.path[0] === "m") relayed[path].add(change.path[1]);
      });
      while (!server.killed) {
        const key = `${round}-${index}-${edits++}`;
        doc.map("m").set(key, edits);
        // Overwriting a large value makes the server rewrite its log now and then.
        doc.map("padding").set("p", key.repeat(200));
        const acknowledge = () => {
          acknowledged[path].add(key);
          if (--untilKill === 0) server.kill("SIGKILL");
        };
        connection.saved.then(acknowledge, () => {});
        await new Promise((resolve) => setTimeout(resolve, randomInt(4)));
      }
    };
    await Promise.all([exited, ...clients.map(write)]);
    await Promise.all(clients.map(({ statuses }) => statuses.find((status) => status === "closed")));
    for (const { connection, doc } of clients) {
      connection.close();
      doc.free();
    }
  }

  const count = (keys) => Object.values(keys).reduce((sum, { size }) => sum + size, 0);
  assert.ok(count(acknowledged) > 0 && count(relayed) > 0);
  t.diagnostic(
    `${KILLS} kills, ${edits} edits, ${count(acknowledged)} acknowledged, ${count(relayed)} relayed`,
  );
});
