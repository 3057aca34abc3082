// Relates the positions of any ProseMirror document to the indices of a text.

import { Mapping, Transform } from "prosemirror-transform";

import { locate } from "../../doc/container.js";
import { isSameText } from "../identity.js";
import { Reader } from "./reader.js";
import { changeTo } from "./steps.js";
import { openSyncs, transitions } from "./sync.js";

/** @import { Node } from "prosemirror-model" */
/** @import { SharedText } from "../../doc/text.js" */

/**
 * @typedef {object} Relation
 * @property {Reader} reader It has the current text.
 * @property {Mapping} mapping From the reader's document to the other one.
 */

/** @type {WeakMap<Node, Relation & { text: SharedText, revision: number, base: Node }>} */
const relations = new WeakMap();

/** An editor's document can be ahead of the text, or behind it. @param {SharedText} text @returns {Relation} */
export function relate(text, /** @type {Node} */ doc) {
  const { session } = locate(text);
  const { revision } = session.state;
  const { schema } = doc.type;
  const last = relations.get(doc);
  if (last?.revision === revision && last.base === last.reader.root.node && isSameText(last.text, text)) return last;
  const readers = [...(openSyncs.get(session) ?? [])].map((sync) => sync.currentReaderOf(text));
  const reader = readers.find((it) => it?.schema === schema) ?? new Reader(schema, text.toDelta());
  const base = reader.root.node;
  const relation = { reader, mapping: mappingBetween(base, doc), text, revision, base };
  relations.set(doc, relation);
  return relation;
}

/** @param {Node} base @param {Node} doc */
function mappingBetween(base, doc) {
  const maps = [];
  let earlier = doc;
  for (let edit; earlier !== base && (edit = transitions.get(earlier)); earlier = edit.doc) {
    maps.unshift(edit.transaction.mapping.maps);
  }
  if (earlier === base) return new Mapping(maps.flat());
  const difference = new Transform(base);
  changeTo(difference, doc);
  return difference.mapping;
}
