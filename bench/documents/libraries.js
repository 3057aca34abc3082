// The same set of texts in every library: as a set where there is one, else as the keys of a map.

import * as Automerge from "@automerge/automerge";
import { LoroDoc } from "loro-crdt";
import { Doc, init } from "quorate";
import * as Y from "yjs";

import { shallowSnapshot } from "./shallow.js";

await init();

/**
 * @typedef {object} Library
 * @property {string} name
 * @property {number} share Which part of the operations it is given, where all would take minutes.
 * @property {() => any} create
 * @property {(doc: any, key: string) => any} add
 * @property {(doc: any, key: string) => any} remove
 * @property {(doc: any) => string[]} list
 * @property {(doc: any) => Uint8Array} encode
 * @property {(doc: any) => Uint8Array} [save] A smaller form for a disk, where there is one.
 * @property {(doc: any) => Uint8Array} [shallow] A snapshot without history. Only Loro has one.
 * @property {(bytes: Uint8Array) => any} decode
 * @property {(bytes: Uint8Array) => any} [open] Reads the smaller form, where `decode` does not.
 * @property {(from: any, to: any) => any} sync Sends what is missing, as bytes.
 */

/** @type {Library[]} */
export const libraries = [
  {
    name: "quorate",
    share: 1,
    create: () => new Doc(),
    add: (doc, key) => doc.set("keys").add(key),
    remove: (doc, key) => doc.set("keys").delete(key),
    list: (doc) => doc.set("keys").toJSON(),
    encode: (doc) => doc.encode(),
    save: (doc) => doc.encodeCompact(),
    decode: (bytes) => Doc.load(bytes),
    sync(from, to) {
      const update = from.deltaSince(to.version());
      if (update) to.apply(update);
    },
  },
  {
    name: "Yjs",
    share: 1,
    create: () => new Y.Doc(),
    add: (doc, key) => doc.getMap("keys").set(key, true),
    remove: (doc, key) => doc.getMap("keys").delete(key),
    list: (doc) => [...doc.getMap("keys").keys()],
    encode: (doc) => Y.encodeStateAsUpdate(doc),
    save: (doc) => Y.encodeStateAsUpdateV2(doc),
    open(bytes) {
      const doc = new Y.Doc();
      Y.applyUpdateV2(doc, bytes);
      return doc;
    },
    decode(bytes) {
      const doc = new Y.Doc();
      Y.applyUpdate(doc, bytes);
      return doc;
    },
    sync: (from, to) => Y.applyUpdate(to, Y.encodeStateAsUpdate(from, Y.encodeStateVector(to))),
  },
  {
    name: "Automerge",
    share: 0.02,
    create: () => ({ doc: Automerge.from({ keys: {} }, "00") }),
    add: (holder, key) => (holder.doc = Automerge.change(holder.doc, (doc) => void (doc.keys[key] = true))),
    remove: (holder, key) => (holder.doc = Automerge.change(holder.doc, (doc) => void delete doc.keys[key])),
    list: ({ doc }) => Object.keys(doc.keys),
    encode: ({ doc }) => Automerge.save(doc),
    decode: (bytes) => ({ doc: Automerge.load(bytes) }),
    sync(from, to) {
      const changes = Automerge.getChangesSince(from.doc, Automerge.getHeads(to.doc));
      [to.doc] = Automerge.applyChanges(to.doc, changes);
    },
  },
  {
    name: "Loro",
    share: 1,
    create: () => new LoroDoc(),
    add(doc, key) {
      doc.getMap("keys").set(key, true);
      doc.commit();
    },
    remove(doc, key) {
      doc.getMap("keys").delete(key);
      doc.commit();
    },
    list: (doc) => doc.getMap("keys").keys(),
    encode: (doc) => doc.export({ mode: "snapshot" }),
    shallow: shallowSnapshot,
    decode: (bytes) => LoroDoc.fromSnapshot(bytes),
    sync: (from, to) => to.import(from.export({ mode: "update", from: to.oplogVersion() })),
  },
];
