// Tags on objects in each library, for `tags.js`. In Yjs and Loro, each object is a map whose keys are its tags.

import { importQuorate } from "./package-under-test.js";

/**
 * @typedef {object} TagLibrary
 * @property {(node: number) => any} create
 * @property {(replica: any, object: string, tag: string) => unknown} add
 * @property {(replica: any, object: string) => string[]} of
 * @property {(replica: any) => Uint8Array} store Encodes the whole replica, which has not been stored before.
 * @property {(bytes: Uint8Array) => any} load Opens the replica of node 1.
 * @property {(from: any, to: any) => void} sync
 * @property {(from: any, to: any, edit: () => void) => void} send Makes an edit, and sends only that.
 */

/** @type {Record<string, () => Promise<TagLibrary>>} */
export const tagLibraries = {
  async TagReplica() {
    const { init, TagReplica } = await importQuorate("quorate/replica");
    await init();
    let now = Date.now() * 1_000;
    /** Runs an input and all that follow from it. The writes are encoded, and then discarded. */
    const run = (/** @type {any[]} */ replicas, /** @type {number} */ node, /** @type {object} */ first) => {
      const queue = [{ node, input: first }];
      for (const { node, input } of queue) {
        const { send, persist } = replicas[node - 1].step(input, now);
        if (persist) queue.push({ node, input: { do: "persisted", io: persist.io } });
        for (const { to, bytes } of send) queue.push({ node: to, input: { do: "receive", from: node, bytes } });
      }
    };
    return {
      create: (node) => new TagReplica({ group: "tags", node, members: [1, 2] }, now),
      add: (tags, object, tag) => tags.add(object, tag),
      of: (tags, object) => tags.of(object),
      store(tags) {
        const { persist } = tags.step({ do: "tick" }, now);
        tags.step({ do: "persisted", io: persist.io }, now);
        return persist.bytes;
      },
      load: (saved) => new TagReplica({ group: "tags", node: 1, members: [1, 2], saved }, now),
      sync(from, to) {
        while (to.stability().bytes < from.stability().bytes) {
          now += 200_000;
          for (const node of [1, 2]) run([from, to], node, { do: "tick" });
        }
      },
      send(from, to, edit) {
        edit();
        run([from, to], 1, { do: "tick" });
      },
    };
  },

  async Yjs() {
    const Y = await import("yjs");
    const create = () => new Y.Doc().getMap("objects");
    return {
      create,
      add: (map, object, tag) => (map.get(object) ?? map.set(object, new Y.Map())).set(tag, true),
      of: (map, object) => [...map.get(object).keys()],
      store: (map) => Y.encodeStateAsUpdate(map.doc),
      load(bytes) {
        const map = create();
        Y.applyUpdate(map.doc, bytes);
        return map;
      },
      sync: (from, to) => Y.applyUpdate(to.doc, Y.encodeStateAsUpdate(from.doc, Y.encodeStateVector(to.doc))),
      send(from, to, edit) {
        from.doc.once("update", (/** @type {Uint8Array} */ update) => Y.applyUpdate(to.doc, update));
        edit();
      },
    };
  },

  async Loro() {
    const { LoroDoc, LoroMap } = await import("loro-crdt");
    const open = (/** @type {any} */ doc) => ({ doc, map: doc.getMap("objects"), free: () => doc.free() });
    /** @type {TagLibrary["sync"]} */
    const sync = (from, to) => void to.doc.import(from.doc.export({ mode: "update", from: to.doc.oplogVersion() }));
    return {
      create: () => open(new LoroDoc()),
      add: ({ map }, object, tag) => (map.get(object) ?? map.setContainer(object, new LoroMap())).set(tag, true),
      of: ({ map }, object) => map.get(object).keys(),
      store: ({ doc }) => doc.export({ mode: "snapshot" }),
      load: (bytes) => open(LoroDoc.fromSnapshot(bytes)),
      sync,
      send(from, to, edit) {
        edit();
        sync(from, to);
      },
    };
  },
};
