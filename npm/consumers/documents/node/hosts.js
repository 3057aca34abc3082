// What the tests of transports and storage share.

import { EventEmitter, once } from "node:events";
import { mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Doc } from "quorate";
import { serveDocuments } from "quorate/server";
import { connect } from "quorate/websocket";
import { WebSocket } from "ws";

export const TOKEN = "sixteen letters!";

/** `transports.test.js` runs the tests of the server again with this, so that each `visit` uses a shared socket. */
const IS_SHARED = process.env.QUORATE_TRANSPORT === "shared";

const cleanups = new WeakMap();

/** Runs `cleanup` when the test ends, before the cleanups that were registered earlier. */
export function defer(t, cleanup) {
  if (!cleanups.has(t)) {
    cleanups.set(t, []);
    t.after(async () => {
      for (const each of cleanups.get(t).reverse()) await each();
    });
  }
  cleanups.get(t).push(cleanup);
}

export async function scratch(t) {
  const dir = await mkdtemp(join(tmpdir(), "quorate-"));
  defer(t, () => rm(dir, { recursive: true }));
  return dir;
}

/** A list that can be awaited. */
export class Recorder {
  all = [];
  #events = new EventEmitter();
  add = (value) => {
    this.all.push(value);
    this.#events.emit("added");
  };

  /** The first value, past or future, that satisfies the predicate. */
  async find(predicate = () => true) {
    while (!this.all.some(predicate)) await once(this.#events, "added");
    return this.all.find(predicate);
  }
}

/** Starts a server that closes with the test. Its warnings are in `warnings`, and its access log in `events`. */
export async function serve(t, options = {}) {
  const dir = options.postgres ? undefined : (options.dir ?? (await scratch(t)));
  const token = options.authorize ? undefined : TOKEN;
  const [warnings, events] = [new Recorder(), new Recorder()];
  if (IS_SHARED) options = { basePath: "/", ...options };
  if (IS_SHARED && options.basePath) options.limits = { documentsPerSocket: 1_000, ...options.limits };
  const server = await serveDocuments({ token, port: 0, warn: warnings.add, onEvent: events.add, ...options, dir });
  defer(t, () => server.close().catch(() => {}));
  return Object.assign(server, { dir, warnings, events });
}

/** Connects a client that closes with the test. */
export function visit(t, { port }, path, { doc = new Doc(), ...options } = {}) {
  const [statuses, errors] = [new Recorder(), new Recorder()];
  const onStatus = (status, error) => {
    statuses.add(status);
    if (error) errors.add(error);
  };
  const connection = connect(doc, `ws://127.0.0.1:${port}${path}`, {
    token: TOKEN,
    WebSocket,
    onStatus,
    sharedSocket: IS_SHARED && !path.endsWith("/") ? new URL(".", `ws://127.0.0.1:${port}${path}`).href : undefined,
    ...options,
  });
  defer(t, () => void connection.close().catch(() => {}));
  return { doc, connection, statuses, errors };
}

/** Connects a client, and resolves with it when it is in sync. */
export async function enter(...parameters) {
  const client = visit(...parameters);
  await client.connection.synced;
  return client;
}

/** Sets a key of the map `m`, and resolves when the server has stored it. */
export function save({ doc, connection }, key, value = true) {
  doc.map("m").set(key, value);
  return connection.saved;
}

/** The contents of a document on a server. */
export async function contentsOf(server, name) {
  const { doc, release } = await server.open(name);
  const contents = doc.toJSON();
  await release();
  return contents;
}

export async function namesOf(server, options) {
  const names = [];
  for await (const name of server.list(options)) names.push(name);
  return names;
}

/** Opens a plain WebSocket. `closed` resolves with the close code. */
export async function dial(t, { port }, path, options) {
  const socket = new WebSocket(`ws://127.0.0.1:${port}${path}`, options).on("error", () => {});
  const messages = new Recorder();
  socket.on("message", messages.add);
  const closed = new Promise((resolve) => socket.on("close", resolve));
  defer(t, () => socket.terminate());
  await once(socket, "open");
  return Object.assign(socket, { closed, messages });
}

/** Resolves when a document satisfies a condition. */
export function until(doc, condition) {
  return new Promise((resolve) => {
    const check = () => condition() && resolve();
    doc.on("update", check);
    doc.presence.on(check);
    check();
  });
}

export async function fileHandlePrototype() {
  const handle = await open(tmpdir(), "r");
  await handle.close();
  return Object.getPrototypeOf(handle);
}

/** Makes every write of this process stop halfway with ENOSPC. Returns the function that frees the disk. */
export async function fillDisk(t) {
  const prototype = await fileHandlePrototype();
  const { write } = prototype;
  async function fail(data) {
    await write.call(this, Buffer.from(data).subarray(0, data.length >> 1));
    throw Object.assign(new Error("ENOSPC: no space left on device"), { code: "ENOSPC" });
  }
  const mocks = ["write", "writeFile"].map((name) => t.mock.method(prototype, name, fail));
  const free = () => mocks.forEach(({ mock }) => mock.restore());
  defer(t, free);
  return free;
}

/** Gives this process the `addEventListener` of a page. Returns the function that fires an event. */
export function fakePage(t) {
  const page = new EventTarget();
  for (const name of ["addEventListener", "removeEventListener"]) {
    globalThis[name] = page[name].bind(page);
    defer(t, () => delete globalThis[name]);
  }
  return (type, properties) => page.dispatchEvent(Object.assign(new Event(type), properties));
}
