// What earlier releases of the package saved opens, whole. Each has a folder in `releases/`, with `reads.json`: what
// its files must say. `QUORATE_RELEASE=NAME cargo xtask test consumers` adds the folder of a new one.
// Each content is kept once: see `releases.js`.

import assert from "node:assert/strict";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { Doc, GCounter, OrSet, init } from "quorate";
import { storeInDirectory } from "quorate/directory";
import { RaftNode } from "quorate/raft/node";
import { serveDocuments } from "quorate/server";
import { connect } from "quorate/websocket";
import { WebSocket } from "ws";

import { addRelease, listReleases, pathsByContent, restoreRelease } from "../releases.js";

await init();

const TOKEN = "sixteen letters!";
/** A client's copy of a document that the server has deleted permanently. It lies among the server's directories. */
const DELETED_COPY = ".copy";
/** The application version of a `versioned-raft` directory. */
const VERSION = 2;

/** What is in a file, or in a directory, which may be written to. */
const readers = {
  "or-set": (file) => {
    const set = OrSet.decode(readFileSync(file));
    const elements = set.values().map((element) => [element, set.dots(element)]);
    return { elements: Object.fromEntries(elements), version: set.version() };
  },
  "g-counter": (file) => {
    const counter = GCounter.decode(readFileSync(file));
    return { value: `${counter.value}`, version: counter.version() };
  },
  update: (file) => {
    const set = new OrSet({ node: 9 });
    set.apply(readFileSync(file));
    return { elements: set.values(), version: set.version() };
  },
  doc: (file) => {
    const [doc, copy] = [Doc.load(readFileSync(file)), new Doc()];
    const contents = doc.toJSON();
    copy.apply(doc.deltaSince());
    assert.deepEqual(copy.toJSON(), contents);
    return contents;
  },
  formatted: (file) => textsOf(Doc.load(readFileSync(file))).map((text) => text.toDelta()),
  concurrent: (directory) => {
    const doc = Doc.load(readFileSync(join(directory, "doc")));
    doc.apply(readFileSync(join(directory, "update")));
    return doc.toJSON();
  },
  log: async (directory) => {
    const doc = new Doc();
    await (await storeInDirectory(doc, directory)).close();
    return doc.toJSON();
  },
  raft: (directory) => readWords(directory),
  "versioned-raft": async (directory) => {
    // The older version goes first, because the newer one would commit its version again.
    await assert.rejects(readWords(directory, VERSION - 1), { code: "outdated" });
    return readWords(directory, VERSION);
  },
  followed: async (directory) => {
    const server = await openServer(directory);
    const names = await follow(server);
    await server.close();
    return names;
  },
  server: async (directory) => {
    const server = await openServer(directory);
    const { doc, release } = await server.open("Team/trip");
    const contents = doc.toJSON();
    await release();
    const copy = Doc.load(readFileSync(join(directory, DELETED_COPY)));
    const connection = connect(copy, `ws://127.0.0.1:${server.port}/Team/plan`, { token: TOKEN, WebSocket });
    const deleted = await connection.synced.catch((error) => error.code);
    connection.close();
    await server.close();
    return { contents, deleted };
  },
};

/** Reads a copy. */
async function read(path) {
  const copy = join(await mkdtemp(join(tmpdir(), "quorate-")), "copy");
  await cp(path, copy, { recursive: true });
  try {
    return await readers[path.split(".").at(-1)](copy);
  } finally {
    await rm(join(copy, ".."), { recursive: true });
  }
}

/** A group of one, which keeps a list of words. */
async function startNode(start, dir, version = 0) {
  const words = [];
  const machine = {
    apply: (word) => words.push(word),
    snapshot: () => Buffer.from(JSON.stringify(words)),
    restore: (saved) => words.splice(0, Infinity, ...JSON.parse(saved)),
  };
  const secret = "sixteen letters!";
  const node = await start({ id: 1, peers: {}, dir, machine, secret, version, port: 0, snapshotBytes: 200 });
  return { node, words };
}

async function readWords(directory, version) {
  const { node, words } = await startNode(RaftNode.open, directory, version);
  return node.read(() => [...words]).finally(() => node.close());
}

