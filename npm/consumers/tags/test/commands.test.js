import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";

import { cluster, ok, refused, scratch } from "../support.js";

const line = (key, tags, labels = []) => `${JSON.stringify({ key, tags, labels })}\n`;

test("an import checks every line first, and a repeated one fails and brings nothing back", async (t) => {
  const [node] = await cluster(t, 1);
  // This object exceeds one write, and in JSON one request.
  const large = Object.fromEntries([..."abcdefghij"].map((name) => [`t:${name}`, "\x01".repeat(65_536)]));
  const input = line("a", { "t:n": 1 }, ["x"]) + line("b", large);
  const failed = await node.run(["import", "-"], `${input}\n{"key":\n${line("c", { n: 1 })}`);
  assert.match(failed.errors, /nothing was imported.*line 4: invalid JSON.*line 5: .*namespace:name/s);
  assert.deepEqual([failed.code, (await node.run(["export"])).output], [1, ""]);

  assert.match((await node.run(["import", "-"], `\ufeff${input.replaceAll("\n", "\r\n")}`)).output, /changed: 12\./);
  assert.ok((await node.run(["export"])).output === input);
  await ok(node, "DELETE /objects/a");
  const repeated = await node.run(["import", "-"], input);
  assert.deepEqual([repeated.code, repeated.output], [1, ""]);
  assert.match(repeated.errors, /nothing was imported.*--again/);
  assert.match((await node.run(["status"])).output, /is ready.\nObjects: 1\./);
  assert.match((await node.run(["import", "-", "--again"], input)).output, /changed: 2\./);
});

test("an interrupted import continues", async (t) => {
  const [node] = await cluster(t, 1);
  const input = [..."abcdef"].map((key) => line(key, { "t:v": key.repeat(60_000) })).join("");
  let requests = 0;
  const proxy = createServer(async (request, response) => {
    const body = await text(request);
    if (++requests === 2) response.writeHead(502).end();
    else response.end((await node.send(`POST ${request.url}`, body)).raw);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  t.after(() => proxy.close());
  const run = () => node.run(["import", "-", `--url=http://127.0.0.1:${proxy.address().port}`], input);
  assert.match((await run()).errors, /stopped at 50%/);
  const { code, output } = await run();
  assert.deepEqual([code, /changed: 3\.\nSkipped 1 of 2/.test(output)], [0, true]);
  assert.equal((await node.run(["import", "-"], "")).code, 0);
});

test("legacy sets are merged before they become labels", async (t) => {
  const [node] = await cluster(t, 1);
  const file = join(scratch(), "batch.json");
  const set = (removeSet) => JSON.stringify({ addSet: { draft: ["a:1"], public: ["a:2"] }, removeSet });
  writeFileSync(file, JSON.stringify(["a", "b"].map((key) => ({ key, value: btoa(set({})) }))));
  assert.match((await node.run(["import-legacy", "-"], set({}))).errors, /needs --key/);
  await node.run(["import-legacy", "--key", "a", "-", file], set({ draft: ["a:1"] }));
  assert.equal(await ok(node, "GET /export"), line("a", {}, ["public"]) + line("b", {}, ["draft", "public"]));
});

test("a restore overwrites nothing, and a fork goes back in time", async (t) => {
  const [node] = await cluster(t, 1);
  const backup = join(scratch(), "backup");
  await ok(node, "PATCH /objects/a", { addLabels: ["old"] });
  await node.run(["backup", backup]);
  const earlierSize = readFileSync(backup).length;
  await ok(node, "PATCH /objects/a", { addLabels: ["x"], removeLabels: ["old"] });
  await node.run(["backup", backup, "--overwrite"]);
  const { token } = await ok(node, "DELETE /objects/a");
  assert.match((await node.run(["restore", backup])).errors, /in use/);
  await node.stop();
  assert.match((await node.run(["backup", backup])).errors, /exists/);
  assert.match((await node.run(["backup", backup, "--overwrite"])).errors, /no answer/);
  assert.match((await node.run(["restore", backup])).errors, /has a log/);
  node.options.DIR = scratch();
  // At the earlier size, a copy ends between two records.
  for (const end of [0, earlierSize, -1]) {
    assert.match((await node.run(["restore", "-"], readFileSync(backup).subarray(0, end))).errors, /incomplete/);
  }
  node.options.CLUSTER = "second";
  assert.match((await node.run(["restore", backup])).errors, /belongs to the cluster "local".*--fork/);
  await node.run(["restore", backup, "--fork"]);
  await node.start();
  assert.equal(await ok(node, "GET /export"), line("a", {}, ["x"]));
  await refused(/foreign_token/, node, `GET /objects/a?after=${token}`);
});

test("a damaged last write is refused until a recovery, and what a node drops stays until it erases", async (t) => {
  const [node] = await cluster(t, 1);
  const [log, dropped] = ["tags.log", "tags.dropped"].map((name) => join(node.options.DIR, name));
  await ok(node, "PATCH /objects/a", { addLabels: ["x"] });
  await ok(node, "PATCH /objects/b", { addLabels: ["x"] });
  const written = readFileSync(log);
  // Every record begins with the same four bytes.
  const start = written.lastIndexOf(written.subarray(0, 4));
  assert.match((await node.run(["recover"])).errors, /in use/);
  await node.stop();
  assert.match((await node.run(["recover"])).errors, /not damaged/);

  written[written.length - 6] ^= 1;
  writeFileSync(log, written);
  assert.match((await node.run(["serve"])).errors, /cannot be read.*quorate-tags recover/);
  assert.equal((await node.run(["recover"])).code, 0);
  const torn = Buffer.from("QR");
  writeFileSync(log, torn, { flag: "a" });
  await node.start();
  await node.ready();
  assert.equal(await ok(node, "GET /export"), line("a", {}, ["x"]));
  assert.deepEqual(readFileSync(dropped), Buffer.concat([written.subarray(start), torn]));
  const { token } = await ok(node, "DELETE /objects/a");
  await ok(node, `POST /erase?after=${token}`);
  assert.equal(existsSync(dropped), false);
});
