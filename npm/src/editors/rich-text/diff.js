// Compares two sequences.

import { at } from "./data.js";

/** @typedef {{ from: number, to: number, start: number, end: number }} Hunk An old range, and its replacement. */

/** Sequences that need more insertions and deletions get a single hunk. The search is quadratic in this number. */
const DISTANCE_MAX = 400;

/**
 * @template A, B
 * @param {ArrayLike<A>} old @param {ArrayLike<B>} now @param {(old: A, now: B) => boolean} isSame
 */
export function commonEnds(old, now, isSame) {
  const shorter = Math.min(old.length, now.length);
  let prefix = 0;
  let suffix = 0;
  while (prefix < shorter && isSame(at(old, prefix), at(now, prefix))) prefix++;
  while (prefix + suffix < shorter && isSame(at(old, old.length - 1 - suffix), at(now, now.length - 1 - suffix))) {
    suffix++;
  }
  return { prefix, suffix };
}

/**
 * The ascending differences, by Myers's algorithm.
 *
 * @template T
 * @param {ArrayLike<T>} old @param {ArrayLike<T>} now @param {(old: T, now: T) => boolean} isSame
 * @returns {Hunk[]}
 */
export function hunksBetween(old, now, isSame) {
  const { prefix, suffix } = commonEnds(old, now, isSame);
  const whole = { from: prefix, to: old.length - suffix, start: prefix, end: now.length - suffix };
  if (whole.to === prefix || whole.end === prefix) return old.length === now.length ? [] : [whole];
  /** @typedef {{ x: number, y: number, previous?: Path, deletes?: boolean }} Path */
  /** The furthest path on each diagonal that the distance reaches. @type {Path[]} */
  let paths = [{ x: prefix, y: prefix }];
  for (let distance = 1; distance <= DISTANCE_MAX; distance++) {
    const shorter = paths;
    paths = [];
    for (let diagonal = 0; diagonal <= distance; diagonal++) {
      const deletes = diagonal === distance || (diagonal > 0 && at(shorter, diagonal - 1).x >= at(shorter, diagonal).x);
      const previous = at(shorter, diagonal - Number(deletes));
      let x = previous.x + Number(deletes);
      let y = previous.y + Number(!deletes);
      for (; x < whole.to && y < whole.end && isSame(at(old, x), at(now, y)); x++) y++;
      paths.push({ x, y, previous, deletes });
      if (x !== whole.to || y !== whole.end) continue;
      /** @type {Hunk[]} */
      const hunks = [];
      for (let path = at(paths, diagonal); path.previous; path = path.previous) {
        const { x: from, y: start } = path.previous;
        const to = from + Number(path.deletes);
        if (hunks[0]?.from === to) Object.assign(hunks[0], { from, start });
        else hunks.unshift({ from, to, start, end: start + Number(!path.deletes) });
      }
      return hunks;
    }
  }
  return [whole];
}
