// The listeners of changes, in a tree of their containers. A change visits only those that it concerns.

import { withoutValues } from "./paths.js";

/** @import { BriefChange, Change } from "./doc.js" */

/**
 * The name of a top-level container, without the suffix that its key has while another kind has the same name.
 *
 * @param {string} key
 */
export const nameOf = (key) => key.replace(/:(map|list|set|counter|text)$/, "");

/** How many listeners have been created. */
export let registrations = 0;

/**
 * The range of `order` in which listeners hear an event. A later listener has read the result already, and the changes
 * may lack what it wants.
 *
 * @typedef {{ from: number, to: number }} Audience
 */

export class Listener {
  /** Listeners are called in the order in which they were added. */
  order = registrations++;
  /** What it will hear of the step that is being delivered. @type {(Change | BriefChange)[] | undefined} */
  changes;

  /** @param {Function} callback @param {boolean} wantsValues */
  constructor(callback, wantsValues) {
    this.callback = callback;
    this.wantsValues = wantsValues;
  }

  /** @param {Audience} audience */
  isIn({ from, to }) {
    return from <= this.order && this.order < to;
  }
}

export class Scope {
  /** @type {Set<Listener>} */
  listeners = new Set();
  /** @type {Map<string, Scope>} */
  #children = new Map();

  /** @param {string[]} path @param {Listener} listener */
  add([key, ...rest], listener) {
    if (key === undefined) return void this.listeners.add(listener);
    if (!this.#children.has(key)) this.#children.set(key, new Scope());
    this.#children.get(key)?.add(rest, listener);
  }

  /** @param {string[]} path @param {Listener} listener @returns {boolean} Whether it was there. */
  delete([key, ...rest], listener) {
    if (key === undefined) return this.listeners.delete(listener);
    const child = this.#children.get(key);
    if (!child?.delete(rest, listener)) return false;
    if (child.listeners.size + child.#children.size === 0) this.#children.delete(key);
    return true;
  }

  /**
   * Gives each listener its `changes`, and returns those that have any.
   *
   * @param {(Change | BriefChange)[]} changes
   * @param {Audience} audience
   */
  distribute(changes, audience) {
    /** @type {Listener[]} */
    const concerned = [];
    const step = { concerned, audience };
    for (const change of changes) this.#visit(change, 0, step);
    return concerned.length > 1 ? concerned.sort((a, b) => a.order - b.order) : concerned;
  }

  /**
   * @param {Change | BriefChange} change
   * @param {number} depth
   * @param {{ concerned: Listener[], audience: Audience }} step
   */
  #visit(change, depth, step) {
    const key = change.path[depth];
    // A move changes the list, and nothing in the item.
    if (key === undefined && change.from !== undefined) return;
    for (const listener of this.listeners) {
      if (!listener.isIn(step.audience)) continue;
      // The key `x:list` can lead to a listener of `x` although it is a name of its own.
      if (listener.wantsValues && "kind" in change) continue;
      const heard = listener.wantsValues ? change : withoutValues(change);
      if (listener.changes) {
        listener.changes.push(heard);
      } else {
        listener.changes = [heard];
        step.concerned.push(listener);
      }
    }
    if (this.#children.size === 0) return;
    if (key === undefined) return this.#children.forEach((child) => child.#visit(change, depth, step));
    const child = this.#children.get(key);
    if (child) child.#visit(change, depth + 1, step);
    const namesake = depth === 0 && key.includes(":") && this.#children.get(nameOf(key));
    if (namesake && namesake !== child) namesake.#visit(change, 1, step);
  }
}
