// One member. It makes the edits that the page asks for, and tells it when one is stored or shown.

import { IndexedDbStorage, PortTransport, TagHost, TagTabs } from "quorate/replica/browser";
import { IndexeddbPersistence } from "y-indexeddb";
import * as Y from "yjs";

/**
 * @typedef {object} Host
 * @property {(object: string, tag: string, isStrict?: boolean) => Promise<unknown>} add Resolves when it is stored.
 * @property {(size: number) => Promise<unknown>} fill
 */

/** @param {string} tag */
const show = (tag) => tag.startsWith("edit") && postMessage(`shown ${tag}`);

/** Adds five tags to each object. @param {number} size @param {(object: string, tag: string) => unknown} add */
function addAll(size, add) {
  let last;
  for (let at = 0; at < size; at++) last = add(`photo-${Math.floor(at / 5)}`, `tag-${at % 5}`);
  return last;
}

/** @param {TagHost | TagTabs} tags @returns {Host} */
function adapt(tags) {
  tags.subscribe((changes) => changes?.forEach(({ tag }) => show(tag)));
  const add = (object, tag) => tags.add(object, tag);
  return { add, fill: (size) => addAll(size, add) };
}

/** @type {Record<string, (id: number) => Promise<Host>>} */
const HOSTS = {
  async TagHost(id) {
    const storage = await IndexedDbStorage.open(`tags-${id}`);
    const transport = new PortTransport(new BroadcastChannel("tags"));
    return adapt(await TagHost.open({ group: "photos", id, members: [1, 2], storage, transport }));
  },

  TagTabs: async () => adapt(await TagTabs.open("photos")),

  async Yjs(id) {
    const [doc, channel] = [new Y.Doc(), new BroadcastChannel("yjs")];
    const [{ db }, objects] = [await new IndexeddbPersistence(`yjs-${id}`, doc).whenSynced, doc.getMap("objects")];
    doc.on("update", (update, origin) => origin !== channel && channel.postMessage(update));
    channel.onmessage = ({ data }) => Y.applyUpdate(doc, data, channel);
    objects.observeDeep((events) => events.forEach(({ keysChanged }) => keysChanged.forEach(show)));
    // y-indexeddb does not report that an update is stored, so this watches its transaction.
    let [stored, durability] = [undefined, "default"];
    db.transaction = (stores, mode) => {
      const transaction = IDBDatabase.prototype.transaction.call(db, stores, mode, { durability });
      stored = new Promise((resolve) => transaction.addEventListener("complete", resolve));
      return transaction;
    };
    const set = (object, tag) => (objects.get(object) ?? objects.set(object, new Y.Map())).set(tag, true);
    return {
      add(object, tag, isStrict) {
        durability = isStrict ? "strict" : "default";
        set(object, tag);
        return stored;
      },
      fill(size) {
        doc.transact(() => addAll(size, set));
        return stored;
      },
    };
  },
};

/** @type {Host} */
let host;

/** @param {any} request @returns {Promise<string>} */
async function answer({ host: name, id, fill, object, tag, isStrict }) {
  if (name) host = await HOSTS[name](id);
  else await (fill ? host.fill(fill) : host.add(object, tag, isStrict));
  return name ? "open" : fill ? "filled" : `stored ${tag}`;
}

self.onmessage = ({ data }) => answer(data).then(postMessage, reportError);
