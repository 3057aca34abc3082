// An operator follows the guide, while writers use HAProxy and a reader follows the feed through nginx.

import assert from "node:assert/strict";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { TagClient } from "quorate/tags";

import { PostgresTags, collect, database, mirror } from "../database.js";
import { distantCluster, haproxy, nginx } from "../network.js";
import { TOKEN, protection, until } from "../processes.js";
import { ok, reload, restart, scratch, settle } from "../support.js";

/** Adds objects, and deletes every third. `connect` returns the function with which one writer sends a change. */
function startWriters(t, connect) {
  const state = { keys: new Set(), failures: [], count: 0, isOver: false };
  const writer = async (send) => {
    while (!state.isOver) {
      const key = `${++state.count}`;
      try {
        await send({ key, tags: { "t:n": Number(key) } });
        if (key % 3 === 0) await send({ key, delete: true });
        else state.keys.add(key);
      } catch (error) {
        state.failures.push(error);
      }
      await sleep(20);
    }
  };
  const writers = Promise.all(Array.from({ length: 4 }, () => writer(connect())));
  state.progress = (goal = state.count + 200) => until(() => state.count >= goal);
  state.stop = () => ((state.isOver = true), writers);
  t.after(state.stop);
  return state;
}

/** Unlike `TagClient`, it repeats no request. */
function plainWriter(url) {
  let after = "";
  return async (change) => {
    const body = JSON.stringify({ changes: [change], id: crypto.randomUUID(), idLifetime: 5 });
    const headers = { authorization: `Bearer ${TOKEN}` };
    const response = await fetch(`${url}/batch?copies=2&timeout=30${after}`, { method: "POST", headers, body });
    const answer = await response.text();
    assert.equal(response.status, 200, answer);
    after = `&after=${JSON.parse(answer).token}`;
  };
}

/** Returns the objects up to the key `end`, from the feed. */
async function follow(client, signal) {
  const index = new Map();
  for await (const { type, keys = [] } of client.changes({ signal })) {
    if (type === "reset") {
      index.clear();
      for await (const object of client.find()) index.set(object.key, object);
    }
    while (keys.length > 0) {
      const some = keys.splice(0, 1_000);
      const objects = await client.getMany(some);
      some.forEach((key, at) => (objects[at] ? index.set(key, objects[at]) : index.delete(key)));
    }
    if (index.has("end")) break;
  }
  return index;
}

async function renew(nodes, proxies, writers) {
  const [old, next] = [nodes[0].options, protection(scratch(), 60)];
  const trust = async (...files) => {
    const authorities = files.map((file) => readFileSync(file)).join("");
    writeFileSync(old.TLS_CA, authorities);
    for (const node of nodes) {
      node.ca = authorities;
      assert.match(await reload(node), /reloaded the/);
    }
    for (const proxy of proxies) proxy.reload();
    await writers.progress();
  };
  await trust(old.TLS_CERT, next.TLS_CERT);
  for (const name of ["TLS_CERT", "TLS_KEY"]) copyFileSync(next[name], old[name]);
  for (const node of nodes) {
    assert.doesNotMatch(await reload(node), /nothing|previous/);
    await writers.progress();
  }
  await trust(next.TLS_CERT);
}

async function check(t, nodes, writers, index) {
  await writers.progress();
  await writers.stop();
  assert.deepEqual(writers.failures, []);
  await settle(nodes);
  await ok(nodes[0], "PATCH /objects/end?copies=3&timeout=60", { addLabels: ["x"] });
  for (const node of nodes) {
    const objects = (await node.run(["export"])).output.trim().split("\n").map((line) => JSON.parse(line));
    assert.deepEqual(objects.map(({ key }) => key), [...writers.keys, "end"].sort());
    assert.deepEqual(await index, new Map(objects.map((object) => [object.key, object])));
  }
  t.diagnostic(`${writers.count} objects were written, and the index has ${(await index).size}`);
}

test("restarts, rotations and a returning node fail no write, and the index ends equal to an export", async (t) => {
  const options = { ...protection(scratch()), TLS_CA: join(scratch(), "ca.pem"), DRAIN: 5 };
  copyFileSync(options.TLS_CERT, options.TLS_CA);
  const nodes = await distantCluster(t, 3, options);
  const proxies = [await haproxy(t, nodes), await nginx(t, nodes)];
  const writers = startWriters(t, () => plainWriter(proxies[0].url));
  const index = follow(new TagClient(proxies[1].url, { accessToken: TOKEN, timeoutMs: 30_000 }), t.signal);
  await writers.progress();

  const secret = "the next secret for these tests";
  for (const node of nodes) await restart(node, { ACCEPT_SECRET: secret });
  await renew(nodes, proxies, writers);
  for (const node of nodes) await restart(node, { SECRET: secret, ACCEPT_SECRET: options.SECRET });

  await nodes[2].stop("SIGTERM");
  await writers.progress(writers.count + 1_000);
  const missed = [...writers.keys].at(-1);
  delete nodes[2].options.ACCEPT_SECRET;
  await nodes[2].start();
  await nodes[2].ready();
  await ok(nodes[2], `GET /objects/${missed}`);
  await check(t, nodes, writers, index);
});

/** Runs `pagesFrom(cursor)` up to the key `end`, and starts it again after every 50 pages, as after a crash. */
async function followWithRestarts(pagesFrom) {
  const state = { copy: new Map(), resets: 0, starts: 0 };
  for (let [cursor, isOver] = [undefined, false]; !isOver; state.starts++) {
    let count = 0;
    for await (const page of pagesFrom(cursor)) {
      if (page.reset) state.copy.clear();
      state.resets += Number(page.reset);
      for (const object of page.objects) state.copy.set(object.key, object);
      for (const key of page.removed) state.copy.delete(key);
      [cursor, isOver] = [page.cursor, state.copy.has("end") && !page.more];
      if (isOver || ++count === 50) break;
    }
  }
  return state;
}

test("behind HAProxy, a filtered reader and the mirror follow through restarts and a kill, and reset once", async (t) => {
  const nodes = await distantCluster(t, 3, { ...protection(scratch()), DRAIN: 5, HISTORY: 100_000 });
  const [proxy, pool] = [await haproxy(t, nodes), await database(t)];
  const connect = (options) => new TagClient(proxy.url, { accessToken: TOKEN, timeoutMs: 30_000, ...options });
  const writers = startWriters(t, () => {
    const client = connect({ copies: 2, repeatWrites: true });
    return (change) => client.batch([change], { id: crypto.randomUUID(), idLifetime: 600 });
  });
  const where = { not: { tag: "t:n", gte: 300, lt: 900 } };
  const filtered = followWithRestarts((cursor) => connect().follow({ where, cursor }, { signal: t.signal }));
  const mirrored = followWithRestarts(() => mirror(connect(), pool, { signal: t.signal }));
  await writers.progress();
  for (const node of nodes) await restart(node);
  await nodes[1].stop();
  await writers.progress();
  await nodes[1].start();
  await nodes[1].ready();

  await check(t, nodes, writers, mirrored.then(({ copy }) => copy));
  const all = [...(await mirrored).copy.values()].sort((a, b) => (a.key < b.key ? -1 : 1));
  assert.deepEqual(await collect(new PostgresTags(pool).find()), all);
  const matching = all.filter(({ tags }) => !(tags["t:n"] >= 300 && tags["t:n"] < 900));
  assert.deepEqual((await filtered).copy, new Map(matching.map((object) => [object.key, object])));
  for (const { resets, starts } of [await filtered, await mirrored]) assert.deepEqual([resets, starts > 3], [1, true]);
});
