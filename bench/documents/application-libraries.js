// One interface to the default API of each library, for `applications.js`. A field whose value is `{ text }` becomes a
// collaborative text, and an empty array becomes a list.

import { importQuorate } from "./package-under-test.js";

/** @typedef {Record<string, string | number | boolean | { text: string } | []>} Fields */

/**
 * @typedef {object} Library
 * @property {() => any} create
 * @property {(bytes: Uint8Array) => any} load
 * @property {(doc: any) => Uint8Array} save
 * @property {(doc: any) => void} newSession Continues under another replica ID.
 * @property {(from: any, to: any, onBytes: (count: number) => void) => () => void} connect The result delivers updates.
 * @property {(from: any, to: any) => number} catchUp Returns the bytes of the update.
 * @property {(doc: any, edits: () => void) => void} transact
 * @property {(root: any, values: boolean, listener: (...facts: unknown[]) => void) => void} listen Reports the path,
 *   the kind and the text delta of each change. With `values`, it also reports those, as plain data.
 * @property {(doc: any, root: any) => unknown} keepHistory Each step is undone by itself.
 * @property {(doc: any, name: string) => any} map
 * @property {(doc: any, name: string) => any} list
 * @property {(doc: any, name: string) => any} text
 * @property {(parent: any, key: string | number) => any} mapIn
 * @property {(map: any, key: string) => any} textIn
 * @property {(map: any, key: string) => any} listIn
 * @property {(map: any, key: string, fields: Fields) => void} setMap
 * @property {(list: any, fields: Fields) => any} pushMap Returns the map.
 * @property {(list: any, from: number, to: number) => void} move
 */

