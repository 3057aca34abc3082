// What an application gets from each library without choosing an encoding. Every function takes a document of
// `editors.js` or `text-editors.js`.

import { mkdtemp, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { importQuorate } from "./package-under-test.js";

/**
 * @typedef {object} Connection
 * @property {number[]} sizes The bytes of each message that the writer has sent after the handshake.
 * @property {() => void} deliver Delivers the waiting messages in both directions.
 *
 * @typedef {object} Defaults
 * @property {(writer: any, reader: any) => Connection} connect Connects two new documents.
 * @property {(from: any, to: any) => number} join Syncs an empty document. Returns the bytes sent to it.
 * @property {(doc: any) => Uint8Array} encode
 * @property {(doc: any) => Promise<number>} store The bytes of a store's snapshot.
 * @property {(bytes: Uint8Array) => any} load Opens the result of `encode`.
 * @property {(doc: any, from: number, to: number) => unknown} move Moves an item of the list, as one transaction.
 */

/** @type {Record<string, (editor: import("./editors.js").Editor) => Promise<Defaults>>} */
export const defaults = { quorate, Yjs: yjs, Loro: loro };

/** @type {(typeof defaults)[string]} */
async function quorate(editor) {
  const { Exchange } = await importQuorate("quorate/exchange");
  const { storeInDirectory } = await importQuorate("quorate/directory");
  const shakeHands = (/** @type {any} */ writer, /** @type {any} */ reader) => {
    const { sizes, deliver, post } = transport();
    const near = new Exchange(writer.doc, (/** @type {Uint8Array} */ message) => {
      sizes.push(message.length);
      post(() => far.receive(message));
    });
    const far = new Exchange(reader.doc, (/** @type {Uint8Array} */ message) => post(() => near.receive(message)));
    far.start();
    deliver();
    return { sizes, deliver };
  };
  return {
    connect(writer, reader) {
      const connection = shakeHands(writer, reader);
      connection.sizes.length = 0;
      return connection;
    },
    join: (from, to) => shakeHands(from, to).sizes.reduce((sum, size) => sum + size),
    encode: ({ doc }) => doc.encode(),
    async store({ doc }) {
      const directory = await mkdtemp(join(tmpdir(), "quorate-bench-"));
      try {
        await (await storeInDirectory(doc, directory)).close();
        return (await stat(join(directory, "journal"))).size;
      } finally {
        await rm(directory, { recursive: true });
      }
    },
    load: editor.load,
    move: ({ list }, from, to) => list.move(from, to),
  };
}

/** @type {(typeof defaults)[string]} */
async function yjs(editor) {
  const Y = await import("yjs");
  /** @type {Defaults["encode"]} */
  const encode = ({ doc }) => Y.encodeStateAsUpdate(doc);
  return {
    connect: relaying(editor, (writer, send) => writer.doc.on("update", send)),
    join: sendingAll(editor, encode),
    encode,
    store: async (holder) => encode(holder).length,
    load(bytes) {
      const holder = editor.create();
      editor.apply(holder, bytes);
      return holder;
    },
    move: ({ doc, list }, from, to) =>
      doc.transact(() => {
        const value = list.get(from);
        list.delete(from);
        list.insert(to, [value]);
      }),
  };
}

/** @type {(typeof defaults)[string]} */
async function loro(editor) {
  return {
    connect: relaying(editor, (writer, send) => (writer.connection = writer.doc.subscribeLocalUpdates(send))),
    join: sendingAll(editor, ({ doc }) => doc.export({ mode: "update" })),
    encode: editor.save,
    store: async (holder) => editor.save(holder).length,
    load: editor.load,
    move({ doc, list }, from, to) {
      list.move(from, to);
      doc.commit();
    },
  };
}

/** A reliable, ordered transport whose messages wait for `deliver`. */
function transport() {
  /** @type {(() => unknown)[]} */
  const waiting = [];
  return {
    sizes: /** @type {number[]} */ ([]),
    post: (/** @type {() => unknown} */ receive) => void waiting.push(receive),
    deliver() {
      while (waiting.length > 0) for (const receive of waiting.splice(0)) receive();
    },
  };
}

/**
 * A connection that carries a library's updates, without any framing.
 *
 * @param {import("./editors.js").Editor} editor
 * @param {(writer: any, send: (update: Uint8Array) => void) => unknown} subscribe
 * @returns {Defaults["connect"]}
 */
function relaying(editor, subscribe) {
  return (writer, reader) => {
    const { sizes, deliver, post } = transport();
    subscribe(writer, (update) => {
      sizes.push(update.length);
      post(() => editor.apply(reader, update));
    });
    return { sizes, deliver };
  };
}

/**
 * @param {import("./editors.js").Editor} editor
 * @param {Defaults["encode"]} encode
 * @returns {Defaults["join"]}
 */
function sendingAll(editor, encode) {
  return (from, to) => {
    const update = encode(from);
    editor.apply(to, update);
    return update.length;
  };
}
