// Applies deltas to runs, and moves them past each other.

import { pick, unlessEmpty } from "./data.js";

/** @import { TextDelta } from "../../doc/text.js" */
/** @import { Run } from "./encoding.js" */

/** @param {TextDelta[number]} part */
export function lengthOf(part) {
  return part.insert?.length ?? part.retain ?? part.delete ?? 0;
}

/** Each part that changes something, with its range in the text before the delta. @param {TextDelta} delta */
export function changesOf(delta) {
  const changes = [];
  let to = 0;
  for (const part of delta) {
    const from = to;
    to += part.retain ?? part.delete ?? 0;
    if (part.insert || part.delete || part.attributes) changes.push({ from, to, part });
  }
  return changes;
}

/** @param {Run[]} runs @param {TextDelta} delta */
export function applyToRuns(runs, delta) {
  const source = new Parts(runs);
  const result = [];
  for (const part of [...delta, { retain: Infinity }]) {
    if (part.insert) result.push(part);
    for (let left = part.retain ?? part.delete ?? 0; left > 0 && !source.isDone;) {
      const run = source.take(left);
      left -= lengthOf(run);
      if (part.attributes) {
        run.attributes = unlessEmpty(pick({ ...run.attributes, ...part.attributes }, (_, value) => value !== null));
      }
      if (part.retain) result.push(run);
    }
  }
  return /** @type {Run[]} */ (result);
}

/**
 * Rewrites `delta` so that it applies after `other`, which was made for the same text.
 *
 * @param {TextDelta} delta @param {TextDelta} other
 * @param {boolean} wins Whether its insertions come first, and its attributes overwrite those of the other.
 */
export function transform(delta, other, wins) {
  const own = new Parts(delta);
  const others = new Parts(other);
  /** @type {TextDelta} */
  const result = [];
  while (!own.isDone) {
    if (own.next.insert && (wins || !others.next.insert)) result.push(own.take());
    else if (others.next.insert) result.push({ retain: lengthOf(others.take()) });
    else {
      const length = Math.min(own.left, others.left);
      const part = own.take(length);
      const rival = others.take(length);
      if (!wins) part.attributes = unlessEmpty(pick(part.attributes, (name) => rival.attributes?.[name] === undefined));
      if (!rival.delete) result.push(part);
    }
  }
  return result;
}

/** Reads a delta in pieces. After its end, it retains. */
class Parts {
  #parts;
  #index = 0;
  #offset = 0;

  /** @param {TextDelta} parts */
  constructor(parts) {
    this.#parts = parts;
  }

  get isDone() {
    return this.#index >= this.#parts.length;
  }

  get next() {
    return this.#parts[this.#index] ?? { retain: Infinity };
  }

  get left() {
    return lengthOf(this.next) - this.#offset;
  }

  /** @returns {TextDelta[number]} */
  take(most = Infinity) {
    const { insert, attributes, delete: deleted } = this.next;
    const start = this.#offset;
    const length = Math.min(most, this.left);
    this.#offset += length;
    if (this.left === 0) {
      this.#index++;
      this.#offset = 0;
    }
    if (insert) return { insert: insert.slice(start, start + length), attributes };
    return deleted ? { delete: length } : { retain: length, attributes };
  }
}
