// Selections as cursors, which stay valid while a text changes and mean the same on every replica.

/** @import { SharedText } from "../doc/text.js" */
/** @import { Range } from "./edits.js" */

/** @typedef {[anchor: string, head: string]} Cursors */

/**
 * A caret sticks to the character on its left. The ends of a range stick to the characters inside it.
 *
 * @param {SharedText} text
 * @param {Range} range
 * @returns {Cursors}
 */
export function toCursors(text, { anchor, head }) {
  const start = cursorNear(text, anchor, anchor < head ? "right" : "left");
  return [start, head === anchor ? start : cursorNear(text, head, head < anchor ? "right" : "left")];
}

/** @param {SharedText} text @param {Cursors} cursors @returns {Range} */
export function toRange(text, [anchor, head]) {
  return { anchor: text.resolve(anchor), head: text.resolve(head) };
}

/** @param {SharedText} text @param {number} index @param {"left" | "right"} stick */
function cursorNear(text, index, stick) {
  try {
    return text.cursor(Math.min(index, text.length), stick);
  } catch {
    // A script can put a selection inside a surrogate pair.
    return text.cursor(index - 1, stick);
  }
}
