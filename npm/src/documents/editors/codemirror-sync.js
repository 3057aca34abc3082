// Keeps the contents of a CodeMirror view equal to a text.
//
// Usually an edit on one side reaches the other at once. But a listener can edit either side while the other is busy,
// and remote edits can have to wait for an input method. So each side has pending changes, and the two are mapped over
// each other before they are applied.

import { Annotation, ChangeSet, EditorSelection, Transaction } from "@codemirror/state";
import { logException } from "@codemirror/view";

import { History } from "../doc/history.js";
import { Binding } from "./binding.js";
import { diff, isHigh, isLow } from "./edits.js";

/** @import { EditorState, Text } from "@codemirror/state" */
/** @import { EditorView, ViewUpdate } from "@codemirror/view" */
/** @import { Config } from "./codemirror-config.js" */
/** @import { Edit } from "./edits.js" */

/** Marks a transaction whose changes came from the text. */
export const fromText = Annotation.define();

export class ViewSync {
  /** Whether the view has been equal to the text since this object was made. */
  hasShownText = false;
  /** Whether a history of the document has changed the text. */
  hasSeenUndo = false;
  #view;
  #text;
  #onHold;
  /** @type {Binding} */
  #binding;
  /** The latest state that this object was told of. */
  #state;
  /** The view's transactions that the text lacks. @type {Transaction[]} */
  #outgoing = [];
  #isUndoable = false;
  #hasRejected = false;
  /** The text's changes that the view lacks; `undefined` if they are unknown. @type {ChangeSet | undefined} */
  #incoming;

