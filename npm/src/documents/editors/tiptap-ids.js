// The IDs that Tiptap's UniqueID and TableOfContents assign. Only an editor whose user has edited writes them.

import { isEqual } from "./rich-text/data.js";
import { generatedIds } from "./rich-text/overrides.js";

/** @import { Editor } from "@tiptap/core" */
/** @import { Node, NodeType } from "prosemirror-model" */
/** @import { Transaction } from "prosemirror-state" */

/** @param {Editor} editor */
export function declareIds(editor) {
  for (const { attributeName, types } of uniqueIdOptions(editor)) {
    for (const type of Object.values(editor.schema.nodes)) {
      const spec = type.spec.attrs?.[attributeName];
      if (spec && hasId(type, types)) generatedIds.add(spec);
    }
  }
}

/** Whether an extension makes this transaction because the editor has opened. @param {Editor} editor */
export function assignsInitialIds(editor, /** @type {Transaction} */ transaction) {
  if (editor.isInitialized || !transaction.docChanged || transaction.before !== editor.state.doc) return false;
  const isUntracked = transaction.getMeta("addToHistory") === false;
  /** @param {Node} old @param {Node} now @returns {boolean} */
  const differsOnlyInIds = (old, now) => {
    if (old === now || old.isText) return old.eq(now);
    const mayDiffer = isUntracked || old.attrs["data-toc-id"] !== now.attrs["data-toc-id"];
    if (!old.hasMarkup(now.type, old.attrs, now.marks) || !(mayDiffer || isEqual(old.attrs, now.attrs))) return false;
    return old.childCount === now.childCount && old.children.every((child, i) => differsOnlyInIds(child, now.child(i)));
  };
  return differsOnlyInIds(transaction.before, transaction.doc);
}

/** Replaces missing IDs, and those that concurrent splits or moves have copied. @param {Editor} editor */
export function repairIds(editor) {
  const { tr, doc, storedMarks } = editor.state;
  for (const { attributeName, types, generateID } of uniqueIdOptions(editor)) {
    const taken = new Set([null]);
    doc.descendants((node, pos) => {
      if (!hasId(node.type, types)) return;
      if (taken.has(node.attrs[attributeName])) tr.setNodeAttribute(pos, attributeName, generateID({ node, pos }));
      taken.add(node.attrs[attributeName]);
    });
  }
  if (tr.docChanged) editor.view.dispatch(tr.setStoredMarks(storedMarks).setMeta("addToHistory", false));
}

/** @param {Editor} editor */
function uniqueIdOptions({ extensionManager }) {
  return extensionManager.extensions
    .filter(({ name }) => name === "uniqueID")
    .map(({ options }) => options)
    .filter(({ updateDocument }) => updateDocument !== false);
}

/** @param {NodeType} type @param {string[] | "all"} types */
function hasId(type, types) {
  return types === "all" ? !type.isText : types.includes(type.name);
}
