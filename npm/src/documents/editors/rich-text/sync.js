// Keeps the document of a ProseMirror view equal to a text.
//
// The reader has the text as the view last showed it. Usually an edit on one side reaches the other at once. But a
// listener can edit either side while the other is busy, and remote edits can have to wait for an input method. The
// view's edits are then moved past the deltas that wait, and those past the edits.

import { NodeSelection, PluginKey, Selection, TextSelection } from "prosemirror-state";
import { ReplaceStep, Transform } from "prosemirror-transform";

import { locate } from "../../doc/container.js";
import { Binding } from "../binding.js";
import { editsOf, isHigh, mapRange } from "../edits.js";
import { isSameText } from "../identity.js";
import { boxAt, positionAt } from "./boxes.js";
import { at } from "./data.js";
import { changesOf, transform } from "./deltas.js";
import { followMove, refreshDrag } from "./moves.js";
import { Reader } from "./reader.js";
import { reportInvalid, reportStall } from "./reports.js";
import { changeTo, replaceAll } from "./steps.js";
import { configureText, deltaOfEdits } from "./writer.js";

/** @import { Node } from "prosemirror-model" */
/** @import { EditorState, Plugin, Transaction } from "prosemirror-state" */
/** @import { Step } from "prosemirror-transform" */
/** @import { EditorView } from "prosemirror-view" */
/** @import { SharedText, TextDelta } from "../../doc/text.js" */
/** @import { UndoOptions } from "../binding.js" */
/** @import { Range } from "../edits.js" */

/** Also the key of the metadata on the binding's own transactions. */
export const key = new PluginKey("quorate");

/**
 * How each document came about, until a view shows it. A state also applies transactions that are then discarded.
 *
 * @type {WeakMap<Node, { transaction: Transaction, doc: Node, selection: Selection }>}
 */
export const transitions = new WeakMap();

/** The editors of each document's session. @type {WeakMap<object, Set<ViewSync>>} */
export const openSyncs = new WeakMap();

export class ViewSync {
  /** Whether the application has rejected a remote change that the view still lacks. */
  isStalled = false;
  /** False while ProseMirror recreates the plugin views, and after the plugin is removed. */
  isAttached = true;
  /** Called when the view has caught up with the text. */
  onSettled = () => {};
  #view;
  #text;
  /** @type {Binding} */
  #binding;
  /** @type {Reader | undefined} */
  #reader;
  /** The view's document when it was last in step with the reader. @type {Node | undefined} */
  #base;
  /** The deltas that the reader lacks. @type {TextDelta[]} */
  #incoming = [];
  /**
   * The deltas that the reader has but the view lacks, because an application delays or filters the transaction.
   *
   * @type {{ delta: TextDelta, inverse: TextDelta }[]}
   */
  #offered = [];
  /** @type {Transaction | undefined} */
  #offer;
  /** @type {unknown} */
  #composition;
  #isBusy = false;
  #isDue = false;

