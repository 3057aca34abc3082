// The undo history of one editor: a document history, with the selection before and after each group of edits.

import { locate } from "../doc/container.js";
import { History } from "../doc/history.js";
import { toRange } from "./cursors.js";
import { isSameText } from "./identity.js";

/** @import { SharedText, TextDelta } from "../doc/text.js" */
/** @import { Cursors } from "./cursors.js" */

/** @typedef {{ before: Cursors[], after: Cursors[] }} Group */

const DEPTH = 200;

/** The history of each view or element. @type {WeakMap<object, EditorHistory>} */
const histories = new WeakMap();

export class EditorHistory {
  #text;
  #origin;
  #history;
  #groupWithin = 0;
  #users = 0;
  /** One entry for each group of the document history. @type {Record<"undo" | "redo", Group[]>} */
  #stacks = { undo: [], redo: [] };
  #lastEdit = -Infinity;

  /**
   * Returns the history of an editor. A render can close a binding and open the next at once, and they share one.
   *
   * @param {SharedText} text @param {object} origin The view or element. @param {number} groupWithin
   */
  static acquire(text, origin, groupWithin) {
    const last = histories.get(origin);
    const history = last && isSameText(last.#text, text) ? last : new EditorHistory(text, origin);
    histories.set(origin, history);
    history.#groupWithin = groupWithin;
    history.#users++;
    return history;
  }

  /** @param {SharedText} text @param {object} origin Of the steps to record. */
  constructor(text, origin) {
    this.#text = text;
    this.#origin = origin;
    // Only `record` ends a group, so that both histories have the same groups.
    const options = { scope: [text], origins: [origin], depth: DEPTH, groupWithin: 2 ** 32 - 1 };
    this.#history = new History(locate(text).session, options);
  }

  /**
   * Notes the selections around the open step. A pause or a moved selection starts a new group.
   *
   * @param {Group} selections
   * @param {boolean} continues Whether the step belongs to the last group in any case.
   */
  record({ before, after }, continues) {
    const { undo, redo } = this.#stacks;
    const [last, pause] = [undo.at(-1), Date.now() - this.#lastEdit];
    const isOpen = last && pause >= 0 && pause < Infinity;
    if (isOpen && (continues || (pause < this.#groupWithin && String(last.after) === String(before)))) {
      last.after = after;
    } else {
      this.#history.endGroup();
      if (undo.push({ before, after }) > DEPTH) undo.shift();
    }
    redo.length = 0;
    this.#lastEdit = Date.now();
  }

  /** @param {"undo" | "redo"} direction */
  canRevert(direction) {
    return this.#stacks[direction].length > 0;
  }

  /**
   * Reverts the last group that still has an effect, and returns the selection to restore.
   *
   * @param {"undo" | "redo"} direction
   */
  revert(direction) {
    const { session, parent, key } = locate(this.#text);
    const { state } = session;
    // The steps of a deleted text are kept, because it may be restored.
    if (parent && direction === "undo" && !state.child(locate(parent).address, key)) return undefined;
    const isUndo = direction === "undo";
    const contents = this.#text.toString();
    this.#lastEdit = -Infinity;
    for (let group; (group = this.#stacks[direction].pop());) {
      const version = String(state.version());
      const hasFormatted = this.#revertGroup(direction);
      // The document history drops a group of which nothing was left to revert.
      if (String(state.version()) !== version) this.#stacks[isUndo ? "redo" : "undo"].push(group);
      if (hasFormatted || this.#text.toString() !== contents) return this.#resolve(isUndo ? group.before : group.after);
    }
    return undefined;
  }

  /** Closes the history, unless another binding acquires it before the next microtask. */
  release() {
    queueMicrotask(() => {
      if (--this.#users > 0) return;
      if (histories.get(this.#origin) === this) histories.delete(this.#origin);
      this.#history.close();
    });
  }

  /** Returns whether formatting changed, which the string does not show. @param {"undo" | "redo"} direction */
  #revertGroup(direction) {
    let hasFormatted = false;
    const note = (/** @type {TextDelta} */ delta) => (hasFormatted ||= delta.some((part) => part.attributes));
    const unsubscribe = locate(this.#text).session.listenToText("earlyText", locate(this.#text).address, note);
    try {
      this.#history[direction]();
    } finally {
      unsubscribe();
    }
    return hasFormatted;
  }

  /** @param {Cursors[]} selection */
  #resolve(selection) {
    return selection.map((cursors) => toRange(this.#text, cursors));
  }
}
