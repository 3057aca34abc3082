// A document with one list and one map in every library. A process loads only the library that it measures.

import { importQuorate } from "./package-under-test.js";
import { shallowSnapshot } from "./shallow.js";

/**
 * Every edit is a transaction of its own, and returns its update.
 *
 * @typedef {object} Editor
 * @property {() => any} create
 * @property {(doc: any, index: number, value: unknown) => Uint8Array} insert
 * @property {(doc: any, index: number, fields: object) => Uint8Array} insertMap A nested map.
 * @property {(doc: any, key: string, value: unknown) => Uint8Array} set
 * @property {(doc: any, update: Uint8Array) => unknown} apply
 * @property {(doc: any, updates: Uint8Array[]) => unknown} applyAll As one batch.
 * @property {(from: any, to: any) => unknown} merge Sends everything that is missing at once.
 * @property {(doc: any) => Uint8Array} save The smallest encoding.
 * @property {(doc: any) => Uint8Array} [shallow] A snapshot without history. Only Loro has one.
 * @property {(bytes: Uint8Array) => any} load
 * @property {(doc: any) => { list: unknown[], map: object }} read
 * @property {(doc: any) => void} free
 */

/** @type {Record<string, () => Promise<Editor>>} */
export const editors = { quorate, Yjs: yjs, Loro: loro, Automerge: automerge };

/**
 * Makes an edit and returns the update that the library reports for it. A replica that only receives has no
 * listener, and so encodes nothing.
 *
 * @param {(doc: any, listener: (update: Uint8Array) => void) => unknown} subscribe
 * @returns {(holder: any, edit: () => unknown) => Uint8Array}
 */
function capturing(subscribe) {
  return (holder, edit) => {
    holder.subscription ??= subscribe(holder.doc, (update) => void (holder.update = update)) ?? true;
    edit();
    return holder.update;
  };
}

/** @returns {Promise<Editor>} */
async function quorate() {
  const { Doc, init } = await importQuorate();
  await init();
  const hold = (/** @type {any} */ doc) => ({ doc, list: doc.list("list"), map: doc.map("map") });
  const step = capturing((doc, listener) => doc.on("update", listener));
  return {
    create: () => hold(new Doc()),
    insert: (holder, index, value) => step(holder, () => holder.list.insert(index, value)),
    insertMap: (holder, index, fields) => step(holder, () => holder.list.insertMap(index, fields)),
    set: (holder, key, value) => step(holder, () => holder.map.set(key, value)),
    apply: ({ doc }, update) => doc.apply(update),
    applyAll: ({ doc }, updates) => doc.transact(() => updates.forEach((update) => doc.apply(update))),
    merge: (from, to) => to.doc.apply(from.doc.deltaSince(to.doc.version())),
    save: ({ doc }) => doc.encodePacked(),
    load: (bytes) => hold(Doc.load(bytes)),
    read: ({ list, map }) => ({ list: list.toJSON(), map: map.toJSON() }),
    free: ({ doc }) => doc.free(),
  };
}

/**
 * Updates have the first encoding, which is the smaller one for single edits. Documents have the second.
 *
 * @returns {Promise<Editor>}
 */
async function yjs() {
  const Y = await import("yjs");
  const create = (doc = new Y.Doc()) => ({ doc, list: doc.getArray("list"), map: doc.getMap("map") });
  const step = capturing((doc, listener) => doc.on("update", listener));
  return {
    create,
    insert: (holder, index, value) => step(holder, () => holder.list.insert(index, [value])),
    insertMap: (holder, index, fields) =>
      step(holder, () => holder.list.insert(index, [new Y.Map(Object.entries(fields))])),
    set: (holder, key, value) => step(holder, () => holder.map.set(key, value)),
    apply: ({ doc }, update) => Y.applyUpdate(doc, update),
    applyAll: ({ doc }, updates) => doc.transact(() => updates.forEach((update) => Y.applyUpdate(doc, update))),
    merge: (from, to) => Y.applyUpdate(to.doc, Y.encodeStateAsUpdate(from.doc, Y.encodeStateVector(to.doc))),
    save: ({ doc }) => Y.encodeStateAsUpdateV2(doc),
    load(bytes) {
      const holder = create();
      Y.applyUpdateV2(holder.doc, bytes);
      return holder;
    },
    read: ({ list, map }) => ({ list: list.toJSON(), map: map.toJSON() }),
    free() {},
  };
}

/**
 * The list is a movable one, like Quorate's.
 *
 * @returns {Promise<Editor>}
 */
