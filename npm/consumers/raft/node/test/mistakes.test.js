// An operator's mistakes: rollbacks, wrong clocks and certificates, full disks, and damaged files.

import assert from "node:assert/strict";
import { once } from "node:events";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { connect } from "node:net";
import { join } from "node:path";
import { test } from "node:test";

import { cert, key, otherCert } from "../certificate.js";
import { freePorts } from "../group.js";
import { LIMIT, Nodes, counter } from "../nodes.js";
import { startHost } from "../ports.js";

function damage(directory, prefix, fraction) {
  const path = join(directory, fs.readdirSync(directory).find((name) => name.startsWith(prefix)));
  const bytes = fs.readFileSync(path);
  bytes[Math.floor(bytes.length * fraction)] ^= 1;
  fs.writeFileSync(path, bytes);
}

test("older code refuses a newer log, snapshot and backup, until the version is lowered", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1, { version: 2 });
  let [node] = nodes.all;
  await node.propose(5);
  for (const backup of ["log", "snapshot"]) {
    await node.backup(nodes.path(backup));
    await node.close();
    await assert.rejects(nodes.open(1, { version: 1 }), { code: "outdated" });
    for (const version of [0, 1]) {
      const restored = nodes.open(2, { version }, nodes.path(backup));
      await assert.rejects(restored, { code: "outdated", message: /set `version`/ });
    }
    node = await nodes.open(1);
    await node.checkpoint();
  }
  await node.lowerVersion(1);
  await node.close();
  assert.equal(await (await nodes.open(1, { version: 1 })).propose(1), 6);
});

test("a rollback before the version is committed is reported with both versions", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1, { version: 2 });
  // This member never runs, so the version cannot rise.
  await (await nodes.leader()).changeMembers({ learner: 9 });
  await nodes.all[0].close();
  const node = await nodes.open(1, { version: 3 });
  await node.propose(5);
  await node.backup(nodes.path("backup"));
  await node.close();
  for (const [id, source] of [[2, nodes.path("backup")], [3, nodes.path(1)], [1]]) {
    const older = await nodes.open(id, { version: 2, peers: {} }, source);
    await nodes.warning(new RegExp(`^${id}: .*version 3, and this node has version 2`));
    assert.equal(await older.propose(1), 6);
  }
});

test("a group that grows from one founder refuses an older member and a rollback at once", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1, { version: 2 });
  const [founder, older, member] = [await nodes.leader(), await nodes.open(2, { version: 1 }), await nodes.open(3)];
  for (const learner of [2, 3]) await founder.changeMembers({ learner });
  await assert.rejects(older.closed, { code: "outdated" });
  await member.propose(1);
  for (const [id, node] of [[3, member], [1, founder]]) {
    await node.close();
    await assert.rejects(nodes.open(id, { version: 1 }), { code: "outdated" });
  }
});

test("a restore skips ahead in indexes, and can reset the time", LIMIT, async (t) => {
  const clock = t.mock.method(Date, "now", () => 4e12);
  const machine = () => ({ state: {}, apply: (_, context) => context });
  const nodes = await Nodes.start(t, 1, { machine: machine() });
  const [node] = nodes.all;
  await node.propose(0);
  await node.backup(nodes.path("backup"));
  for (let count = 0; count < 10; count++) await node.propose(0);
  const last = await node.propose(0);
  clock.mock.mockImplementation(() => 2e12);
  const restored = await nodes.open(2, { peers: {}, machine: machine() }, nodes.path("backup"), { resetTime: true });
  const next = await restored.propose(0);
  assert.ok(next.index > last.index && next.time < last.time);
});

