// A set of strings in each library, for `sets.js`. Yjs and Loro have no set, so they store the keys of a map.

import { importQuorate } from "./package-under-test.js";

/**
 * @typedef {object} SetLibrary
 * @property {(node: number) => any} create
 * @property {(set: any, key: string) => unknown} add
 * @property {(set: any, key: string) => unknown} remove
 * @property {(set: any, key: string) => boolean} has
 * @property {(set: any) => string[]} values
 * @property {Sync} [sync] A plain `Set` has none.
 */

/**
 * @typedef {object} Sync
 * @property {(from: any, to: any) => Uint8Array} update Encodes what `to` lacks, according to its version vector.
 * @property {(from: any, to: any) => void} [connect] Sends each later edit by itself, in place of `update`.
 * @property {(set: any, update: Uint8Array) => unknown} apply
 * @property {(set: any) => Uint8Array} save
 * @property {(bytes: Uint8Array) => any} load
 */

/** @type {Record<string, () => Promise<SetLibrary>>} */
export const setLibraries = {
  async OrSet() {
    // The main entry point has the same class, and earlier releases have it too.
    const { init, OrSet } = await importQuorate();
    await init();
    return {
      create: (node) => new OrSet({ node }),
      add: (set, key) => set.add(key),
      remove: (set, key) => set.remove(key),
      has: (set, key) => set.has(key),
      values: (set) => set.values(),
      sync: {
        update: (from, to) => from.deltaSince(to.version()).bytes,
        apply: (set, update) => set.apply(update),
        save: (set) => set.encode(),
        load: (bytes) => OrSet.decode(bytes),
      },
    };
  },

  async "Y.Map"() {
    const Y = await import("yjs");
    const create = () => new Y.Doc().getMap("set");
    const apply = (/** @type {any} */ map, /** @type {Uint8Array} */ update) => Y.applyUpdate(map.doc, update);
    return {
      create,
      add: (map, key) => map.set(key, true),
      remove: (map, key) => map.delete(key),
      has: (map, key) => map.has(key),
      values: (map) => [...map.keys()],
      sync: {
        update: (from, to) => Y.encodeStateAsUpdate(from.doc, Y.encodeStateVector(to.doc)),
        // An update from a state vector repeats all deletions, so applications send these events.
        connect: (from, to) => from.doc.on("update", (/** @type {Uint8Array} */ update) => apply(to, update)),
        apply,
        save: (map) => Y.encodeStateAsUpdate(map.doc),
        load(bytes) {
          const map = create();
          apply(map, bytes);
          return map;
        },
      },
    };
  },

  async LoroMap() {
    const { LoroDoc } = await import("loro-crdt");
    const open = (/** @type {any} */ doc) => ({ doc, map: doc.getMap("set"), free: () => doc.free() });
    return {
      create: () => open(new LoroDoc()),
      add: ({ map }, key) => map.set(key, true),
      remove: ({ map }, key) => map.delete(key),
      has: ({ map }, key) => map.get(key) !== undefined,
      values: ({ map }) => map.keys(),
      sync: {
        update: (from, to) => from.doc.export({ mode: "update", from: to.doc.oplogVersion() }),
        apply: ({ doc }, update) => doc.import(update),
        save: ({ doc }) => doc.export({ mode: "snapshot" }),
        load: (bytes) => open(LoroDoc.fromSnapshot(bytes)),
      },
    };
  },

  async Set() {
    return {
      create: () => new Set(),
      add: (set, key) => set.add(key),
      remove: (set, key) => set.delete(key),
      has: (set, key) => set.has(key),
      values: (set) => [...set],
    };
  },
};
