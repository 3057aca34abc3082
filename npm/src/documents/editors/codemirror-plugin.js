// Binds a CodeMirror view to the text of its configuration, and decides which of its transactions are edits.

import { Annotation, EditorState, Transaction } from "@codemirror/state";
import { EditorView, ViewPlugin } from "@codemirror/view";

import { locate } from "../doc/container.js";
import { refusesFreed } from "./binding.js";
import { agree, configOf } from "./codemirror-config.js";
import { Echoes, isFromComponent, replacesAll } from "./codemirror-echoes.js";
import { ViewSync, fromText } from "./codemirror-sync.js";
import { diff } from "./edits.js";

/** @import { ViewUpdate } from "@codemirror/view" */
/** @import { Config } from "./codemirror-config.js" */

/** Marks an edit that only CodeMirror's own history must not record. */
const undoable = Annotation.define();

/**
 * What outlasts a plugin, which `setState` replaces.
 *
 * @type {WeakMap<EditorView, { echoes: Echoes, config: Config, hasSwitched: boolean }>}
 */
const records = new WeakMap();
/** Lets a filter find the view of a transaction. @type {WeakMap<EditorState, BindingPlugin>} */
const byState = new WeakMap();

class BindingPlugin {
  /** @type {ViewSync} */
  sync;
  #view;
  #record;

  /** @param {EditorView} view */
  constructor(view) {
    const { state } = view;
    this.#view = view;
    this.#record = records.get(view) ?? { echoes: new Echoes(state.doc), config: configOf(state), hasSwitched: false };
    records.set(view, this.#record);
    byState.set(state, this);
    this.sync = this.#start(state);
  }

  /** @param {ViewUpdate} update */
  update(update) {
    const { transactions, startState, state } = update;
    byState.delete(startState);
    byState.set(state, this);
    const [old, now] = [this.#record.config, configOf(state)];
    this.sync.update(update);
    // Changes that come with a switch belong to neither text.
    if (agree(old, now)) for (const each of transactions) if (each.docChanged) this.#take(each);
    if (agree(old, now, ["undo", "groupWithin", "history"])) return;
    if (agree(old, now)) this.sync.send();
    this.sync.close();
    this.sync = this.#start(state);
  }

  /** @param {Transaction} transaction */
  isEcho(transaction) {
    return this.sync.hasShownText && this.#record.echoes.recognize(transaction);
  }

  destroy() {
    this.sync.close();
  }

  /** @param {EditorState} state */
  #start(state) {
    const [record, config] = [this.#record, configOf(state)];
    const isSwitch = !agree(record.config, config);
    record.config = config;
    record.hasSwitched ||= isSwitch;
    record.echoes.noteRestart(state.doc, isSwitch);
    return new ViewSync(this.#view, config, (changes) => record.echoes.noteHeld(changes));
  }

  /** @param {Transaction} transaction */
  #take(transaction) {
    const { echoes, config } = this.#record;
    if (locate(config.text).session.isFreed) return echoes.noteChange(transaction, true);
    if (transaction.annotation(fromText) === this.sync) return echoes.noteChange(transaction, false);
    // Most echoes end in the filter, but a transaction can skip filters.
    const isEdit = !(echoes.recognize(transaction) || this.#isFill(transaction) || this.#isForeignUndo(transaction));
    echoes.noteChange(transaction, isEdit);
    if (!isEdit) return this.sync.reject();
    this.sync.accept(transaction, transaction.annotation(undoable) !== undefined || isRecorded(transaction));
  }

  /** Whether a script fills a view that lags behind the text. @param {Transaction} transaction */
  #isFill(transaction) {
    const [{ hasShownText }, isWhole] = [this.sync, replacesAll(transaction)];
    if (transaction.annotation(Transaction.userEvent) || (hasShownText && !isWhole)) return false;
    const [contents, text] = [transaction.newDoc.toString(), this.#record.config.text.toString()];
    if (contents === text) return true;
    if (hasShownText || !isWhole) return false;
    if (transaction.startState.doc.length > 0 || isFromComponent(transaction)) return true;
    // In an empty view, an insertion looks like a replacement. It is a fill if at least half of either is in both.
    const shared = contents.length - diff(text, contents).insert.length;
    return 2 * shared >= Math.min(contents.length, text.length);
  }

  /**
   * CodeMirror's own history would repeat what another history has undone, or bring in parts of the previous text.
   *
   * @param {Transaction} transaction
   */
  #isForeignUndo(transaction) {
    const { config, hasSwitched } = this.#record;
    if (!transaction.isUserEvent("undo") && !transaction.isUserEvent("redo")) return false;
    return config.undo !== false || hasSwitched || this.sync.hasSeenUndo;
  }
}

/** Applies the changes that were held, once the view has read the composed text. @this {BindingPlugin} */
function afterComposition() {
  setTimeout(() => this.sync.run());
}

/** @param {Transaction} transaction */
function isRecorded(transaction) {
  return transaction.annotation(Transaction.addToHistory) !== false;
}

export const plugin = ViewPlugin.fromClass(BindingPlugin, {
  eventObservers: { compositionend: afterComposition, blur: afterComposition },
});

/** @type {import("@codemirror/state").Extension} */
export const binding = [
  plugin,
  EditorView.updateListener.of(({ view }) => view.plugin(plugin)?.sync.afterUpdate()),
  EditorState.transactionFilter.of((transaction) => {
    // A component may fill the view on its way to another text.
    if (!transaction.docChanged || transaction.reconfigured || isFromComponent(transaction)) return transaction;
    return refusesFreed(configOf(transaction.startState).text) ? [] : transaction;
  }),
  // An echo that never reaches the view disturbs neither the selection nor an input method.
  EditorState.transactionFilter.of((transaction) => {
    const { startState, effects, selection } = transaction;
    if (!replacesAll(transaction) || transaction.reconfigured) return transaction;
    if (!byState.get(startState)?.isEcho(transaction)) return transaction;
    return selection && transaction.newDoc.eq(startState.doc) ? { effects, selection } : { effects };
  }),
  EditorState.transactionExtender.of((transaction) =>
    transaction.docChanged && isRecorded(transaction) && configOf(transaction.startState).undo !== false
      ? { annotations: [Transaction.addToHistory.of(false), undoable.of(null)] }
      : null,
  ),
];
