// A counter and a register in each library, for `edits.js`. The keys are those of `setLibraries`.

import { importQuorate } from "./package-under-test.js";

/**
 * Two replicas of a value.
 *
 * @typedef {object} Pair
 * @property {(text: string) => number} send Edits the first, and merges the update into the second. Returns its size.
 * @property {() => unknown} received The value of the second replica.
 */

/** @type {Record<string, () => Promise<{ counters(): Pair, registers(): Pair }>>} */
export const valueLibraries = {
  async OrSet() {
    const { init, LwwRegister, PnCounter } = await importQuorate("quorate/crdt");
    await init();
    /** @param {any} Class @param {(value: any, text: string) => unknown} edit @returns {Pair} */
    const pair = (Class, edit) => {
      const [ours, theirs] = [new Class({ node: 1 }), new Class({ node: 2 })];
      return {
        send(text) {
          edit(ours, text);
          const { bytes } = ours.takeUpdate();
          theirs.apply(bytes);
          return bytes.length;
        },
        received: () => theirs.value,
      };
    };
    return {
      counters: () => pair(PnCounter, (counter) => counter.increment()),
      registers: () => pair(LwwRegister, (register, text) => register.set(text)),
    };
  },

  async "Y.Map"() {
    const Y = await import("yjs");
    /** @param {(map: any, text: string) => unknown} edit @returns {Pair} */
    const pair = (edit) => {
      const [ours, theirs] = [new Y.Doc().getMap("value"), new Y.Doc().getMap("value")];
      /** @type {Uint8Array} */
      let last;
      ours.doc.on("update", (/** @type {Uint8Array} */ update) => (last = update));
      return {
        send(text) {
          edit(ours, text);
          Y.applyUpdate(theirs.doc, last);
          return last.length;
        },
        received: () => theirs.get("n1"),
      };
    };
    return {
      // A counter is a map with one total for each client.
      counters: () => pair((map) => map.set("n1", (map.get("n1") ?? 0) + 1)),
      registers: () => pair((map, text) => map.set("n1", text)),
    };
  },

  async LoroMap() {
    const { LoroDoc } = await import("loro-crdt");
    /**
     * @param {(doc: any) => any} open @param {(value: any, text: string) => unknown} edit
     * @param {(value: any) => unknown} read
     * @returns {Pair}
     */
    const pair = (open, edit, read) => {
      const [ours, theirs] = [new LoroDoc(), new LoroDoc()];
      const value = open(ours);
      /** @type {Uint8Array} */
      let last;
      // The subscription ends when its function is collected.
      const unsubscribe = ours.subscribeLocalUpdates((/** @type {Uint8Array} */ update) => (last = update));
      return {
        send(text) {
          edit(value, text);
          ours.commit();
          theirs.import(last);
          return last.length;
        },
        received() {
          unsubscribe();
          return read(open(theirs));
        },
      };
    };
    return {
      counters: () => pair((doc) => doc.getCounter("value"), (counter) => counter.increment(1), (it) => it.value),
      registers: () => pair((doc) => doc.getMap("value"), (map, text) => map.set("n1", text), (map) => map.get("n1")),
    };
  },

  async "json-joy"() {
    const { Model, Patch, s } = (await import("json-joy/lib/json-crdt/index.js")).default;
    /** @param {(map: any, text: string) => unknown} edit @returns {Pair} */
    const pair = (edit) => {
      const [ours, theirs] = [Model.create(s.obj({})), Model.create(s.obj({}))];
      ours.api.flush();
      const map = ours.api.obj([]);
      return {
        send(text) {
          edit(map, text);
          const bytes = ours.api.flush().toBinary();
          theirs.applyPatch(Patch.fromBinary(bytes));
          return bytes.length;
        },
        received: () => theirs.view().n1,
      };
    };
    return {
      // A counter is a map with one total for each client.
      counters: () => pair((map) => map.set({ n1: (map.node.get("n1")?.view() ?? 0) + 1 })),
      // Without `con`, a string would become a collaborative text.
      registers: () => pair((map, text) => map.set({ n1: s.con(text) })),
    };
  },
};