async function loro() {
  const { LoroDoc, LoroMap } = await import("loro-crdt");
  const hold = (/** @type {any} */ doc) => ({ doc, list: doc.getMovableList("list"), map: doc.getMap("map") });
  const capture = capturing((doc, listener) => doc.subscribeLocalUpdates(listener));
  /** @type {typeof capture} */
  const step = (holder, edit) =>
    capture(holder, () => {
      edit();
      holder.doc.commit();
    });
  return {
    create: () => hold(new LoroDoc()),
    insert: (holder, index, value) => step(holder, () => holder.list.insert(index, value)),
    insertMap: (holder, index, fields) =>
      step(holder, () => {
        const map = holder.list.insertContainer(index, new LoroMap());
        for (const [key, value] of Object.entries(fields)) map.set(key, value);
      }),
    set: (holder, key, value) => step(holder, () => holder.map.set(key, value)),
    apply: ({ doc }, update) => doc.import(update),
    applyAll: ({ doc }, updates) => doc.importBatch(updates),
    merge: (from, to) => to.doc.import(from.doc.export({ mode: "update", from: to.doc.oplogVersion() })),
    save: ({ doc }) => doc.export({ mode: "snapshot" }),
    shallow: ({ doc }) => shallowSnapshot(doc),
    load: (bytes) => hold(LoroDoc.fromSnapshot(bytes)),
    read: ({ list, map }) => ({ list: list.toJSON(), map: map.toJSON() }),
    free: ({ doc, list, map }) => [list, map, doc].forEach((each) => each.free()),
  };
}

/**
 * Replicas start from one document that has the list and the map. Strings are immutable, as in the other libraries:
 * by default each would be a collaborative text, which costs more.
 *
 * @returns {Promise<Editor>}
 */
async function automerge() {
  const A = await import("@automerge/automerge");
  const empty = A.save(A.from({ list: [], map: {} }, "00"));
  /** @type {(value: any) => any} */
  const plain = (value) => {
    if (typeof value === "string") return new A.ImmutableString(value);
    if (typeof value !== "object") return value;
    return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, plain(field)]));
  };
  const step = (/** @type {any} */ holder, /** @type {(doc: any) => unknown} */ edit) => {
    holder.doc = A.change(holder.doc, { time: 0 }, (doc) => void edit(doc));
    return /** @type {Uint8Array} */ (A.getLastLocalChange(holder.doc));
  };
  /** @type {Editor["insert"]} */
  const insert = (holder, index, value) => step(holder, (doc) => A.insertAt(doc.list, index, plain(value)));
  return {
    create: () => ({ doc: A.load(empty) }),
    insert,
    insertMap: insert,
    set: (holder, key, value) => step(holder, (doc) => (doc.map[key] = plain(value))),
    apply: (holder, update) => ([holder.doc] = A.applyChanges(holder.doc, [update])),
    applyAll: (holder, updates) => ([holder.doc] = A.applyChanges(holder.doc, updates)),
    merge: (from, to) => (to.doc = A.merge(to.doc, from.doc)),
    save: ({ doc }) => A.save(doc),
    load: (bytes) => ({ doc: A.load(bytes) }),
    read: ({ doc }) => doc,
    free: ({ doc }) => A.free(doc),
  };
}

/** The time between two edits on a connection. Shorter times take fewer bytes there. */
export const PAUSE_MS = 200;

/**
 * Quorate's editor, where each writer also has an `Exchange` with another replica. `sizes` receives the bytes that
 * each edit sends there, after the handshake. This replaces `Date.now` for the rest of the process.
 *
 * @param {Editor} editor
 * @param {number[]} sizes
 * @returns {Promise<Editor>}
 */
export async function connected(editor, sizes) {
  const { Exchange } = await importQuorate("quorate/exchange");
  let [now, sent] = [Date.now(), 0];
  Date.now = () => now;
  /** @type {(() => void)[]} */
  const queue = [];
  const deliver = () => {
    while (queue.length > 0) queue.shift()?.();
  };
  const connect = (/** @type {any} */ doc) => {
    const other = editor.create();
    const far = new Exchange(other.doc, (message) => queue.push(() => near.receive(message)));
    const near = new Exchange(doc, (message) => {
      sent += message.length;
      queue.push(() => far.receive(message));
    });
    near.start();
    return other;
  };
  /** @type {(edit: (...all: any[]) => Uint8Array) => (...all: any[]) => Uint8Array} */
  const counting =
    (edit) =>
    (holder, ...rest) => {
      holder.other ??= connect(holder.doc);
      deliver();
      [now, sent] = [now + PAUSE_MS, 0];
      const update = edit(holder, ...rest);
      deliver();
      sizes.push(sent);
      return update;
    };
  return {
    ...editor,
    insert: counting(editor.insert),
    insertMap: counting(editor.insertMap),
    set: counting(editor.set),
    free(holder) {
      deliver();
      for (const each of [holder, holder.other]) if (each) editor.free(each);
    },
  };
}
