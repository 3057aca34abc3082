// `TagProcess`: its directory, its connections and its changes of members.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFile, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";

import { Registry } from "prom-client";
import { TagProcess } from "quorate/replica/node";

import { LIMIT, SECRET, directory, until } from "../support.js";

const CERTIFICATE = pathToFileURL(join(process.env.QUORATE_ROOT, "npm/consumers/raft/node/certificate.js"));

/** Returns a function that opens a member, whose `warnings` are collected. */
async function opener(t) {
  const [{ path, remove }, members] = [await directory(), []];
  t.after(() => Promise.all(members.map((member) => member.close())).finally(remove));
  return async (id, options) => {
    const [dir, warnings] = [join(path, `${id}`), []];
    const all = { group: "mail", id, peers: {}, port: 0, dir, secret: SECRET, warn: (text) => warnings.push(text) };
    const member = await TagProcess.open({ ...all, ...options });
    members.push(member);
    return Object.assign(member, { dir, warnings, url: `ws://127.0.0.1:${member.port}` });
  };
}

test("a member joins, gets a message larger than a frame, and takes over from one that leaves", LIMIT, async (t) => {
  const open = await opener(t);
  const one = await open(1);
  for (let tag = 0; tag < 160; tag++) one.add("large", randomBytes(30_000).toString("hex"));
  await one.whenReplicated();
  const two = await open(2, { peers: { 1: one.url } });
  one.setPeers({ 1: one.url, 2: two.url });
  assert.deepEqual(one.lacking(), [2]);
  await one.whenReplicated();
  assert.deepEqual([one.lacking(), two.of("large").length], [[], 160]);

  await one.close();
  await two.remove("large", two.of("large")[0]);
  assert.deepEqual([two.lacking(), two.stability().waitingFor], [[1], [1]]);
  const replicated = two.whenReplicated();
  two.setPeers({});
  await replicated;
  await until(t, () => two.stability().tombstones === 0);
});

test("a member listens on the port of its own entry in the list", LIMIT, async (t) => {
  const open = await opener(t);
  const first = await open(1);
  const { url } = first;
  await first.close();
  assert.equal((await open(1, { port: undefined, peers: { 1: url } })).url, url);
});

test("members sync over TLS, and never dial without it", LIMIT, async (t) => {
  const { cert, key } = await import(CERTIFICATE);
  const [open, tls] = [await opener(t), { cert, key, ca: cert }];
  const [one, two] = [await open(1, { tls }), await open(2, { tls })];
  await one.setTls(tls);
  assert.throws(() => two.setPeers({ 1: one.url }), /must begin with wss:/);
  const peers = { 1: `wss://127.0.0.1:${one.port}`, 2: `wss://127.0.0.1:${two.port}` };
  for (const member of [one, two]) member.setPeers(peers);
  one.add("mail", "urgent");
  await one.whenReplicated();
  assert.deepEqual(two.of("mail"), ["urgent"]);
});

test("a peer with another secret or group is refused, with a warning", LIMIT, async (t) => {
  const open = await opener(t);
  const one = await open(1, { peers: { 2: "ws://127.0.0.1:0/2", 3: "ws://127.0.0.1:0/3" } });
  await one.add("mail", "private");
  const peers = { 1: one.url };
  const strangers = [await open(2, { peers, secret: `${SECRET}!` }), await open(3, { peers, group: "guests" })];
  const hasWarned = (pattern) => [one, ...strangers].some(({ warnings }) => pattern.test(warnings.join()));
  await until(t, () => hasWarned(/same secret/) && hasWarned(/another group/));
  assert.deepEqual([one.lacking(), ...strangers.map((it) => it.objects())], [[2, 3], [], []]);
});

test("refused connections cause one warning, and a member that stays silent another", LIMIT, async (t) => {
  const open = await opener(t);
  const one = await open(1, { peers: { 2: "ws://127.0.0.1:0" }, syncInterval: 20_000 });
  await open(2, { peers: { 1: one.url }, group: "guests" });
  const count = (pattern) => one.warnings.filter((text) => pattern.test(text)).length;
  await until(t, () => count(/lost contact with n2/) > 0 && count(/another group/) > 0);
  assert.deepEqual([count(/lost contact with n2/), count(/another group/)], [1, 1]);
});

test("events and metrics show the tombstones that wait for an absent member, and no tag", LIMIT, async (t) => {
  const [open, events, registry] = [await opener(t), [], new Registry()];
  const options = { peers: { 2: "ws://127.0.0.1:0" }, syncInterval: 20_000, onEvent: (event) => events.push(event) };
  const one = await open(1, options);
  one.registerMetrics(registry);
  for (const tag of ["private", "personal"]) await Promise.all([one.add("mail", tag), one.remove("mail", tag)]);
  await until(t, () => events.some((it) => it.event === "tombstones_waiting"));
  const text = await registry.metrics();
  assert.match(text, /^quorate_tags_tombstones 2$/m);
  assert.match(text, /^quorate_tags_oldest_tombstone_age_seconds \d{1,2}\.\d+$/m);
  assert.match(text, /^quorate_tags_peer_silence_seconds\{peer="2"\} [1-9]/m);
  assert.match(text, new RegExp(`^quorate_tags_log_bytes ${(await stat(join(one.dir, "tags"))).size}$`, "m"));

  await open(2, { peers: { 1: one.url }, syncInterval: 20_000 });
  await until(t, () => events.some((it) => it.event === "tombstones_released"));
  const aboutPeer = events.filter((it) => it.peer === 2).slice(0, 4);
  assert.deepEqual(
    aboutPeer.map((it) => it.event),
    ["peer_down", "tombstones_waiting", "peer_up", "tombstones_released"],
  );
  assert.equal(aboutPeer[3].tombstones, 2);
  assert.ok(aboutPeer.every((it) => one.warnings.includes(it.message)));
  assert.doesNotMatch(JSON.stringify(events), /private|personal|mail/);
  await one.close();
  await until(t, () => registry.getMetricsAsArray().length === 0);
});

