// Finds the edit between two strings, and moves edits and indices past the changes of others.

/** @import { TextDelta } from "../doc/text.js" */

/** @typedef {{ from: number, to: number, insert: string }} Edit Replaces a range by a string. */
/** @typedef {{ anchor: number, head: number }} Range A selection. `head` is the end that moves. */

/** Whether a code unit is the first half of a surrogate pair. @param {string} [unit] */
export const isHigh = (unit = "") => /^[\ud800-\udbff]$/.test(unit);

/** Whether a code unit is the second half of a surrogate pair. @param {string} [unit] */
export const isLow = (unit = "") => /^[\udc00-\udfff]$/.test(unit);

/**
 * Returns the smallest single edit that turns `old` into `now` and splits no surrogate pair.
 *
 * @param {string} old
 * @param {string} now
 * @param {number} [caret] Where the edit probably ends in `now`. It decides which letter of "aaa" is the new one.
 * @returns {Edit}
 */
export function diff(old, now, caret = now.length) {
  const shorter = Math.min(old.length, now.length);
  let [prefix, suffix] = [0, 0];
  const growSuffix = (/** @type {number} */ limit) => {
    while (suffix < limit && old[old.length - 1 - suffix] === now[now.length - 1 - suffix]) suffix++;
  };
  growSuffix(Math.min(shorter, now.length - caret));
  while (prefix < shorter - suffix && old[prefix] === now[prefix]) prefix++;
  growSuffix(shorter - prefix);
  return between(old, now, prefix, suffix);
}

/**
 * Returns the edit between a common prefix and a common suffix, widened to whole surrogate pairs.
 *
 * @param {string} old @param {string} now @param {number} prefix @param {number} suffix
 * @returns {Edit}
 */
export function between(old, now, prefix, suffix) {
  if (isHigh(old[prefix - 1])) prefix--;
  if (isLow(old[old.length - suffix])) suffix--;
  return { from: prefix, to: old.length - suffix, insert: now.slice(prefix, now.length - suffix) };
}

/**
 * Converts a delta to ascending edits, whose indices all refer to the text before it.
 *
 * @param {TextDelta} delta
 */
export function editsOf(delta) {
  /** @type {Edit[]} */
  const edits = [];
  let index = 0;
  for (const { retain = 0, delete: length = 0, insert = "" } of delta) {
    if (retain === 0) edits.push({ from: index, to: index + length, insert });
    index += retain + length;
  }
  return edits;
}

/**
 * Moves a selection past edits. A caret stays with the character on its left, and a range does not grow at its ends.
 *
 * @param {Range} range
 * @param {Edit[]} edits
 * @returns {Range}
 */
export function mapRange({ anchor, head }, edits) {
  const end = mapIndex(Math.max(anchor, head), edits);
  const start = Math.min(end, mapIndex(Math.min(anchor, head), edits, true));
  return anchor <= head ? { anchor: start, head: end } : { anchor: end, head: start };
}

/**
 * Rewrites `own` so that it applies after `others`. A deletion is split around what the others inserted into it.
 *
 * @param {Edit[]} own
 * @param {Edit[]} others
 * @returns {Edit[]}
 */
export function rebase(own, others) {
  return own.flatMap(({ from, to, insert }) => {
    const index = mapIndex(from, others);
    const edits = insert ? [{ from: index, to: index, insert }] : [];
    for (const other of [...others, { from: to, to }]) {
      const length = Math.min(other.from, to) - from;
      if (length > 0) {
        const start = mapIndex(from, others, true);
        edits.push({ from: start, to: start + length, insert: "" });
      }
      from = Math.max(from, other.to);
    }
    return edits;
  });
}

/** @param {number} index @param {Edit[]} edits */
function mapIndex(index, edits, sticksRight = false) {
  let mapped = index;
  for (const { from, to, insert } of edits) {
    if (from < index || (from === index && sticksRight)) mapped += insert.length - (Math.min(to, index) - from);
  }
  return mapped;
}
