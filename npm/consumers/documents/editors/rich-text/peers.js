// Replicas with editors, which exchange their edits only when asked. The benchmark shares this file.

import { createHash } from "node:crypto";

import { Doc, init } from "quorate";
import { collaborate, writeNode } from "quorate/prosemirror";

import { createView, schema } from "./kit.js";

await init();

/** The seed and the clock decide the order of concurrent insertions. */
export async function openPeers(node, { schemas = [schema, schema], seed = 0, options } = {}) {
  const docs = schemas.map((_, index) => seededDoc(8 * seed + index + 1));
  const texts = docs.map((doc) => doc.text("body"));
  const author = seededDoc(8 * seed);
  writeNode(author.text("body"), node);
  for (const doc of docs) doc.apply(author.encode());
  const views = schemas.map((each, index) => createView(each, [collaborate(texts[index], options?.(docs[index]))]));
  await null;
  const send = (from, to) => {
    const update = docs[from].deltaSince(docs[to].version());
    if (update) docs[to].apply(update);
  };
  return {
    docs,
    texts,
    views,
    send,
    sync: () => docs.forEach((_, from) => docs.forEach((_, to) => from !== to && send(from, to))),
    close() {
      for (const view of views) view.destroy();
      for (const doc of [author, ...docs]) doc.free();
    },
  };
}

/** A replica's ID is random, and orders concurrent edits. */
export function seededDoc(seed) {
  crypto.getRandomValues = (array) => {
    const bytes = createHash("sha512").update(`${seed}`).digest();
    bytes.copy(new Uint8Array(array.buffer, array.byteOffset, array.byteLength));
    return array;
  };
  try {
    return new Doc();
  } finally {
    delete crypto.getRandomValues;
  }
}