test("a second process with a member's ID is reported", LIMIT, async (t) => {
  const open = await opener(t);
  const one = await open(1, { peers: { 2: "ws://127.0.0.1:0" } });
  const two = await open(2, { peers: { 1: one.url } });
  two.add("mail", "urgent");
  await two.whenReplicated();
  assert.doesNotMatch(one.warnings.join(), /two processes/);
  await open(2, { peers: { 1: one.url }, dir: `${two.dir}-copy` });
  await until(t, () => /two processes use the ID 2/.test(one.warnings.join()));
});

test("a damaged last edit is refused until a recovery, and a torn one is kept and reported", LIMIT, async (t) => {
  const open = await opener(t);
  const one = await open(1);
  const [file, dropped, ends] = [join(one.dir, "tags"), join(one.dir, "tags.dropped"), []];
  for (const tag of ["first", "second", "third"]) {
    await one.add("mail", tag);
    ends.push((await stat(file)).size);
  }
  await assert.rejects(TagProcess.recover(one.dir), { code: "directory-in-use" });
  await one.close();
  assert.equal(await TagProcess.recover(one.dir), 0);
  const closed = await readFile(file);
  const flipped = (bytes, place) => bytes.map((byte, at) => (at === place ? byte ^ 1 : byte));

  // The edit is the last record after a kill, and not after `close`.
  for (const whole of [closed.subarray(0, ends[2]), closed]) {
    const damaged = flipped(whole, ends[2] - 6);
    await writeFile(file, damaged);
    await assert.rejects(open(1), { code: "bad-bytes", message: /`recover`/ });
    assert.equal(await TagProcess.recover(one.dir), ends[2] - ends[1]);
    assert.deepEqual(await readFile(dropped), damaged.subarray(ends[1], ends[2]));
    const recovered = await open(1);
    assert.deepEqual([recovered.of("mail"), recovered.warnings], [["first", "second"], []]);
    await Promise.all([recovered.close(), rm(dropped)]);
  }

  await writeFile(file, flipped(closed, ends[1] - 6));
  await assert.rejects(TagProcess.recover(one.dir), { code: "bad-bytes", message: /backup/ });
  assert.deepEqual(await readFile(file), flipped(closed, ends[1] - 6));

  await writeFile(file, closed.subarray(0, ends[2] - 1));
  await (await open(1)).close();
  const again = await open(1);
  await again.add("mail", "fourth");
  assert.deepEqual(again.of("mail"), ["first", "fourth", "second"]);
  assert.match(again.warnings.join(), /dropped \d+ unreadable bytes/);
  assert.deepEqual(await readFile(dropped), closed.subarray(ends[1], ends[2] - 1));
});

test("a start refuses a directory that is in use, foreign or damaged, and leaves it as it is", LIMIT, async (t) => {
  const open = await opener(t);
  const one = await open(1);
  const file = join(one.dir, "tags");
  await one.add("mail", "urgent");
  await assert.rejects(open(1), { code: "directory-in-use" });
  await assert.rejects(open(2, { port: one.port }), /options.port/);
  await one.close();
  if (process.platform !== "win32") assert.equal((await stat(file)).mode & 0o777, 0o600);
  await assert.rejects(open(1, { group: "guests" }), { code: "bad-argument", message: /group `mail`/ });
  await assert.rejects(open(2, { dir: one.dir }), { code: "bad-argument", message: /file of node 1/ });
  await assert.rejects(open(1, { members: [1] }), { code: "bad-argument", message: /no field `members`/ });
  await assert.rejects(open(1, { peers: [] }), { code: "bad-argument", message: /options.peers/ });
  await assert.rejects(open(1, { peers: { 1: "127.0.0.1:7001" } }), /peers\[1\] must begin with ws:/);
  await assert.rejects(open(1, { peers: { 1: one.url, 2: one.url } }), /gives two members the address/);
  await assert.rejects(open(1, { port: 99_999 }), { code: "bad-argument" });
  await assert.rejects(open("1"), /not the string "1"/);
  const whole = await readFile(file);
  await writeFile(file, whole.map((byte, at) => (at === 20 ? byte ^ 1 : byte)));
  await assert.rejects(open(1), { code: "bad-bytes" });
  await writeFile(file, whole);
  assert.deepEqual((await open(1)).of("mail"), ["urgent"]);
  assert.deepEqual((await open(2)).objects(), []);
});

test("an edit fails once the file is deleted", LIMIT, async (t) => {
  const one = await (await opener(t))(1);
  for (const tag of ["written", "appended"]) await one.add("mail", tag);
  await rm(join(one.dir, "tags"));
  await assert.rejects(one.add("mail", "lost"), { code: "storage-failed", message: /was deleted/ });
});

test("the entry point imports nothing of Raft or of documents", async () => {
  const entry = fileURLToPath(import.meta.resolve("quorate/replica/node"));
  const files = new Set([entry]);
  for (const file of files) {
    const imports = (await readFile(file, "utf8")).matchAll(/(?:from|import)\s*"(\.[^"]+)"/g);
    for (const [, path] of imports) files.add(join(dirname(file), path));
  }
  const tops = new Set([...files].map((file) => relative(join(entry, "../../../.."), file).split(/[\\/.]/)[0]));
  assert.deepEqual([...tops].sort(), ["quorate_replica", "sets", "shared"]);
});
