// A server keeps nothing of a document or a client that has gone.

import assert from "node:assert/strict";
import { readdir } from "node:fs/promises";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

import { init } from "quorate";

import { enter, save, serve } from "../hosts.js";

await init();
setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");

/** Lets a client edit a document and leave. Returns weak references to what the server held for it. */
async function passThrough(t, server, name) {
  const { doc, release } = await server.open(name);
  const edited = new Promise((resolve) => doc.on("update", (_, client) => resolve(client)));
  const client = await enter(t, server, `/${name}`);
  await save(client, "tent");
  const held = [new WeakRef(doc), new WeakRef(await edited)];
  client.connection.close();
  await server.events.find((event) => event.type === "disconnected" && event.name === name);
  await release();
  return held;
}

test("a server with a directory releases the documents and the clients that have gone", async (t) => {
  const server = await serve(t);
  const held = [];
  for (const name of "abcde") held.push(...(await passThrough(t, server, name)));
  // The lock goes last.
  for (const name of "abcde") while ((await readdir(`${server.dir}/${name}`)).some((file) => /^lock/.test(file)));
  const kept = () => held.filter((reference) => reference.deref()).length;
  for (let attempt = 0; attempt < 20 && kept() > 0; attempt++) {
    await nextTurn();
    collectGarbage();
  }
  assert.equal(kept(), 0);
});
