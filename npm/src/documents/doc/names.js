// The names in containers, as they were last listed: pages list the same again and again.
//
// To make a hundred thousand strings takes longer than to change a few in a list. So an element that is added to a set
// here, or deleted, is put in its place in the list, or taken out; after any other change everything is listed again.

/** @typedef {import("../../quorate.js").DocState} DocState */
/** @typedef {[address: Uint8Array, element: string]} Element An element of the set with this address. */

/** With more changes than this a list is rebuilt. */
const CHANGES_AT_MOST = 30;

export class Names {
  /** By address. @type {Map<string, { names: readonly string[], changed: Set<string> }>} */
  #lists = new Map();

  /**
   * All names in a container, in the order of their characters.
   *
   * @param {DocState} state
   * @param {Uint8Array} address
   * @returns {readonly string[]}
   */
  of(state, address) {
    const key = String(address);
    let list = this.#lists.get(key);
    if (!list || list.changed.size > CHANGES_AT_MOST) {
      list = { names: read(state.names(address)), changed: new Set() };
      this.#lists.set(key, list);
    }
    if (list.changed.size > 0) {
      // A new list: a program may be iterating over the last one.
      const names = [...list.names];
      for (const name of list.changed) {
        const at = place(names, name);
        const known = names[at] === name ? 1 : 0;
        names.splice(at, known, ...(state.has(address, name) ? [name] : []));
      }
      list.names = names;
      list.changed.clear();
    }
    return list.names;
  }

  /**
   * Takes note that an element may have come or gone; without one, that anything may be different.
   *
   * @param {Element | null} [element] `null` if there is nothing to note.
   */
  change(element) {
    if (this.#lists.size === 0 || element === null) return;
    const [address, name] = element ?? [];
    const list = this.#lists.get(String(address));
    // The first element may make the set, and what is around it.
    if (name !== undefined && list?.names.length) list.changed.add(name);
    else this.#lists.clear();
  }
}

/** @param {string} names Each behind a zero character, or JSON. @returns {string[]} */
function read(names) {
  return names.startsWith("[") ? JSON.parse(names) : names.split("\0").slice(1);
}

/**
 * Where a name is in a list, or belongs.
 *
 * @param {string[]} names
 * @param {string} name
 */
function place(names, name) {
  let [from, upto] = [0, names.length];
  while (from < upto) {
    const middle = (from + upto) >> 1;
    if (isBefore(/** @type {string} */ (names[middle]), name)) from = middle + 1;
    else upto = middle;
  }
  return from;
}

/**
 * By whole characters: `<` compares halves of those beyond the first 65,536.
 *
 * @param {string} a
 * @param {string} b
 */
export function isBefore(a, b) {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  return (a.codePointAt(at) ?? -1) < (b.codePointAt(at) ?? -1);
}