  /**
   * @param {EditorView} view
   * @param {Config} config
   * @param {(changes: ChangeSet) => void} onHold Receives the changes that have to wait for an input method.
   */
  constructor(view, config, onHold) {
    this.#view = view;
    this.#text = config.text;
    this.#onHold = onHold;
    this.#state = view.state;
    /** @param {Edit[]} edits @param {unknown} origin */
    const record = (edits, origin) => {
      this.hasSeenUndo ||= origin instanceof History;
      this.#incoming = this.#incoming?.compose(changesOf(edits, this.#incoming.newLength));
    };
    this.#binding = new Binding(config.text, { origin: view, record, sync: () => this.run() }, config);
    if (this.#binding.ready()) this.#incoming = this.#compare(view.state);
    this.hasShownText = this.#incoming?.empty ?? false;
    // A plugin cannot dispatch while it is constructed.
    queueMicrotask(() => this.run());
  }

  /** @param {ViewUpdate} update */
  update({ state, transactions }) {
    this.#state = state;
    this.hasShownText ||= transactions.some((each) => each.annotation(fromText) === this);
  }

  /** Queues an edit for the text. @param {Transaction} transaction @param {boolean} isUndoable */
  accept(transaction, isUndoable) {
    this.#isUndoable = isUndoable || (this.#outgoing.length > 0 && this.#isUndoable);
    this.#outgoing.push(transaction);
  }

  /** Keeps the view's last change out of the text. The view goes back to what the text has. */
  reject() {
    // A script may fill a new view in several transactions, so the first sync still waits for its microtask.
    this.#hasRejected = this.hasShownText;
    this.#outgoing.length = 0;
    this.#incoming = undefined;
    this.hasShownText ||= this.#compare(this.#state).empty;
  }

  /** Runs when the view is idle again, so the document's listeners may dispatch to it. */
  afterUpdate() {
    if (this.#hasRejected) return this.run();
    const last = this.#outgoing.at(-1);
    if (!last) return;
    // Some keyboards send the halves of an emoji as two keystrokes.
    const { head } = last.newSelection.main;
    if (!last.isUserEvent("input.type") || !isHigh(last.newDoc.sliceString(head - 1, head))) this.run();
  }

  /** Makes the view and the text equal. */
  run(isRetry = false) {
    this.#hasRejected = false;
    this.send();
    try {
      if (this.#binding.ready()) this.#receive();
    } catch (error) {
      if (isRetry) throw error;
      // A view refuses transactions during an update, and has no public way to ask whether it is in one.
      queueMicrotask(() => this.run(true));
    }
  }

  /** @param {"undo" | "redo"} direction */
  revert(direction) {
    const ranges = this.#state.readOnly || this.#view.composing ? undefined : this.#binding.revert(direction);
    if (!ranges) return false;
    const selection = EditorSelection.create(ranges.map(({ anchor, head }) => EditorSelection.range(anchor, head)));
    this.#view.dispatch({ selection, scrollIntoView: true, userEvent: `select.${direction}` });
    return true;
  }

  close() {
    this.#binding.close();
  }

  /** Writes the queued edits to the text. */
  send() {
    if (!this.#binding.ready()) return;
    const transactions = this.#outgoing.splice(0);
    const [first, last] = [transactions[0], transactions.at(-1)];
    if (!first || !last) return;
    const own = transactions.map(({ changes }) => changes).reduce((all, next) => all.compose(next));
    const others = this.#incoming ?? this.#compare(first.startState);
    const missing = others.map(own);
    const { edits, repairs } = wellFormed(own.map(others, true), missing.apply(last.newDoc));
    this.#incoming = missing.compose(repairs);
    const undo = {
      before: mainFirst(first.startState.selection.map(others)),
      after: mainFirst(last.newSelection.map(missing)),
      continues: first.isUserEvent("input.type.compose") && !first.isUserEvent("input.type.compose.start"),
    };
    try {
      this.#binding.write(edits, this.#isUndoable ? undo : undefined);
    } catch (error) {
      // For example, the list item around the text was deleted. The view goes back to what the text has.
      this.#incoming = undefined;
      logException(this.#state, error, "quorate/codemirror");
    }
  }

  #receive() {
    const state = this.#state;
    const changes = this.#incoming ?? this.#compare(state);
    this.#incoming = changes;
    this.hasShownText ||= changes.empty;
    if (changes.empty) return;
    if (this.#disturbsComposition(changes)) return this.#onHold(changes);
    this.#incoming = ChangeSet.empty(changes.newLength);
    const annotations = [fromText.of(this), Transaction.remote.of(true), Transaction.addToHistory.of(false)];
    try {
      // The text has these changes already, so no filter may alter them.
      this.#view.dispatch(state.update({ changes, annotations, filter: false }));
    } finally {
      if (this.#state === state) this.#incoming = changes.compose(this.#incoming);
    }
  }

  /**
   * Redrawing the line in which an input method composes would commit its unfinished letters.
   *
   * @param {ChangeSet} changes
   */
  #disturbsComposition(changes) {
    if (!this.#view.composing || !this.#view.hasFocus) return false;
    const { from, to } = this.#state.doc.lineAt(this.#state.selection.main.head);
    return changes.touchesRange(from, to) !== false;
  }

  /** @param {EditorState} state */
  #compare({ doc }) {
    return changesOf([diff(doc.toString(), this.#text.toString())], doc.length);
  }
}

/** @param {EditorSelection} selection */
export function mainFirst({ main, ranges }) {
  return [main, ...ranges.filter((range) => range !== main)];
}

/** @param {Edit[]} edits @param {number} length */
function changesOf(edits, length) {
  return ChangeSet.of(edits, length, "\n");
}

/**
 * Widens changes to whole surrogate pairs. `repairs` replaces each lone surrogate by U+FFFD, as the text will.
 *
 * @param {ChangeSet} changes
 * @param {Text} result The contents after the changes.
 */
function wellFormed(changes, result) {
  const [edits, repairs] = /** @type {[Edit[], Edit[]]} */ ([[], []]);
  changes.iterChangedRanges((from, to, start, end) => {
    const left = Number(isHigh(result.sliceString(start - 1, start)));
    const right = Number(isLow(result.sliceString(end, end + 1)));
    const insert = result.sliceString(start - left, end + right);
    edits.push({ from: from - left, to: to + right, insert });
    for (const { index } of insert.matchAll(/\p{Surrogate}/gu)) {
      repairs.push({ from: start - left + index, to: start - left + index + 1, insert: "\ufffd" });
    }
  });
  return { edits, repairs: changesOf(repairs, result.length) };
}