test("a backup gets past a damaged snapshot, and a restore past a damaged journal", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  const [[node], backup] = [nodes.all, nodes.path("backup")];
  await node.checkpoint();
  damage(nodes.path(1), "snapshot", 0.5);
  fs.mkdirSync(join(backup, "lost+found"), { recursive: true });
  await node.backup(backup);
  await node.propose(5);
  const upTo = node.status().appliedIndex;
  for (let count = 0; count < 20; count++) await node.propose(1);
  await node.close();
  damage(backup, "snapshot", 0.5);
  await assert.rejects(nodes.open(2, {}, backup), /backup.snapshot-\d+ is damaged: use another source/);
  damage(nodes.path(1), "journal", 0.8);
  await assert.rejects(nodes.open(2, {}, nodes.path(1)), /restore up to index/);
  await assert.rejects(nodes.open(2, {}, nodes.path(1), { upTo: 1000 }), { code: "bad-argument" });
  assert.equal(await (await nodes.open(2, {}, nodes.path(1), { upTo })).propose(0), 5);
});

test("snapshots and backups leave the last free space to the journal", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  const space = t.mock.method(fs, "statfsSync", () => ({ blocks: 1e6, bavail: 4, bsize: 4096 }));
  syncBuiltinESMExports();
  t.after(() => {
    space.mock.restore();
    syncBuiltinESMExports();
  });
  await assert.rejects(nodes.all[0].checkpoint(), /kept for the journal/);
  await assert.rejects(nodes.all[0].backup(nodes.path("backup")), /kept for the journal/);
  assert.equal(await nodes.all[0].propose(1), 1);
});

test("a node answers local reads only after it was added", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  await nodes.all[0].propose(5);
  const machine = counter();
  const read = (await nodes.open(2, { machine })).readLocal(() => machine.apply(0));
  await nodes.all[0].changeMembers({ learner: 2 });
  assert.equal(await read, 5);
});

test("a command that is nested too deeply is refused", LIMIT, async (t) => {
  const { all } = await Nodes.start(t, 1);
  await assert.rejects(all[0].propose(JSON.parse("[".repeat(1.1e6) + "]".repeat(1.1e6))), { code: "bad-argument" });
});

test("a node with a wrong certificate stays out of its group until that is replaced", LIMIT, async (t) => {
  const tls = { cert, key, ca: cert + otherCert };
  const wrong = { ...tls, cert: otherCert };
  const nodes = await Nodes.start(t, 2, { tls });
  await nodes.all[1].propose(1);
  await assert.rejects(nodes.all[1].setTls(wrong), /would refuse.*127.0.0.1/);
  await assert.rejects(nodes.all[1].setTls({ ...tls, ca: otherCert }), /would refuse.*SELF_SIGNED/);
  await nodes.all[1].close();
  await assert.rejects(nodes.open(2, { tls: wrong, advertise: `wss://127.0.0.1:${nodes.ports[1]}` }), /would refuse/);
  const node = await nodes.open(2, { tls: wrong });
  await nodes.warning(/^1: node 2 cannot be reached.*altnames/);
  assert.equal(node.status().leader, undefined);
  await node.setTls(tls);
  await nodes.all[0].close();
  assert.equal(await (await nodes.open(1)).propose(1), 2);
});

test("a node warns before its certificate expires", LIMIT, async (t) => {
  t.mock.method(Date, "now", () => Date.UTC(2119, 11, 30));
  const nodes = await Nodes.start(t, 1, { tls: { cert, key, ca: cert } });
  await nodes.warning(/expires in 48 hours/);
});

test("a `usesContext` that is not a boolean is refused", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  await nodes.all[0].close();
  for (const usesContext of [0, null, "false"]) {
    const opened = nodes.open(1, { machine: { ...counter(), usesContext } });
    await assert.rejects(opened, { code: "bad-argument", message: /`usesContext` .* must be true or false/ });
  }
});

