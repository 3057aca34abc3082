// The document's side of an editor binding: reports the edits of others, and writes and undoes the editor's own.

import { locate } from "../doc/container.js";
import { History } from "../doc/history.js";
import { SharedText } from "../doc/text.js";
import { shownType } from "../doc/values.js";
import { QuorateError } from "../../shared/error.js";
import { toCursors } from "./cursors.js";
import { editsOf } from "./edits.js";
import { PassedHistory } from "./passed-history.js";
import { EditorHistory } from "./undo.js";

/** @import { TextDelta } from "../doc/text.js" */
/** @import { Edit, Range } from "./edits.js" */

/**
 * @typedef {object} UndoOptions
 * @property {boolean} [undo] Whether the editor has its own undo history and handles the undo keys. `true` by default.
 * @property {number} [groupWithin] A pause of this many milliseconds starts a new undo step. 500 by default.
 * @property {History} [history] A history from `doc.keepHistory` to use instead of the editor's own. It outlives the
 *   editor, and its own `groupWithin` applies.
 */

/**
 * @typedef {object} Editor
 * @property {object} origin The origin of the editor's steps.
 * @property {(edits: Edit[], origin: unknown, delta: TextDelta) => void} record Receives each step of others before any
 *   listener can react to it, so the editor always knows how it differs from the text. It must only take note.
 * @property {() => void} sync Makes the editor and the text equal.
 */

/** @typedef {{ before: Range[], after: Range[], continues?: boolean }} Undo The selections around a step. */

/** @param {unknown} text @param {UndoOptions} options */
export function checkArguments(text, { undo, groupWithin = 0, history }) {
  if (!(text instanceof SharedText)) {
    throw new QuorateError("bad-argument", `expected a text such as doc.text("notes"), not ${shownType(text)}`);
  }
  if (typeof groupWithin !== "number" || !(groupWithin >= 0)) {
    throw new QuorateError("bad-argument", "options.groupWithin must be a non-negative number of milliseconds");
  }
  if (history !== undefined && !(history instanceof History)) {
    throw new QuorateError("bad-argument", `options.history must come from doc.keepHistory, not ${shownType(history)}`);
  }
  if (history && undo === false) {
    throw new QuorateError("bad-argument", "options.history has no effect with `undo: false`; pass only one of them");
  }
}

/**
 * Returns whether an editor must refuse an edit because its document was freed, and logs that reason.
 *
 * @param {SharedText} text
 */
export function refusesFreed(text) {
  if (!locate(text).session.isFreed) return false;
  console.error(
    "quorate: the editor refuses edits, because its document was freed. Close the editor before you call doc.free().",
  );
  return true;
}

export class Binding {
  #text;
  #session;
  #editor;
  #history;
  #subscriptions;
  /** The origin of the step being written, whose event the editor must not apply again. @type {object | undefined} */
  #echo;
  #isClosed = false;

  /** @param {SharedText} text @param {Editor} editor @param {UndoOptions} options */
  constructor(text, editor, { undo = true, groupWithin = 500, history }) {
    this.#text = text;
    this.#session = locate(text).session;
    this.#editor = editor;
    if (history) this.#history = new PassedHistory(text, history);
    else if (undo) this.#history = EditorHistory.acquire(text, editor.origin, groupWithin);
    /** @param {TextDelta} delta @param {unknown} origin */
    const record = (delta, origin) => {
      if (this.#echo && origin === this.#echo) this.#echo = undefined;
      else editor.record(editsOf(delta), origin, delta);
    };
    this.#subscriptions = [
      this.#session.listenToText("earlyText", locate(text).address, record),
      text.on(() => editor.sync()),
    ];
  }

  /**
   * Returns whether the editor can sync now. An open transaction may have edits that are not reported yet, so in that
   * case this schedules another attempt.
   */
  ready() {
    if (this.#isClosed || this.#session.isFreed) return false;
    if (this.#session.isInStep) queueMicrotask(this.#editor.sync);
    return !this.#session.isInStep;
  }

  /**
   * Writes edits as one step.
   *
   * @param {Edit[]} edits Ascending, with indices that refer to the current text.
   * @param {Undo} [undo]
   */
  write(edits, undo) {
    if (edits.length === 0) return;
    this.transact(() => {
      for (const { from, to, insert } of [...edits].reverse()) this.#text.splice(from, to - from, insert);
    }, undo);
  }

  /**
   * Runs a change of the text as one step of the editor.
   *
   * @param {() => void} change
   * @param {Undo} [undo] Without it, the step cannot be undone.
   */
  transact(change, undo) {
    const text = this.#text;
    const cursors = (/** @type {Range[]} */ ranges) => ranges.map((range) => toCursors(text, range));
    const before = undo && this.#history && cursors(undo.before);
    this.#echo = undo ? this.#editor.origin : this;
    try {
      this.#session.transact(() => {
        change();
        if (before) this.#history?.record({ before, after: cursors(undo.after) }, undo.continues ?? false);
      }, this.#echo);
    } finally {
      this.#echo = undefined;
    }
  }

  /** @param {"undo" | "redo"} direction */
  canRevert(direction) {
    return !this.#session.isFreed && (this.#history?.canRevert(direction) ?? false);
  }

  /**
   * Undoes or redoes. Returns the selection to restore, or `undefined` if nothing changed.
   *
   * @param {"undo" | "redo"} direction
   */
  revert(direction) {
    if (!this.ready()) return undefined;
    this.#editor.sync();
    const selection = this.#history?.revert(direction);
    this.#editor.sync();
    return selection;
  }

  close() {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.#history?.release();
  }
}