async function writeWords(directory, words, version) {
  const { node } = await startNode(RaftNode.create, directory, version);
  for (const word of words) await node.propose(word);
  await node.close();
}

const openServer = (dir) => serveDocuments({ dir, token: TOKEN, port: 0, basePath: "/" });

/** A server's directory with one document, and with the record of a permanent deletion. */
async function writeServer(directory, update) {
  const server = await openServer(directory);
  const [kept, deleted] = [await server.open("Team/trip"), await server.open("Team/plan")];
  kept.doc.apply(update);
  deleted.doc.map("plan").set("title", "deleted");
  writeFileSync(join(directory, DELETED_COPY), deleted.doc.encode());
  await Promise.all([kept.release(), deleted.release()]);
  await server.delete("Team/plan", { permanent: true });
  await server.close();
}

/** Returns the names of the documents that the follower had not handled yet. */
async function follow(server) {
  const names = [];
  const follower = await server.follow("index", ({ name }) => void names.push(name));
  await follower.caughtUp();
  return names;
}

/** A server's directory with two documents, of which a follower has handled one. */
async function writeFollowed(directory) {
  for (const name of ["handled", "pending"]) {
    const server = await openServer(directory);
    const { doc, release } = await server.open(name);
    doc.list("todos").push(name);
    await release();
    if (name === "handled") await follow(server);
    await server.close();
  }
}

/** A counter that was deleted at 7 and created again with 100, and a concurrent update that adds 2. */
function writeCutoff(directory) {
  const [doc, offline] = [new Doc(), new Doc()];
  offline.map("scores").counter("home").add(7);
  doc.apply(offline.deltaSince());
  doc.map("scores").delete("home");
  doc.map("scores").counter("home").add(100);
  offline.map("scores").counter("home").add(1);
  offline.map("scores").counter("home").add(1);
  mkdirSync(directory);
  writeFileSync(join(directory, "doc"), doc.encode());
  writeFileSync(join(directory, "update"), offline.deltaSince(doc.version()));
}

/** A top-level text and a nested one, which store their marks in different places. */
const textsOf = (doc) => [doc.text("body"), doc.map("card").text("body")];

/** Texts with overlapping marks, a removed mark and a block's attribute. Returns the document and their deltas. */
function formatted() {
  const doc = new Doc();
  for (const text of textsOf(doc)) {
    text.insert(0, "Pack the tent\n");
    text.format(0, 13, { bold: true });
    text.format(4, 5, { bold: null });
    text.format(9, 4, { link: { href: "/tent" } });
    text.format(13, 1, { $block: "heading" });
  }
  const delta = [
    { insert: "Pack", attributes: { bold: true } },
    { insert: " the " },
    { insert: "tent", attributes: { bold: true, link: { href: "/tent" } } },
    { insert: "\n", attributes: { $block: "heading" } },
  ];
  return [doc, [delta, delta]];
}

/** A time such as a clock shows, in microseconds. */
const at = (second) => 1.75e15 + second * 1e6;

function trip() {
  const doc = new Doc();
  doc.list("todos").push("tent", { title: "stove", done: false }, "map");
  doc.list("todos").move(2, 0);
  const notes = doc.list("todos").pushMap({ title: "lamp" });
  notes.list("notes").push("crème", "日本茶");
  doc.set("tags").add("summer");
  doc.counter("visits").add(3);
  doc.flag("packed").set(true);
  doc.map("settings").set("photo", Uint8Array.of(0, 1, 255)).set("theme", { dark: true });
  doc.map("settings").delete("photo");
  return doc;
}

/** Text by two sessions, with deletions and characters that both restored, and a list long enough to be packed. */
function notes() {
  const doc = new Doc();
  doc.text("notes").insert(0, "crème 😀 日本茶");
  for (let item = 0; item < 70; item++) doc.list("numbers").insert(item >> 1, item % 3 ? `${item}` : item);
  const other = Doc.load(doc.encode());
  for (const each of [doc, other]) {
    for (const letter of "cba") each.text("notes").insert(0, letter);
    const history = each.keepHistory();
    each.text("notes").delete(4, 3);
    history.undo();
    each.map("card").text("title").insert(0, "tent");
  }
  doc.apply(other.deltaSince());
  return doc;
}

