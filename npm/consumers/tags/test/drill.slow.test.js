// Nodes with TLS fail in every way while clients write. A ledger of the answers says what each must show at the end.

import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { Node, membersOf, protection, until } from "../processes.js";
import { IS_FULL, PROGRAM, cluster, ok, refused, scratch, settle } from "../support.js";

/** Adds labels with two copies, and removes every third on another node. */
function startClients(nodes) {
  const state = { ledger: new Map(), confirmed: 0, isOver: false };
  let count = 0;
  const write = async (turn, line, body) => {
    const sent = nodes[turn % nodes.length].send(line, body, { signal: AbortSignal.timeout(700) });
    const answer = await sent.catch(() => ({}));
    if (answer.status === 200) state.confirmed++;
    else await sleep(10);
    return answer.body ?? {};
  };
  const isRefused = ({ code }) => ["not_ready", "read_only", "busy", "behind", "cut_off"].includes(code);
  const client = async () => {
    while (!state.isOver) {
      const [key, turn] = [`${++count}`, Math.floor(count / 3)];
      const path = `/objects/${key}?copies=2&timeout=0.5`;
      const added = await write(turn, `PATCH ${path}`, { addLabels: ["a", "b"] });
      if ("changed" in added || isRefused(added)) state.ledger.set(key, "changed" in added);
      if (!("changed" in added) || key % 3 > 0) continue;
      const removed = await write(turn + 1, `DELETE ${path}&after=${added.token}`);
      if ("changed" in removed) state.ledger.set(key, false);
      else if (!isRefused(removed)) state.ledger.delete(key);
    }
  };
  const clients = Promise.all(Array.from({ length: 8 }, client));
  state.progress = (goal = state.confirmed + (IS_FULL ? 400 : 40)) => until(() => state.confirmed >= goal);
  state.stop = () => ((state.isOver = true), clients);
  return state;
}

/** Stops a node, lets the clients go on, and starts it again. */
async function outage(node, clients, meanwhile) {
  await node.stop();
  await clients.progress();
  await meanwhile?.();
  await node.start();
  await node.ready();
  await clients.progress();
}

async function replaceMember(nodes, options, clients) {
  const [old, added] = [nodes[0], await Node.create(PROGRAM, scratch(), 4, options)];
  const announce = async (members, receivers) => {
    const list = Object.fromEntries(members.map((node) => [node.id, node.address]));
    for (const node of receivers) await ok(node, "PUT /members", list);
  };
  nodes.push(added);
  added.options.MEMBERS = membersOf(nodes);
  await announce(nodes, nodes.slice(0, 3));
  await added.start();
  await added.ready();
  await clients.progress();
  await announce(nodes.slice(1), nodes.slice(1));
  await until(async () => (await old.send("GET /ready")).status === 503);
  await refused(/not_ready.*member/, old, "POST /query", {});
  await clients.progress();
  await nodes.shift().stop();
}

test("no write with two copies is lost, no removed label returns, and no refused one appears", async (t) => {
  const [options, backup] = [protection(scratch()), join(scratch(), "backup")];
  const nodes = await cluster(t, 3, options);
  const [one, two, three] = nodes;
  const clients = startClients(nodes);
  t.after(clients.stop);
  await clients.progress();
  await ok(one, "PATCH /objects/old", { addLabels: ["a", "b"] });
  assert.equal((await one.run(["backup", backup])).code, 0);
  await ok(one, "DELETE /objects/old?copies=2");
  clients.ledger.set("old", false);

  for (const node of nodes) await outage(node, clients);
  await Promise.all(nodes.map((node) => node.stop()));
  await Promise.all(nodes.map((node) => node.start()));
  two.child.kill("SIGSTOP");
  await clients.progress();
  two.child.kill("SIGCONT");

  await three.stop();
  await three.start({ isFull: true });
  await until(async () => (await three.send("GET /ready")).body.code === "read_only");
  assert.equal((await ok(three, "POST /query?contact=0", { limit: 5 })).keys.length, 5);
  await clients.progress();
  await outage(three, clients);

  await outage(two, clients, async () => {
    rmSync(two.options.DIR, { recursive: true });
    await two.run(["restore", backup, "--fork", "--cluster", "staging"]);
    await assert.rejects(two.start(), /belongs to the cluster "staging"/);
    two.options.CLUSTER = "staging";
    await two.start();
    await until(() => one.log.includes('"staging"'));
    await clients.progress();
    await two.stop();
    two.options.CLUSTER = "local";
    rmSync(two.options.DIR, { recursive: true });
    assert.equal((await two.run(["restore", backup])).code, 0);
  });
  // Two copies survive the loss of one disk at a time.
  await settle(nodes);
  await replaceMember(nodes, options, clients);
  await outage(two, clients);
  await clients.stop();
  await settle(nodes);

  for (const node of nodes) {
    const objects = (await node.run(["export"])).output.trim().split("\n").map((line) => JSON.parse(line));
    const keys = new Set(objects.map((object) => object.key));
    assert.deepEqual([...clients.ledger].filter(([key, isThere]) => keys.has(key) !== isThere), []);
    assert.ok(objects.every((object) => object.labels.length === 2));
  }
  t.diagnostic(`${clients.confirmed} writes were confirmed, and the ledger has ${clients.ledger.size} keys`);
});
