// Lets a selection follow a block that someone else moves, and lets a drag carry what they type in its blocks.

import { Slice } from "prosemirror-model";
import { NodeSelection } from "prosemirror-state";
import { Mapping, StepMap } from "prosemirror-transform";

import { editsOf } from "../edits.js";

/** @import { Node } from "prosemirror-model" */
/** @import { Selection, Transaction } from "prosemirror-state" */
/** @import { EditorView } from "prosemirror-view" */
/** @import { TextDelta } from "../../doc/text.js" */
/** @import { Reader } from "./reader.js" */

/**
 * A move deletes a block and inserts an equal one. Call this before the reader gets the deltas, and its result after.
 *
 * @param {Reader} reader @param {Selection} selection @param {TextDelta[]} deltas
 * @returns {(() => Selection | undefined) | undefined}
 */
export function followMove(reader, selection, deltas) {
  if (!deltas.some((delta) => delta.some((part) => part.delete))) return undefined;
  const { $from } = selection;
  const isInside = $from.parent.inlineContent;
  const block = isInside ? $from.parent : $from.nodeAfter;
  const start = isInside ? $from.start() - 1 : $from.pos;
  const mapping = new Mapping(deltas.map(mapOf));
  if (!block || start < 0 || !isRemoved(reader, block, start, mapping)) return undefined;
  // Blocks that move together can be equal, such as the cells of a table.
  const rank = removedCopies(reader, block, mapping).indexOf(start);
  return () => {
    const copies = removedCopies(reader, block, mapping.invert());
    const shift = (copies[rank] ?? copies[0] ?? Infinity) - start;
    const doc = reader.root.node;
    const { from, to } = selection;
    if (selection.ranges.some((range) => range.$to.pos + shift > doc.content.size)) return undefined;
    // A selection of several blocks follows only if they all moved.
    if (doc.textBetween(from + shift, to + shift) !== $from.doc.textBetween(from, to)) return undefined;
    return selection.map(doc, StepMap.offset(shift));
  };
}

/**
 * A drop inserts what was there when the drag started, and would discard remote edits since then.
 *
 * @param {EditorView} view @param {Transaction} transaction
 * @param {any} dragging @param {Selection} selection Those of the view before the transaction.
 */
export function refreshDrag(view, { doc, mapping }, dragging, selection) {
  const old = dragging.node ?? selection;
  if (old.empty || dragging.slice.size === 0) return;
  const isGone = mapping.map(old.from, 1) >= mapping.map(old.to, -1);
  const moved = !isGone && dragging.node?.map(doc, mapping);
  const source = moved instanceof NodeSelection ? moved : view.state.selection;
  let slice = source instanceof NodeSelection || source.$from.parent.inlineContent ? source.content() : undefined;
  slice ??= dragging.slice.openStart > 0 ? source.content() : doc.slice(source.from, source.to);
  // If the dragged blocks were deleted, the selection has gone to others. Dropping nothing changes nothing.
  if (isGone && !source.content().eq(old.content())) slice = Slice.empty;
  // ProseMirror ends a drag only if it is still the same object.
  view.dragging = Object.assign(dragging, { slice, node: source === moved ? moved : undefined });
}

/** How a delta moves the indices of its text. @param {TextDelta} delta */
function mapOf(delta) {
  /** @type {[from: number, removed: number, added: number][]} */
  const ranges = [];
  for (const { from, to, insert } of editsOf(delta)) {
    const last = ranges.at(-1);
    if (last && last[0] + last[1] === from)
      ranges[ranges.length - 1] = [last[0], to - last[0], last[2] + insert.length];
    else ranges.push([from, to - from, insert.length]);
  }
  return new StepMap(ranges.flat());
}

/** @param {Reader} reader @param {Node} block @param {number} position @param {Mapping} mapping */
function isRemoved(reader, block, position, mapping) {
  return mapping.mapResult(reader.indexAt(block.isLeaf ? position : position + 1)).deleted;
}

/** The positions of the blocks like this one that a mapping deletes. @param {Reader} reader @param {Node} block */
function removedCopies(reader, block, /** @type {Mapping} */ mapping) {
  /** @type {number[]} */
  const positions = [];
  const { textContent } = block;
  reader.root.node.descendants((node, position) => {
    // A plugin can give a dropped block a new ID.
    const isCopy = node.type === block.type && node.nodeSize === block.nodeSize && node.textContent === textContent;
    if (isCopy && isRemoved(reader, node, position, mapping)) positions.push(position);
    return !node.inlineContent;
  });
  return positions;
}