/** Writes what is saved today, and returns what must be in it. */
async function write(folder) {
  const [phone, laptop] = [1, 70_000].map((node) => new OrSet({ node, incarnation: 3 }));
  ["bread", "milk", "crème brûlée", "日本茶"].forEach((element, second) => phone.add(element, at(second)));
  laptop.apply(phone.deltaSince().bytes);
  laptop.remove("bread", at(10));
  phone.remove("milk", at(11));
  laptop.add("milk", at(12));
  phone.apply(laptop.deltaSince(phone.version()).bytes);
  const elements = { "crème brûlée": ["n1~3·3"], milk: ["n70000~3·2"], 日本茶: ["n1~3·4"] };
  const version = { "n1~3": 5, "n70000~3": 2 };
  const visits = new GCounter({ node: 1, incarnation: 3 });
  visits.increment(2 ** 53 - 1, at(0));
  visits.increment(41, at(1));
  const [doc, text] = [trip(), notes()];
  const [marked, deltas] = formatted();

  const log = await storeInDirectory(doc, join(folder, "trip.log"));
  doc.list("todos").push("soap");
  await log.close();
  const words = [..."abcdefghijklmnopqrstuvwxyz"].map((letter) => letter.repeat(9));
  await writeWords(join(folder, "words.raft"), words);
  await writeWords(join(folder, "words.versioned-raft"), words, VERSION);
  await writeFollowed(join(folder, "team.followed"));
  writeCutoff(join(folder, "scores.concurrent"));
  await writeServer(join(folder, "team.server"), doc.deltaSince());

  const files = {
    "groceries.or-set": [phone.encode(), { elements, version }],
    "groceries.update": [phone.deltaSince().bytes, { elements: Object.keys(elements), version }],
    "visits.g-counter": [visits.encode(), { value: "9007199254741032", version: { "n1~3": 2 } }],
    "trip.doc": [doc.encode(), doc.toJSON()],
    "notes.doc": [text.encode(), text.toJSON()],
    "notes-compact.doc": [text.encodeCompact(), text.toJSON()],
    "notes-packed.doc": [text.encodePacked(), text.toJSON()],
    "body.formatted": [marked.encode(), deltas],
  };
  for (const [file, [bytes]] of Object.entries(files)) writeFileSync(join(folder, file), bytes);
  const says = Object.entries(files).map(([file, [, says]]) => [file, says]);
  return {
    ...Object.fromEntries(says),
    "trip.log": doc.toJSON(),
    "words.raft": words,
    "words.versioned-raft": words,
    "team.server": { contents: doc.toJSON(), deleted: "refused" },
    "team.followed": ["pending"],
    "scores.concurrent": { scores: { home: 102 } },
  };
}

async function check(folder, expected) {
  const files = readdirSync(folder).filter((file) => file !== "reads.json");
  assert.deepEqual(files.sort(), Object.keys(expected).sort());
  for (const file of files) assert.deepEqual(await read(join(folder, file)), expected[file], file);
}

async function temporaryFolder(t) {
  const folder = await mkdtemp(join(tmpdir(), "quorate-"));
  t.after(() => rm(folder, { recursive: true }));
  return folder;
}

test("what is saved today says what went in", async (t) => {
  const folder = await temporaryFolder(t);
  const expected = await write(folder);
  await check(folder, expected);
  if (!process.env.QUORATE_RELEASE) return;
  const lines = Object.entries(expected).map(([file, says]) => `${JSON.stringify(file)}: ${JSON.stringify(says)}`);
  writeFileSync(join(folder, "reads.json"), `{\n${lines.join(",\n")}\n}\n`);
  // This test runs in a copy, and the release belongs in the project.
  addRelease(`${process.env.QUORATE_ROOT}/npm/consumers/package/stored/releases`, process.env.QUORATE_RELEASE, folder);
});

const releases = fileURLToPath(new URL("../releases/", import.meta.url));

test("each content is stored once", () => assert.ok(pathsByContent(releases).size > 0));

for (const release of listReleases(releases)) {
  test(`what ${release} saved opens whole`, async (t) => {
    const folder = await temporaryFolder(t);
    restoreRelease(releases, release, folder);
    await check(folder, JSON.parse(readFileSync(join(folder, "reads.json"), "utf8")));
  });
}
