// A document with one text in every library. A process loads only the library that it measures.

import { importQuorate } from "./package-under-test.js";

/**
 * @typedef {object} TextEditor
 * @property {(bytes?: Uint8Array) => any} open Loads a document, or creates one.
 * @property {(doc: any, index: number, length: number, string: string) => unknown} splice One transaction.
 * @property {(doc: any, listener: (update: Uint8Array) => void) => unknown} [onUpdate]
 * @property {(doc: any) => string} read
 * @property {(doc: any) => unknown} [prune]
 * @property {(doc: any) => Uint8Array} save
 * @property {(doc: any) => Uint8Array} [smallest] Another encoding, which gives up speed or history.
 * @property {(doc: any) => void} free
 */

/** @type {Record<string, () => Promise<TextEditor>>} */
export const textEditors = {
  async quorate() {
    const { Doc, init } = await importQuorate();
    await init();
    return {
      open(bytes) {
        const doc = bytes ? Doc.load(bytes) : new Doc();
        return { doc, text: doc.text("text") };
      },
      splice: ({ text }, index, length, string) => text.splice(index, length, string),
      onUpdate: ({ doc }, listener) => doc.on("update", listener),
      read: ({ text }) => text.toString(),
      prune: ({ doc }) => doc.prune(),
      save: ({ doc }) => doc.encode(),
      smallest: ({ doc }) => doc.encodePacked(),
      free: ({ doc }) => doc.free(),
    };
  },

  async Yjs() {
    const Y = await import("yjs");
    return {
      open(bytes) {
        const doc = new Y.Doc();
        if (bytes) Y.applyUpdateV2(doc, bytes);
        return { doc, text: doc.getText("text") };
      },
      splice: ({ doc, text }, index, length, string) =>
        doc.transact(() => {
          text.delete(index, length);
          text.insert(index, string);
        }),
      onUpdate: ({ doc }, listener) => doc.on("update", listener),
      read: ({ text }) => text.toString(),
      save: ({ doc }) => Y.encodeStateAsUpdateV2(doc),
      free() {},
    };
  },

  async Loro() {
    const { LoroDoc } = await import("loro-crdt");
    return {
      open(bytes) {
        const doc = bytes ? LoroDoc.fromSnapshot(bytes) : new LoroDoc();
        return { doc, text: doc.getText("text") };
      },
      splice({ doc, text }, index, length, string) {
        if (length > 0) text.delete(index, length);
        if (string) text.insert(index, string);
        doc.commit();
      },
      onUpdate: (holder, listener) => (holder.subscription = holder.doc.subscribeLocalUpdates(listener)),
      read: ({ text }) => text.toString(),
      save: ({ doc }) => doc.export({ mode: "snapshot" }),
      smallest: ({ doc }) => doc.export({ mode: "shallow-snapshot", frontiers: doc.oplogFrontiers() }),
      free: ({ doc, text }) => [text, doc].forEach((each) => each.free()),
    };
  },
};
