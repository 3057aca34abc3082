// A set of strings in each library, for the benchmarks. The peers have no set, so they store the keys of a map.

import { importQuorate } from "./package-under-test.js";

/**
 * @typedef {object} SetLibrary
 * @property {(node: number) => any} create
 * @property {(set: any, key: string) => unknown} add
 * @property {(set: any, key: string) => unknown} remove
 * @property {(set: any, key: string) => boolean} has
 * @property {(set: any) => string[]} values
 * @property {Sync} [sync] A plain `Set` has none.
 * @property {(increments: number) => Uint8Array} [count] Increments a new counter one at a time, and saves it.
 */

/**
 * @typedef {object} Sync
 * @property {(from: any, to: any) => Uint8Array} update Encodes what `to` lacks.
 * @property {(set: any) => () => Uint8Array} follow Returns a function that encodes the edits since its last call.
 * @property {(from: any, to: any) => void} [compare] Runs one exchange of a sync request and its response. json-joy
 *   has no such exchange.
 * @property {(set: any, update: Uint8Array) => unknown} apply
 * @property {(set: any) => Uint8Array} save
 * @property {(bytes: Uint8Array) => any} load
 */

/** @type {Record<string, () => Promise<SetLibrary>>} */
export const setLibraries = {
  async OrSet() {
    // The main entry point has the same class.
    const { GCounter, init, OrSet } = await importQuorate("quorate/crdt");
    await init();
    return {
      create: (node) => new OrSet({ node }),
      add: (set, key) => set.add(key),
      remove: (set, key) => set.remove(key),
      has: (set, key) => set.has(key),
      values: (set) => set.values(),
      sync: {
        update: (from, to) => from.answer(to.greeting()).bytes,
        follow(set) {
          set.takeUpdate();
          return () => set.takeUpdate().bytes;
        },
        compare(from, to) {
          const update = from.answer(to.greeting());
          if (update.events > 0) to.apply(update.bytes);
        },
        apply: (set, update) => set.apply(update),
        save: (set) => set.encode(),
        load: (bytes) => OrSet.decode(bytes),
      },
      count(increments) {
        const counter = new GCounter({ node: 1 });
        for (let made = 0; made < increments; made++) counter.increment();
        return counter.encode();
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
        follow({ doc }) {
          /** @type {Uint8Array} */
          let last;
          doc.on("update", (/** @type {Uint8Array} */ update) => (last = update));
          return () => last;
        },
        compare: (from, to) => apply(to, Y.encodeStateAsUpdate(from.doc, Y.encodeStateVector(to.doc))),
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
    const { LoroDoc, VersionVector } = await import("loro-crdt");
    const open = (/** @type {any} */ doc) => ({ doc, map: doc.getMap("set"), free: () => doc.free() });
    return {
      create: () => open(new LoroDoc()),
      add: ({ map }, key) => map.set(key, true),
      remove: ({ map }, key) => map.delete(key),
      has: ({ map }, key) => map.get(key) !== undefined,
      values: ({ map }) => map.keys(),
      sync: {
        update: (from, to) => from.doc.export({ mode: "update", from: to.doc.oplogVersion() }),
        follow({ doc }) {
          /** @type {Uint8Array} */
          let last;
          // The subscription ends when its function is collected.
          const subscription = doc.subscribeLocalUpdates((/** @type {Uint8Array} */ update) => (last = update));
          return () => (doc.commit(), subscription && last);
        },
        compare(from, to) {
          const version = VersionVector.decode(to.doc.oplogVersion().encode());
          to.doc.import(from.doc.export({ mode: "update", from: version }));
        },
        apply: ({ doc }, update) => doc.import(update),
        save: ({ doc }) => doc.export({ mode: "snapshot" }),
        load: (bytes) => open(LoroDoc.fromSnapshot(bytes)),
      },
      count(increments) {
        const doc = new LoroDoc();
        const counter = doc.getCounter("counter");
        for (let made = 0; made < increments; made++) {
          counter.increment(1);
          doc.commit();
        }
        return doc.export({ mode: "snapshot" });
      },
    };
  },

  async "json-joy"() {
    const { Model, Patch, s } = (await import("json-joy/lib/json-crdt/index.js")).default;
    const open = (/** @type {any} */ model) => ({ model, map: model.api.obj([]) });
    const flush = (/** @type {any} */ { model }) => model.api.flush().toBinary();
    return {
      create() {
        // Every replica makes the same root object from the schema, so that patch is not sent.
        const model = Model.create(s.obj({}));
        model.api.flush();
        return open(model);
      },
      add: ({ map }, key) => map.set({ [key]: true }),
      remove: ({ map }, key) => map.del([key]),
      has: ({ map }, key) => map.node.get(key)?.view() !== undefined,
      values: ({ map }) => Object.keys(map.view()),
      sync: {
        // It has no version vectors, so this is right only for a receiver that got every earlier patch.
        update: flush,
        follow: (set) => () => flush(set),
        apply: ({ model }, update) => model.applyPatch(Patch.fromBinary(update)),
        save: ({ model }) => model.toBinary(),
        load: (bytes) => open(Model.fromBinary(bytes)),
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
