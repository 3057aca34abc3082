// Undo in an editor through a document history that the application owns, and that outlives the editor.

import { locate } from "../doc/container.js";
import { editsOf } from "./edits.js";

/** @import { History } from "../doc/history.js" */
/** @import { SharedText, TextDelta } from "../doc/text.js" */
/** @import { Range } from "./edits.js" */
/** @import { Group } from "./undo.js" */

export class PassedHistory {
  #text;
  #history;
  /** The selection after the editor's last step. */
  #after = "";

  /** @param {SharedText} text @param {History} history */
  constructor(text, history) {
    this.#text = text;
    this.#history = history;
  }

  /**
   * A moved selection starts a new group. The history itself watches for pauses.
   *
   * @param {Group} selections
   * @param {boolean} continues
   */
  record({ before, after }, continues) {
    if (!continues && String(before) !== this.#after) this.#history.endGroup();
    this.#after = String(after);
  }

  /** @param {"undo" | "redo"} direction */
  canRevert(direction) {
    return direction === "undo" ? this.#history.canUndo : this.#history.canRedo;
  }

  /**
   * Reverts the last group that still has an effect. The history can hold steps that no editor made, so there is no
   * saved selection: this returns a caret after the last change to the text.
   *
   * @param {"undo" | "redo"} direction
   * @returns {Range[] | undefined}
   */
  revert(direction) {
    const { session, address } = locate(this.#text);
    const history = this.#history;
    /** @type {string | undefined} */
    let caret;
    const unsubscribe = session.listenToText("earlyText", address, (/** @type {TextDelta} */ delta) => {
      const growth = delta.reduce((sum, part) => sum + (part.insert?.length ?? 0) - (part.delete ?? 0), 0);
      const last = editsOf(delta).at(-1);
      if (last) caret ??= this.#text.cursor(last.to + growth, "left");
    });
    try {
      const version = String(session.state.version());
      while (this.canRevert(direction) && String(session.state.version()) === version) history[direction]();
    } finally {
      unsubscribe();
    }
    if (caret === undefined) return undefined;
    const index = this.#text.resolve(caret);
    return [{ anchor: index, head: index }];
  }

  /** The application closes the history. */
  release() {}
}
