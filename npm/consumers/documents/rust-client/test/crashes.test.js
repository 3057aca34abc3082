// Two clients edit one document while they and the server are killed. In the full tier, one of them is a browser.

import assert from "node:assert/strict";
import { test } from "node:test";

import { IS_FULL, TOKEN, connectNode, scratch, startNode, startRust } from "../programs.js";

const ROUNDS = IS_FULL ? 5 : 1;

/** Returns a function that starts a client, always on the same storage. */
function rustDevice(t) {
  const dir = scratch();
  return async () => {
    const rust = startRust(t);
    await rust("open", dir);
    return rust;
  };
}

async function browserDevice(t) {
  const { servePage, startBrowser } = await import("../browser.js");
  const origin = await servePage(t);
  const profile = scratch();
  return () => startBrowser(t, origin, profile);
}

function assertHolds(items, expected) {
  const held = new Set(items);
  assert.equal(held.size, items.length, "an edit was applied twice");
  for (const item of expected) assert.ok(held.has(item), `edit ${item} was lost`);
}

async function editThroughKills(t) {
  const options = { dir: scratch(), token: TOKEN, port: 0 };
  let server = await startNode(t, "server", options);
  const urlOf = ({ port }) => `ws://127.0.0.1:${port}/list`;
  const starts = [rustDevice(t), await (IS_FULL ? browserDevice : rustDevice)(t)];
  const devices = starts.map((start) => ({ start, stored: [], saved: [] }));
  const all = (level) => devices.flatMap((device) => device[level]);
  let count = 0;

  /** Makes an edit, and records it once it is `stored` on the device or `saved` on the server. */
  const edit = async (device, level) => {
    const item = `${count++}`;
    await device.run("push", item);
    await device.run(level);
    device[level].push(item);
  };
  const editMany = async (device, level, edits = 10) => {
    for (let done = 0; done < edits; done++) await edit(device, level);
  };
  // Each storage is checked before it syncs, because the others would hide a loss.
  const restart = async (device) => {
    device.run = await device.start();
    assertHolds((await device.run("items")) ?? [], device.stored);
    await device.run("connect", urlOf(server), TOKEN);
  };
  const restartServer = async () => {
    const isolated = await startNode(t, "server", options);
    const reader = await connectNode(t, urlOf(isolated));
    assertHolds(reader.items.toJSON(), all("saved"));
    reader.connection.close();
    await isolated.kill();
    server = await startNode(t, "server", { ...options, port: server.port });
  };

  await Promise.all(devices.map(restart));
  for (let round = 0; round < ROUNDS; round++) {
    for (const [victim, other] of [devices, devices.toReversed()]) {
      await edit(victim, "stored");
      const interrupted = assert.rejects(editMany(victim, "stored", Infinity));
      await editMany(other, "saved");
      await victim.run.kill();
      await interrupted;
      await restart(victim);
    }
    const [waiting, offline] = round % 2 ? devices.toReversed() : devices;
    const pending = editMany(waiting, "saved", 50);
    await editMany(offline, "saved");
    await server.kill();
    await editMany(offline, "stored");
    await offline.run.kill();
    await restartServer();
    await restart(offline);
    await pending;
  }

  for (const device of [...devices, ...devices]) await device.run("saved");
  const items = (await connectNode(t, urlOf(server))).items.toJSON();
  assertHolds(items, [...all("stored"), ...all("saved")]);
  for (const device of devices) assert.deepEqual(await device.run("items"), items);
  t.diagnostic(`${all("stored").length} edits were stored locally, and ${all("saved").length} saved on the server`);
}

test("no saved edit is lost", editThroughKills);