/** @type {Record<string, (options: { standalone?: boolean }) => Promise<Library>>} */
export const libraries = {
  async quorate({ standalone }) {
    const { Doc, init, shared } = await importQuorate();
    const { Exchange } = await importQuorate("quorate/exchange");
    await init();
    const convert = (/** @type {Fields} */ fields) => {
      const result = { ...fields };
      for (const key in fields) {
        const value = fields[key];
        if (typeof value === "object") result[key] = Array.isArray(value) ? shared.list() : shared.text(value.text);
      }
      return result;
    };
    return {
      create: () => new Doc(),
      load: (bytes) => Doc.load(bytes),
      save: (doc) => doc.encode(),
      newSession: (doc) => doc.handOver(),
      connect(from, to, onBytes) {
        const forth = queue((bytes) => (standalone ? to.apply(bytes) : sides[1].receive(bytes)), onBytes);
        const back = queue((bytes) => sides[0].receive(bytes), onBytes);
        const sides = standalone ? [] : [new Exchange(from, forth.add), new Exchange(to, back.add)];
        if (standalone) from.on("update", forth.add);
        else sides[0].start();
        return () => {
          do forth.deliver();
          while (back.deliver());
        };
      },
      catchUp(from, to) {
        const update = from.deltaSince(to.version());
        to.apply(update);
        return update.length;
      },
      transact: (doc, edits) => doc.transact(edits),
      listen(root, values, listener) {
        const report = (/** @type {any} */ it) => listener(it.path, it.kind, it.delta, it.old, it.new);
        root.on((/** @type {unknown[]} */ changes) => changes.forEach(report), { values });
      },
      keepHistory: (doc) => doc.keepHistory(),
      map: (doc, name) => doc.map(name),
      list: (doc, name) => doc.list(name),
      text: (doc, name) => doc.text(name),
      mapIn: (parent, key) => parent.map(key),
      textIn: (map, key) => map.text(key),
      listIn: (map, key) => map.list(key),
      setMap: (map, key, fields) => map.set(key, shared.map(convert(fields))),
      pushMap: (list, fields) => list.pushMap(convert(fields)),
      move: (list, from, to) => list.move(from, to),
    };
  },

  async Yjs() {
    const Y = await import("yjs");
    const convert = (/** @type {Fields} */ fields) => {
      const map = new Y.Map();
      for (const key in fields) {
        const value = fields[key];
        if (typeof value !== "object") map.set(key, value);
        else map.set(key, Array.isArray(value) ? new Y.Array() : new Y.Text(value.text));
      }
      return map;
    };
    return {
      create: () => new Y.Doc(),
      load(bytes) {
        const doc = new Y.Doc();
        Y.applyUpdate(doc, bytes);
        return doc;
      },
      save: (doc) => Y.encodeStateAsUpdate(doc),
      newSession: (doc) => (doc.clientID = crypto.getRandomValues(new Uint32Array(1))[0]),
      connect(from, to, onBytes) {
        const { add, deliver } = queue((bytes) => Y.applyUpdate(to, bytes), onBytes);
        from.on("update", add);
        return deliver;
      },
      catchUp(from, to) {
        const update = Y.encodeStateAsUpdate(from, Y.encodeStateVector(to));
        Y.applyUpdate(to, update);
        return update.length;
      },
      transact: (doc, edits) => doc.transact(edits),
      listen(root, values, listener) {
        const plain = (/** @type {any} */ value) => (value instanceof Y.AbstractType ? value.toJSON() : value);
        root.observeDeep((/** @type {any[]} */ events) => {
          for (const event of events) {
            const { path, target } = event;
            if (target instanceof Y.Map) {
              event.keys.forEach((/** @type {any} */ { action, oldValue }, /** @type {string} */ key) =>
                listener(path, key, action, values && plain(oldValue), values && plain(target.get(key))),
              );
            } else if (values && target instanceof Y.Array) {
              for (const part of event.delta) listener(path, part, part.insert?.map(plain));
            } else {
              listener(path, event.delta);
            }
          }
        });
      },
      keepHistory: (_, root) => new Y.UndoManager(root, { captureTimeout: 0 }),
      map: (doc, name) => doc.getMap(name),
      list: (doc, name) => doc.getArray(name),
      text: (doc, name) => doc.getText(name),
      mapIn: (parent, key) => parent.get(key),
      textIn: (map, key) => map.get(key),
      listIn: (map, key) => map.get(key),
      setMap: (map, key, fields) => map.set(key, convert(fields)),
      pushMap(list, fields) {
        const map = convert(fields);
        list.push([map]);
        return map;
      },
      // Yjs has no move, so applications sort by a field.
      move: (list, from, to) => list.get(from).set("order", to + 0.5),
    };
  },

  async Loro() {
    const { LoroDoc, LoroMap, LoroMovableList, LoroText, UndoManager } = await import("loro-crdt");
    const fill = (/** @type {any} */ map, /** @type {Fields} */ fields) => {
      for (const key in fields) {
        const value = fields[key];
        if (typeof value !== "object") map.set(key, value);
        else if (Array.isArray(value)) map.setContainer(key, new LoroMovableList());
        else map.setContainer(key, new LoroText()).insert(0, value.text);
      }
      return map;
    };
    return {
      create: () => new LoroDoc(),
      load: (bytes) => LoroDoc.fromSnapshot(bytes),
      save: (doc) => doc.export({ mode: "snapshot" }),
      newSession: (doc) => doc.setPeerId(crypto.getRandomValues(new BigUint64Array(1))[0]),
      connect(from, to, onBytes) {
        const { add, deliver } = queue((bytes) => to.import(bytes), onBytes);
        from.subscribeLocalUpdates(add);
        return deliver;
      },
      catchUp(from, to) {
        const update = from.export({ mode: "update", from: to.version() });
        to.import(update);
        return update.length;
      },
      transact(doc, edits) {
        edits();
        doc.commit();
      },
      // Its events always have the new values, and never the old ones.
      listen(root, _, listener) {
        const report = (/** @type {any} */ event) => listener(event.path, event.diff);
        root.subscribe((/** @type {any} */ batch) => batch.events.forEach(report));
      },
      keepHistory: (doc) => new UndoManager(doc, { mergeInterval: 0 }),
      map: (doc, name) => doc.getMap(name),
      list: (doc, name) => (name === "cards" ? doc.getMovableList(name) : doc.getList(name)),
      text: (doc, name) => doc.getText(name),
      mapIn: (parent, key) => parent.get(key),
      textIn: (map, key) => map.get(key),
      listIn: (map, key) => map.get(key),
      setMap: (map, key, fields) => fill(map.setContainer(key, new LoroMap()), fields),
      pushMap: (list, fields) => fill(list.pushContainer(new LoroMap()), fields),
      move: (list, from, to) => list.move(from, to),
    };
  },
};

/**
 * @param {(bytes: Uint8Array) => void} receive
 * @param {(count: number) => void} onBytes
 */
function queue(receive, onBytes) {
  /** @type {Uint8Array[]} */
  const waiting = [];
  return {
    add(/** @type {Uint8Array} */ bytes) {
      onBytes(bytes.length);
      waiting.push(bytes);
    },
    deliver() {
      const hasWaiting = waiting.length > 0;
      for (let bytes; (bytes = waiting.shift()); ) receive(bytes);
      return hasWaiting;
    },
  };
}
