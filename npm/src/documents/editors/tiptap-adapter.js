// Adapts Tiptap's own extensions, which recognize only the remote transactions of Yjs.

import { Plugin } from "prosemirror-state";

import { isRemote } from "./prosemirror.js";
import { nameOfPlugin } from "./rich-text/reports.js";
import { assignsInitialIds, declareIds, repairIds } from "./tiptap-ids.js";

/** @import { Editor } from "@tiptap/core" */

/** The plugins that append edits of their own accord. */
const APPENDING = ["characterCount", "tableOfContent", "trailingNode", "uniqueID"];

/** @type {WeakSet<Plugin>} */
const adapted = new WeakSet();

/** @param {Editor} editor */
export function adaptEditor(editor) {
  if (!editor.mount) console.warn("quorate/tiptap: Tiptap 2 is not supported. Upgrade @tiptap/core to version 3.");
  const { coreExtensionOptions } = editor.options;
  const skips = coreExtensionOptions?.delete?.filterTransaction;
  // Applications remove uploads in `onDelete`, which only the deleting user's editor should do.
  editor.options.coreExtensionOptions = {
    ...coreExtensionOptions,
    delete: { ...coreExtensionOptions?.delete, filterTransaction: (it) => isRemote(it) || Boolean(skips?.(it)) },
  };
  declareIds(editor);
  let needsRepair = true;
  editor.on("transaction", ({ transaction }) => {
    if (isRemote(transaction)) needsRepair = true;
    else if (needsRepair && transaction.docChanged && !editor.view.composing) {
      needsRepair = false;
      // The running command may still dispatch a transaction of the current state.
      queueMicrotask(() => editor.isDestroyed || repairIds(editor));
    }
  });
}

/** @param {Editor} editor */
export function createAdapter(editor) {
  return new Plugin({
    filterTransaction(transaction) {
      if (!transaction.docChanged) transaction.setMeta("skipTrailingNode", true);
      return isRemote(transaction) || !assignsInitialIds(editor, transaction);
    },
    view({ state }) {
      state.plugins.forEach(adaptPlugin);
      return {};
    },
  });
}

/** @param {Plugin} plugin */
function adaptPlugin(plugin) {
  const name = nameOfPlugin(plugin);
  if (adapted.has(plugin) || !APPENDING.includes(name)) return;
  adapted.add(plugin);
  const { spec } = plugin;
  const { appendTransaction, filterTransaction } = spec;
  if (name === "characterCount") {
    // Users who each stay within the limit can exceed it together. That text must be neither hidden nor trimmed.
    spec.filterTransaction = (...all) => isRemote(all[0]) || (filterTransaction?.apply(plugin, all) ?? true);
    delete spec.appendTransaction;
    return;
  }
  // Merely focusing an editor must not write. Edits that follow a remote one are dropped, so they are not computed.
  spec.appendTransaction = (...all) =>
    all[0].some((it) => it.docChanged && !isRemote(it)) ? appendTransaction?.apply(plugin, all) : undefined;
}
