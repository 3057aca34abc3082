// One interface to the default API of each library, for `applications.js`. A field whose value is `{ text }` becomes a
// collaborative text.

import { importQuorate } from "./package-under-test.js";

/** @typedef {Record<string, string | number | boolean | { text: string }>} Fields */

/**
 * @typedef {object} Library
 * @property {() => any} create
 * @property {(bytes: Uint8Array) => any} load
 * @property {(doc: any) => Uint8Array} save
 * @property {(doc: any) => void} newSession Continues under another replica ID.
 * @property {(from: any, to: any, onBytes: (count: number) => void) => () => void} connect The result delivers updates.
 * @property {(from: any, to: any) => number} catchUp Returns the bytes of the update.
 * @property {(doc: any, edits: () => void) => void} transact
 * @property {(doc: any, name: string) => any} map
 * @property {(doc: any, name: string) => any} list
 * @property {(doc: any, name: string) => any} text
 * @property {(parent: any, key: string | number) => any} mapIn
 * @property {(map: any, key: string) => any} textIn
 * @property {(map: any, key: string, fields: Fields) => void} setMap
 * @property {(list: any, fields: Fields) => void} pushMap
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
      for (const key in fields) if (typeof fields[key] === "object") result[key] = shared.text(fields[key].text);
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
      map: (doc, name) => doc.map(name),
      list: (doc, name) => doc.list(name),
      text: (doc, name) => doc.text(name),
      mapIn: (parent, key) => parent.map(key),
      textIn: (map, key) => map.text(key),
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
        map.set(key, typeof fields[key] === "object" ? new Y.Text(fields[key].text) : fields[key]);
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
      map: (doc, name) => doc.getMap(name),
      list: (doc, name) => doc.getArray(name),
      text: (doc, name) => doc.getText(name),
      mapIn: (parent, key) => parent.get(key),
      textIn: (map, key) => map.get(key),
      setMap: (map, key, fields) => map.set(key, convert(fields)),
      pushMap: (list, fields) => list.push([convert(fields)]),
      // Yjs has no move, so applications sort by a field.
      move: (list, from, to) => list.get(from).set("order", to + 0.5),
    };
  },

  async Loro() {
    const { LoroDoc, LoroMap, LoroText } = await import("loro-crdt");
    const fill = (/** @type {any} */ map, /** @type {Fields} */ fields) => {
      for (const key in fields) {
        if (typeof fields[key] === "object") map.setContainer(key, new LoroText()).insert(0, fields[key].text);
        else map.set(key, fields[key]);
      }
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
      map: (doc, name) => doc.getMap(name),
      list: (doc, name) => (name === "cards" ? doc.getMovableList(name) : doc.getList(name)),
      text: (doc, name) => doc.getText(name),
      mapIn: (parent, key) => parent.get(key),
      textIn: (map, key) => map.get(key),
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
