// Compares two sequences.

import { at, search } from "./data.js";

/** @typedef {{ from: number, to: number, start: number, end: number }} Hunk An old range, and its replacement. */
/** @typedef {[old: number, now: number]} Pair The indices of one item in both sequences. */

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

/** Like `hunksBetween`, but a long difference is divided at the strings that occur once. @returns {Hunk[]} */
export function hunksOfStrings(/** @type {string[]} */ old, /** @type {string[]} */ now) {
  const anchors = old.length + now.length > DISTANCE_MAX ? anchorsBetween(old, now, (string) => [string]) : [];
  return gapsAround(anchors, old.length, now.length).flatMap(({ from, to, start, end }) =>
    hunksBetween(old.slice(from, to), now.slice(start, end), Object.is).map((hunk) => moveHunk(hunk, from, start)),
  );
}

/** @param {Hunk} hunk @param {number} oldOffset @param {number} newOffset */
export function moveHunk({ from, to, start, end }, oldOffset, newOffset) {
  return { from: oldOffset + from, to: oldOffset + to, start: newOffset + start, end: newOffset + end };
}

/**
 * The longest ascending series of pairs that share a key which no other item has, as in patience diff.
 *
 * @template T
 * @param {T[]} old @param {T[]} now @param {(item: T) => Iterable<string>} keysOf
 */
export function anchorsBetween(old, now, keysOf) {
  const [olds, news] = [ownersOf(old, keysOf), ownersOf(now, keysOf)];
  /** @typedef {{ from: number, start: number, previous?: Series }} Series */
  /** For each length, the series that ends earliest. @type {Series[]} */
  const best = [{ from: -1, start: -1 }];
  let last = -1;
  for (const [key, from] of olds) {
    const start = news.get(key) ?? -1;
    if (from <= last || start < 0) continue;
    const length = search(best, start - 1);
    best[length + 1] = { from, start, previous: at(best, length) };
    last = from;
  }
  /** @type {Pair[]} */
  const pairs = [];
  for (let series = best.at(-1); series?.previous; series = series.previous) pairs.push([series.from, series.start]);
  return pairs.reverse();
}

/** The ranges before, between and after ascending pairs. @param {Pair[]} pairs @returns {Hunk[]} */
export function gapsAround(pairs, /** @type {number} */ oldLength, /** @type {number} */ newLength) {
  return pairs.concat([[oldLength, newLength]]).map(([to, end], index) => {
    const [old, now] = pairs[index - 1] ?? [-1, -1];
    return { from: old + 1, to, start: now + 1, end };
  });
}

/** For each key, its item's index, or -1 if it has several. @template T @param {T[]} items */
function ownersOf(items, /** @type {(item: T) => Iterable<string>} */ keysOf) {
  /** @type {Map<string, number>} */
  const owners = new Map();
  items.forEach((item, index) => {
    for (const key of keysOf(item)) owners.set(key, owners.has(key) ? -1 : index);
  });
  return owners;
}
