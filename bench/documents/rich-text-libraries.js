// Both bindings behind one interface. Each editor has an undo history.

import { Doc } from "quorate";
import { collaborate, writeNode } from "quorate/prosemirror";
import { initProseMirrorDoc, prosemirrorToYDoc, ySyncPlugin, yUndoPlugin } from "y-prosemirror";
import * as Y from "yjs";

import { createView, schema } from "../../npm/consumers/documents/editors/rich-text/kit.js";
import { openPeers } from "../../npm/consumers/documents/editors/rich-text/peers.js";

const quorate = {
  openPeers,
  create(node) {
    const doc = new Doc();
    writeNode(doc.text("body"), node);
    return doc;
  },
  load: (bytes) => Doc.load(bytes),
  configure: (doc) => ({ plugins: [collaborate(doc.text("body"))] }),
  apply: (doc, update) => doc.apply(update),
  save: (doc) => doc.encode(),
  smallest: (doc) => doc.encodePacked(),
  prune: (doc) => doc.prune(),
  free: (doc) => doc.free(),
};

const yjs = {
  async openPeers(node, { schemas, seed }) {
    const saved = yjs.save(node.textContent ? yjs.create(node) : new Y.Doc());
    const docs = schemas.map((_, index) =>
      Object.assign(yjs.load(saved), { clientID: (index + seed) % schemas.length }),
    );
    const views = schemas.map((each, index) => createView(each, [ySyncPlugin(docs[index].getXmlFragment("body"))]));
    const send = (from, to) => yjs.apply(docs[to], Y.encodeStateAsUpdate(docs[from], Y.encodeStateVector(docs[to])));
    const exchange = () => docs.forEach((_, from) => docs.forEach((_, to) => from !== to && send(from, to)));
    // An editor can write repairs when it receives an update.
    const sync = () => [1, 2, 3].forEach(exchange);
    return { views, send, sync, close: () => views.forEach((view) => view.destroy()) };
  },
  create: (node) => prosemirrorToYDoc(node, "body"),
  load(bytes) {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, bytes);
    return doc;
  },
  configure(replica) {
    const fragment = replica.getXmlFragment("body");
    const { doc, mapping } = initProseMirrorDoc(fragment, schema);
    return { doc, plugins: [ySyncPlugin(fragment, { mapping }), yUndoPlugin()] };
  },
  apply: (doc, update) => Y.applyUpdate(doc, update, "remote"),
  save: (doc) => Y.encodeStateAsUpdate(doc),
  smallest: (doc) => Y.encodeStateAsUpdateV2(doc),
  // Loading a document collects its deleted contents.
  prune() {},
  free: (doc) => doc.destroy(),
};

export const LIBRARIES = { Quorate: quorate, Yjs: yjs };
