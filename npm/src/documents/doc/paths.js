// Change events leave WebAssembly as one flat array, with abbreviated paths: most start like the one before.

/** @import { BriefChange, Change } from "./doc.js" */

/** The low bits of a head: which fields a change has, and whether its old and new value are included. */
const [INDEX, FROM, OLD, NEW, DELTA, VALUES] = [1, 2, 4, 8, 16, 32];
/** By the bits `OLD` and `NEW`. */
const KINDS = /** @type {const} */ (["text", "delete", "add", "update"]);

export class Paths {
  /** @type {unknown[]} */
  #path = [];
  /** @type {unknown[]} */
  #at = [];
  /** The depth of the first list item in the previous path, or -1. */
  #firstItem = -1;

  /**
   * Builds the changes of a step. Pass every step of a document, in order.
   *
   * @param {any[]} flat For each change: a head, the new parts of its path, and its fields. Above its flags, the head
   *   has the number of those parts in six bits, and then that of the shared ones. An item's ID follows its index.
   * @returns {(Change | BriefChange)[]}
   */
  expand(flat) {
    const changes = [];
    const path = this.#path;
    const at = this.#at;
    for (let next = 0; next < flat.length; ) {
      const head = flat[next++];
      let depth = head >> 12;
      if (this.#firstItem >= depth) this.#firstItem = -1;
      for (const end = depth + ((head >> 6) & 63); depth < end; depth++) {
        const part = (at[depth] = flat[next++]);
        path[depth] = typeof part === "number" ? flat[next++] : part;
        if (typeof part === "number" && this.#firstItem < 0) this.#firstItem = depth;
      }
      /** @type {any} */
      const change = {};
      if (!(head & VALUES)) change.kind = head & FROM ? "move" : KINDS[(head & (OLD | NEW)) / OLD];
      change.path = path.slice(0, depth);
      if (this.#firstItem >= 0) change.at = at.slice(0, depth);
      if (head & INDEX) change.index = flat[next++];
      if (head & FROM) change.from = flat[next++];
      if (head & VALUES && head & OLD) change.old = flat[next++];
      if (head & VALUES && head & NEW) change.new = flat[next++];
      if (head & DELTA) {
        const delta = flat[next++];
        change.delta = typeof delta === "number" ? [{ retain: delta }, { insert: flat[next++] }] : delta;
      }
      changes.push(change);
    }
    return changes;
  }
}

/** @param {Change | BriefChange} change @returns {BriefChange} */
export function withoutValues(change) {
  if ("kind" in change) return change;
  const { old, new: value, ...rest } = change;
  const kind = old === undefined ? "add" : value === undefined ? "delete" : "update";
  return { kind: rest.delta ? "text" : rest.from === undefined ? kind : "move", ...rest };
}
