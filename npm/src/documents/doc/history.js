// Undo and redo.

import { QuorateError } from "../../shared/error.js";
import { locate } from "./container.js";
import { checkFunction } from "./values.js";

/**
 * @typedef {object} HistoryOptions
 * @property {number} [groupWithin] A step that follows the one before within this many milliseconds is undone
 *   together with it. 0 by default.
 * @property {number} [depth] How many times you can undo. 200 by default.
 * @property {object[]} [scope] Only edits in these containers are recorded.
 * @property {unknown[]} [origins] Only steps with these origins are recorded. An edit outside `transact` has the
 *   origin `undefined`.
 * @property {unknown[]} [ignoreOrigins] Steps with these origins are not recorded.
 */

const OPTIONS = ["groupWithin", "depth", "scope", "origins", "ignoreOrigins"];

/** An undo stack for this replica's edits. Edits that were loaded or received are never undone. */
export class History {
  #session;
  #id;
  /** The origins that the options name. */
  #held;

  /**
   * Use `doc.keepHistory`.
   *
   * @param {import("./session.js").Session} session
   * @param {HistoryOptions} [options]
   */
  constructor(session, options = {}) {
    const { groupWithin = 0, depth = 200, scope, origins, ignoreOrigins = [] } = checked(options);
    const addresses = scope?.map((container) => locate(container).address);
    const [wanted, ignored] = [origins, ignoreOrigins].map((all) => all?.map((each) => session.origins.hold(each)));
    const tags = (held = ignored) => Uint32Array.from(held ?? [], ({ tag }) => tag);
    this.#session = session;
    this.#held = [...(wanted ?? []), ...(ignored ?? [])];
    this.#id = session.state.keepHistory(groupWithin, depth, addresses, wanted && tags(wanted), tags());
  }

  /** Reverts the last step, and returns whether there was one. Listeners get this history as the origin. */
  undo() {
    this.#session.undos++;
    return this.#session.run((state, tag) => state.revert(this.#id, false, tag), true, this);
  }

  /** Reverts the last undo, and returns whether there was one. */
  redo() {
    return this.#session.run((state, tag) => state.revert(this.#id, true, tag), true, this);
  }

  /** Whether `undo` has a step to revert. */
  get canUndo() {
    return this.#session.state.canRevert(this.#id, false);
  }

  /** Whether `redo` has a step to restore. */
  get canRedo() {
    return this.#session.state.canRevert(this.#id, true);
  }

  /**
   * Calls a listener whenever `canUndo` or `canRedo` changes.
   *
   * @param {() => void} listener
   * @returns {() => void} Removes the listener.
   */
  on(listener) {
    checkFunction(listener, "a listener");
    return this.#session.listen("history", (/** @type {number} */ id) => id === this.#id && listener());
  }

  /** Makes the next step start a new group, as when the caret moves. */
  endGroup() {
    this.#session.state.endGroup(this.#id);
  }

  /** Forgets all steps. */
  clear() {
    this.#session.run((state) => state.clearHistory(this.#id));
  }

  /** Forgets all steps and stops recording. */
  close() {
    if (this.#session.isFreed) return;
    this.clear();
    this.#session.state.dropHistory(this.#id);
    for (const origin of this.#held.splice(0)) origin.release();
    if (this.#session.history === this) this.#session.history = undefined;
  }

  /** Keeps Vue from wrapping this object in a proxy, which cannot reach its private state. @protected */
  get [Symbol.toStringTag]() {
    return "History";
  }
}

/** @param {HistoryOptions} options */
function checked(options) {
  for (const [name, value] of Object.entries(options)) {
    const kind = OPTIONS.indexOf(name);
    const isValid = kind < 2 ? typeof value === "number" && value >>> 0 === value : Array.isArray(value);
    if (kind >= 0 && (isValid || value === undefined)) continue;
    const expected =
      kind < 0 ? `is not one of ${OPTIONS.join(", ")}` : `must be ${kind < 2 ? "a whole number" : "an array"}`;
    throw new QuorateError("bad-argument", `options.${name} ${expected}`);
  }
  return options;
}
