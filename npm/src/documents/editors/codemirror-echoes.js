// Recognizes echoes: transactions in which a script writes outdated contents back into a CodeMirror view.
//
// A component with a `value` replaces the whole contents some time after the render that read the value. Nothing in
// that transaction says how old the value is, so the view's earlier versions are kept to compare it with.

import { ChangeSet, Transaction } from "@codemirror/state";

/** @import { Annotation, Text } from "@codemirror/state" */

/**
 * @typedef {object} Version
 * @property {ChangeSet} changes Gives this version when applied to the next one that the view showed.
 * @property {"own" | "others" | "held"} end Who replaced it. A held version was in the text, but never in the view.
 * @property {boolean} isSupplied Whether it came from the component's value, so that its echo is already past.
 * @property {number} burst The burst of changes in which it ended.
 */

const VERSIONS_AT_MOST = 10_000;
/** A pause of this length ends a burst of changes. Renders and their effects have caught up by then. */
const PAUSE_MS = 5_000;

export class Echoes {
  /** Oldest first. @type {Version[]} */
  #versions = [];
  #doc;
  #isSupplied = true;
  #burst = 0;
  #lastChange = -Infinity;
  /** The last burst before a switch of texts, until the component writes its value. @type {number | undefined} */
  #switchBurst;

  /** @param {Text} doc */
  constructor(doc) {
    this.#doc = doc;
  }

  /** Notes a change of the view. @param {Transaction} transaction @param {boolean} isOwn */
  noteChange(transaction, isOwn) {
    this.#push(transaction.changes.invert(this.#doc), isOwn ? "own" : "others");
    this.#doc = transaction.newDoc;
    this.#isSupplied = isOwn && replacesAll(transaction) && isFromComponent(transaction);
  }

  /** Notes changes of the text that the view does not show yet. @param {ChangeSet} changes */
  noteHeld(changes) {
    this.#push(changes, "held");
  }

  /** Notes that the view has another state or another text. @param {Text} doc @param {boolean} isSwitch */
  noteRestart(doc, isSwitch) {
    if (isSwitch) this.#switchBurst = this.#burst;
    if (doc === this.#doc) return;
    this.#push(ChangeSet.of({ from: 0, to: doc.length, insert: this.#doc }, doc.length), "others");
    this.#doc = doc;
    this.#isSupplied = false;
  }

  /** Whether a transaction is an echo. @param {Transaction} transaction */
  recognize(transaction) {
    if (!replacesAll(transaction)) return false;
    const { newDoc, startState } = transaction;
    const [burst, isValue] = [this.#currentBurst(), isFromComponent(transaction)];
    // The component delays its value during a burst. After a switch, that can be a version which the view never had.
    if (isValue && this.#switchBurst === burst) {
      this.#switchBurst = undefined;
      return true;
    }
    if (newDoc.eq(startState.doc)) return true;
    const found = this.#find(newDoc);
    if (!found) return false;
    const revertsOthers = found.hasOthersSince && found.burst === burst;
    // Most texts were empty once, and a script must still be able to clear them.
    return isValue ? revertsOthers || !found.isSupplied : revertsOthers && newDoc.length > 0;
  }

  /** The last version with these contents. @param {Text} contents */
  #find(contents) {
    const first = this.#versions.findIndex(({ changes }) => changes.newLength === contents.length);
    let [shown, hasOthersSince] = [this.#doc, false];
    for (const version of first < 0 ? [] : this.#versions.slice(first).reverse()) {
      const doc = version.changes.apply(shown);
      hasOthersSince ||= version.end !== "own";
      if (doc.length === contents.length && doc.eq(contents)) return { ...version, hasOthersSince };
      if (version.end !== "held") shown = doc;
    }
    return undefined;
  }

  /** @param {ChangeSet} changes @param {Version["end"]} end */
  #push(changes, end) {
    this.#burst = this.#currentBurst();
    this.#lastChange = Date.now();
    const version = { changes, end, isSupplied: this.#isSupplied && end !== "held", burst: this.#burst };
    if (this.#versions.push(version) > VERSIONS_AT_MOST) this.#versions.shift();
  }

  #currentBurst() {
    return this.#burst + Number(Date.now() - this.#lastChange > PAUSE_MS);
  }
}

/** Whether a script replaces the whole contents. @param {Transaction} transaction */
export function replacesAll(transaction) {
  let keepsSome = false;
  transaction.changes.iterGaps(() => (keepsSome = true));
  return transaction.docChanged && !keepsSome && !transaction.annotation(Transaction.userEvent);
}

/**
 * `@uiw/react-codemirror` marks its `value` with an annotation of its own, set to `true`. This package cannot import
 * that annotation, so it looks for one in the transaction's undocumented list.
 *
 * @param {Transaction} transaction
 */
export function isFromComponent(transaction) {
  const { annotations = [] } = /** @type {{ annotations?: Annotation<unknown>[] }} */ (transaction);
  return annotations.some(
    ({ type, value }) => value === true && type !== Transaction.addToHistory && type !== Transaction.remote,
  );
}