test("a second parameter of `apply` with a default needs `usesContext`", LIMIT, async (t) => {
  const state = { count: 7 };
  for (const apply of [
    (_, s = state) => s.count,
    ({ a = 1, b = 2 }, factor = 2) => (a + b) * factor,
    (_, context = {}) => context.position,
    (_, { position } = {}) => position,
    (_ /* ) */, s = state) => s.count,
    (
      _,
      s = state,
    ) => s.count,
  ]) {
    const started = startHost(t, "create", { machine: { state, apply } });
    await assert.rejects(started, { code: "bad-argument", message: /must set `usesContext`/ });
  }
});

test("a write to the context through a hidden default stops the node, and stays in the log", LIMIT, async (t) => {
  for (const hide of [(apply) => apply.bind(null), (apply) => (...all) => apply(...all)]) {
    for (const key of ["ann", "position"]) {
      const machine = (state = {}) => ({ state, apply: hide((name, s = state) => (s[name] = (s[name] ?? 0) + 1)) });
      const first = await startHost(t, "create", { machine: machine() });
      await assert.rejects(first.propose(key));
      await assert.rejects(first.closed, { code: "bad-argument", message: /set `usesContext`/ });
      const fixed = { machine: { ...machine(), usesContext: false }, storage: first.storage };
      assert.equal(await (await startHost(t, "open", fixed)).propose(key), 2);
    }
  }
});

test("`apply` gets the context unless `usesContext` is false", LIMIT, async (t) => {
  const state = { position: 7, count: 7 };
  for (const [usesContext, apply, expected] of [
    [false, (_, player = state) => player.position, 7],
    [true, (_, s = state) => s.count ?? 0, 0],
    [undefined, (...all) => all[1].position, 0],
    [undefined, ({ a = 1, b = 2 }) => a + b, 3],
    [undefined, (_, { position }, offset = 1) => position + offset, 1],
  ]) {
    const { all } = await Nodes.start(t, 1, { machine: { ...counter(), apply, usesContext }, warn: assert.fail });
    assert.equal(await all[0].propose({}), expected);
  }
});

test("the file mode applies to old files, new files and backups", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  await nodes.all[0].checkpoint();
  await nodes.all[0].close();
  const node = await nodes.open(1, { fileMode: 0o660 });
  await node.backup(nodes.path("backup"));
  const snapshot = `snapshot-${node.status().snapshotIndex}`;
  for (const file of ["1/journal", "1/node.json", `1/${snapshot}`, "backup/backup", `backup/${snapshot}`]) {
    assert.equal(fs.statSync(nodes.path(file)).mode & 0o777, 0o660, file);
  }
});

test("an unfinished TLS handshake does not keep a node from closing", LIMIT, async (t) => {
  const { all } = await Nodes.start(t, 1, { tls: { cert, key, ca: cert } });
  const socket = connect(all[0].port, "127.0.0.1");
  await once(socket, "connect");
  await all[0].propose(1);
  await Promise.all([all[0].close(), once(socket, "close")]);
});

test("a founder with another list of voters is refused with a warning, and nobody writes", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 0);
  nodes.ports = await freePorts(3);
  const peers = { 2: `ws://127.0.0.1:${nodes.ports[1]}` };
  const mistaken = await nodes.create(1, { peers });
  const [second] = await Promise.all([nodes.create(2), nodes.create(3)]);
  await nodes.warning(/^1: .*node 2 belongs to another group.*the same voters/);
  await assert.rejects(second.propose(5, { timeout: 1e6 }), { code: "no-leader", message: /all founders/ });
  assert.equal(mistaken.status().commitIndex, 0);
});

test("a group that already runs on different lists of voters stays together", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 2);
  await Promise.all(nodes.all.map((node) => node.propose(1)));
  await Promise.all(nodes.all.map((node) => node.close()));
  const path = join(nodes.path(1), "node.json");
  const stored = fs.readFileSync(path, "utf8");
  fs.writeFileSync(path, JSON.stringify({ ...JSON.parse(stored), group: "0123456789abcdef" }));
  const [first] = await Promise.all([nodes.open(1), nodes.open(2)]);
  assert.equal(await first.propose(1), 3);
});
