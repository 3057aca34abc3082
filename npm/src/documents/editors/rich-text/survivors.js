// Works out which range of a document an edit has changed, and where its other parts went.

import { alignBlocks, alignWords, blocksIn, textOf } from "./alignment.js";
import { at, search } from "./data.js";

/** @import { Node } from "prosemirror-model" */
/** @import { StepMap } from "prosemirror-transform" */
/** @import { Survivor } from "./alignment.js" */

/** @typedef {(position: number) => number} Forward Where the item after a position went, or -1 if it was replaced. */
/** @typedef {{ from: number, to: number, growth: number, forward: Forward }} Change A range of the old document. */

/** @param {Node} old @param {Node} doc @param {StepMap[]} maps @returns {Change | undefined} */
export function changeOf(old, doc, maps) {
  const from = old.sameMarkup(doc) ? (old.content.findDiffStart(doc.content) ?? -1) : 0;
  if (from < 0) return undefined;
  const survivors = withReplaced(old, doc, maps.reduce(throughMap, [{ start: -1, end: Infinity, shift: 0 }]));
  return {
    // The comparison finds changes of marks and parents. Only the steps tell which letter of "aaa" is the new one.
    from: Math.min(from, at(survivors, 0).end),
    to: Math.max(old.content.findDiffEnd(doc.content)?.a ?? 0, at(survivors, survivors.length - 1).start),
    growth: doc.content.size - old.content.size,
    forward(position) {
      const { end, shift } = at(survivors, search(survivors, position));
      return position < end ? position + shift : -1;
    },
  };
}

/** @param {Survivor[]} survivors @param {StepMap} map */
function throughMap(survivors, map) {
  map.forEach((oldStart, oldEnd, from, newEnd) => {
    const to = from + oldEnd - oldStart;
    const left = [];
    for (const { start, end, shift } of survivors) {
      if (start + shift < from) left.push({ start, end: Math.min(end, from - shift), shift });
      if (end + shift > to) left.push({ start: Math.max(start, to - shift), end, shift: shift + newEnd - to });
    }
    survivors = left;
  });
  return survivors;
}

/** Adds what survives of the blocks that were replaced by others. @param {Node} old @param {Node} doc */
function withReplaced(old, doc, /** @type {Survivor[]} */ survivors) {
  const all = survivors.slice(0, 1);
  for (const next of survivors.slice(1)) {
    const { end, shift } = at(all, all.length - 1);
    const olds = end < next.start ? blocksIn(old, end, next.start) : [];
    let found = olds.length > 0 ? alignBlocks(olds, blocksIn(doc, end + shift, next.start + next.shift)) : [];
    if (old.inlineContent && next.start - end === old.content.size) found = alignWords(asBlock(old), asBlock(doc));
    for (const range of [...found, next]) {
      const last = at(all, all.length - 1);
      if (last.end === range.start && last.shift === range.shift) last.end = range.end;
      else if (range.start < range.end) all.push(range);
    }
  }
  return all;
}

/** @param {Node} node A top node with inline content. */
function asBlock(node) {
  return { node, position: -1, text: textOf(node) };
}