  /** @param {EditorView} view @param {SharedText} text @param {UndoOptions} options */
  constructor(view, text, options) {
    this.#view = view;
    this.#text = text;
    /** @type {import("../binding.js").Editor["record"]} */
    const record = (_edits, _origin, delta) => void this.#incoming.push(delta);
    configureText(text, view.state.schema);
    this.#binding = new Binding(text, { origin: view, record, sync: () => this.run() }, options);
    const { session } = locate(text);
    openSyncs.set(session, (openSyncs.get(session) ?? new Set()).add(this));
    if (this.#binding.ready()) this.#load();
    // A plugin cannot dispatch while its view is constructed.
    queueMicrotask(() => this.run());
  }

  /** The reader, if the view shows the current text. */
  get settled() {
    const isSettled = this.#incoming.length === 0 && this.#reader?.root.node === this.#view.state.doc;
    return isSettled && this.#binding.ready() ? this.#reader : undefined;
  }

  /** The reader, if it has the current contents of this text. @param {SharedText} text */
  currentReaderOf(text) {
    const isCurrent = this.#incoming.length === 0 && !locate(text).session.isInStep;
    return isCurrent && isSameText(text, this.#text) ? this.#reader : undefined;
  }

  /** Whether the user would edit contents that stay out of date, or that are not the text's at all. */
  refusesEdits(/** @type {EditorState} */ state) {
    if (!this.#offer?.docChanged || this.#offer.before !== state.doc) return false;
    const blocker = this.#blocker();
    if (!blocker && this.#base) return false;
    this.#stall(blocker);
    if (!blocker) queueMicrotask(() => this.run());
    return true;
  }

  /** Takes a new state of the view. */
  update() {
    const { doc } = this.#view.state;
    if (this.isStalled && doc === this.#offer?.before) {
      if (!this.#isBusy && !this.#blocker()) this.run();
    } else if (doc !== this.#base && !transitions.get(doc)?.transaction.steps.some(typesHighSurrogate)) this.run();
  }

  /** Makes the view and the text equal. @param {Range} [selection] What to select afterwards. */
  run(selection) {
    this.#isDue = true;
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      for (; this.#isDue && this.#isReady(); selection = undefined) {
        this.#isDue = false;
        this.#send(this.#reader ?? this.#load());
        // A listener of the text may have changed the view again, or destroyed it.
        if (this.#base && this.#base !== this.#view.state.doc) this.#isDue = true;
        else if (this.#isReady()) this.#receive(this.#reader ?? this.#load(), selection);
      }
    } finally {
      this.#isBusy = false;
    }
    this.onSettled();
  }

  /** @param {"undo" | "redo"} direction */
  canRevert(direction) {
    return this.#view.editable !== false && !this.#view.composing && this.#binding.canRevert(direction);
  }

  /** Returns whether the text changed. @param {"undo" | "redo"} direction */
  revert(direction) {
    if (this.#isBusy) return false;
    this.run();
    if (!this.canRevert(direction)) return false;
    let ranges;
    // The view gets the change and the selection in one transaction.
    this.#isBusy = true;
    try {
      ranges = this.#binding.revert(direction);
    } finally {
      this.#isBusy = false;
    }
    const hasChanged = this.#incoming.length > 0;
    this.run(ranges?.[0]);
    return hasChanged;
  }

  close() {
    // An edit may still wait for the end of a `transact`. A view that lives on may already show another text.
    if (this.#view.isDestroyed && this.#reader && this.#binding.ready()) this.#send(this.#reader);
    this.#binding.close();
    openSyncs.get(locate(this.#text).session)?.delete(this);
  }

  /** The plugin that rejects the offered transaction. An application that only delays it loses no edit. */
  #blocker() {
    const [offer, { state }] = [this.#offer, this.#view];
    if (offer?.before !== state.doc) return undefined;
    return state.plugins.find((it) => it.spec.filterTransaction && !it.spec.filterTransaction.call(it, offer, state));
  }

  /** @param {Plugin | undefined} blocker */
  #stall(blocker) {
    if (!this.isStalled) reportStall(blocker);
    this.isStalled = true;
  }

  #isReady() {
    return this.isAttached && this.#binding.ready();
  }

  #load() {
    const { schema, doc } = this.#view.state;
    this.#reader = new Reader(schema, this.#text.toDelta());
    this.#incoming = [];
    this.#offered = [];
    this.#offer = undefined;
    this.#base = this.#reader.root.node.eq(doc) ? doc : undefined;
    return this.#reader;
  }

  /** The view's edits since it was in step with the reader. Edits of other contents than the text's are dropped. */
  #takeEdits() {
    const edits = [];
    let { doc } = this.#view.state;
    while (doc !== this.#base && doc !== this.#offer?.doc) {
      const edit = transitions.get(doc);
      // Otherwise each document would keep all earlier ones alive.
      transitions.delete(doc);
      // The application has made a new state with an equal document.
      if (!edit && this.#base?.eq(doc)) break;
      if (!edit || edit.transaction.getMeta(key)) {
        this.#base = undefined;
        return [];
      }
      edits.push(edit);
      doc = edit.doc;
    }
    if (doc === this.#offer?.doc) {
      transitions.delete(doc);
      this.#offered = [];
      this.#offer = undefined;
    }
    this.#base = this.#view.state.doc;
    return edits.reverse();
  }

  /** @param {Reader} reader */
  #send(reader) {
    const edits = this.#takeEdits();
    if (edits.length === 0) return;
    this.#offer = undefined;
    for (const { delta, inverse } of this.#offered.splice(0).reverse()) {
      reader.apply(inverse);
      this.#incoming.unshift(delta);
    }
    const first = at(edits, 0);
    const transactions = edits.map(({ transaction }) => transaction);
    const before = [this.#rangeInText(reader, first.selection)];
    // The view may not have received the fitted form of its last edit yet.
    const lag = new Transform(reader.root.node);
    if (lag.doc !== first.doc) changeTo(lag, first.doc);
    const { doc } = this.#view.state;
    const maps = [lag, ...transactions].flatMap(({ mapping }) => mapping.maps);
    let delta = deltaOfEdits(reader, doc, maps);
    if (delta.length === 0) return;
    reader.apply(delta);
    reportInvalid(doc, reader.root.node);
    this.#incoming = this.#incoming.map((other) => {
      const moved = transform(other, delta, false);
      delta = transform(delta, other, true);
      return moved;
    });
    const after = [this.#rangeInText(reader, this.#view.state.selection)];
    const composition = first.transaction.getMeta("composition");
    const continues = composition !== undefined && composition === this.#composition;
    this.#composition = composition;
    const undo = transactions.some(isUndoable) ? { before, after, continues } : undefined;
    try {
      if (changesOf(delta).length > 0) this.#binding.transact(() => this.#text.applyDelta(delta), undo);
    } catch (error) {
      // For example, the list item around the text was deleted. The view goes back to what the text has.
      this.#reader = undefined;
      console.error("quorate/prosemirror:", error);
    }
  }

  /** @param {Reader} reader @param {Range} [restored] */
  #receive(reader, restored) {
    const view = this.#view;
    const { state } = view;
    const isInStep = reader.root.node.eq(state.doc);
    if (isInStep) reader.root.adopt((this.#base = state.doc));
    this.isStalled &&= !isInStep;
    if (isInStep && !restored && this.#incoming.length === 0) return;
    if (isInStep && view.composing && view.hasFocus() && this.#disturbsComposition(reader)) return;
    const isOpening = !this.#base || (reader.length === 0 && this.#incoming.length > 0);
    // A filler has no index, and other kinds of selection follow the steps.
    const isInText = state.selection instanceof TextSelection && boxAt(reader.root, state.selection.head).box.first;
    const kept = isInStep && isInText ? this.#rangeInText(reader, state.selection) : undefined;
    const findMoved = isInStep && !restored ? followMove(reader, state.selection, this.#incoming) : undefined;
    for (const delta of this.#incoming.splice(0)) this.#offered.push({ delta, inverse: reader.apply(delta) });

    const transaction = state.tr.setMeta(key, { view }).setMeta("addToHistory", false);
    if (isOpening) {
      replaceAll(transaction, reader.root.node);
      transaction.setSelection(Selection.atStart(transaction.doc));
    }
    changeTo(transaction, reader.root.node);
    reader.root.adopt(transaction.doc);
    const range = restored ?? kept;
    const selection = findMoved?.() ?? (range && selectionAt(reader, range, Boolean(restored)));
    if (selection && !selection.eq(transaction.selection)) transaction.setSelection(selection);
    if (restored) transaction.scrollIntoView();
    else if (state.storedMarks) transaction.setStoredMarks(state.storedMarks);
    this.#offer = transaction;
    if (transaction.docChanged || restored) this.#dispatch(transaction);
  }

  /** @param {Transaction} transaction */
  #dispatch(transaction) {
    const view = this.#view;
    const { dragging, state } = view;
    view.dispatch(transaction);
    if (dragging && view.state.doc === transaction.doc) refreshDrag(view, transaction, dragging, state.selection);
    const blocker = transaction.docChanged && this.#blocker();
    if (blocker) this.#stall(blocker);
  }

  /** A selection of the reader's document, as indices of the current text. @param {Reader} reader */
  #rangeInText(reader, /** @type {Selection} */ { anchor, head, $head, empty }) {
    const index = reader.indexAt(head);
    let range = { anchor: empty ? index : reader.indexAt(anchor), head: index };
    for (const edits of this.#incoming.map(editsOf)) {
      // A caret at the start of a block stays in it when blocks are inserted before it.
      const adjacent = empty && $head.parentOffset === 0 ? edits.filter(({ from }) => from === range.head) : [];
      const inserted = adjacent.map(({ insert }) => insert).join("");
      const skipped = inserted.lastIndexOf("\n") + 1;
      range = mapRange(range, edits);
      range = { anchor: range.anchor + skipped, head: range.head + skipped };
    }
    return range;
  }

  /**
   * Redrawing the block in which an input method composes, or one of its parents, would commit its unfinished letters.
   *
   * @param {Reader} reader
   */
  #disturbsComposition(reader) {
    const { $head } = this.#view.state.selection;
    // Several deltas wait only if the first was held.
    if (this.#incoming.length > 1 || $head.depth === 0) return true;
    const start = reader.indexAt($head.before(1));
    const end = Math.max(reader.indexAt($head.end()), reader.indexAt($head.after(1)) - 1);
    return this.#incoming.flatMap(changesOf).some(({ from, to }) => from <= end && to >= start);
  }
}

/** Some keyboards send the halves of an emoji as two keystrokes. @param {Step} step */
function typesHighSurrogate(step) {
  return step instanceof ReplaceStep && step.slice.size === 1 && isHigh(step.slice.content.firstChild?.text);
}

/** @param {Transaction} transaction */
function isUndoable(transaction) {
  return [transaction, transaction.getMeta("appendedTransaction")].every((it) => it?.getMeta("addToHistory") !== false);
}

/** @param {Reader} reader @param {Range} range @param {boolean} maySelectNode */
function selectionAt({ root }, { anchor, head }, maySelectNode) {
  const $anchor = root.node.resolve(positionAt(root, anchor));
  const node = maySelectNode && head === anchor + 1 && $anchor.nodeAfter;
  if (node && NodeSelection.isSelectable(node)) return new NodeSelection($anchor);
  return TextSelection.between($anchor, head === anchor ? $anchor : root.node.resolve(positionAt(root, head)));
}
