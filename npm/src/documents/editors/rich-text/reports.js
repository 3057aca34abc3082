// Tells the developer why an editor does not do what its user asked for.

import { isEqual } from "./data.js";
import { instantiate } from "./encoding.js";

/** @import { Node } from "prosemirror-model" */
/** @import { Plugin } from "prosemirror-state" */

/** The key of a plugin, without its number. @param {Plugin} plugin @returns {string} */
export function nameOfPlugin(plugin) {
  return /** @type {any} */ (plugin).key.replace(/\$\d*$/, "");
}

/** @param {Plugin | undefined} plugin The one whose filter has rejected a remote transaction. */
export function reportStall(plugin) {
  const cause = plugin ? `the filterTransaction of the plugin "${nameOfPlugin(plugin)}"` : "its dispatchTransaction";
  console.error(
    `quorate/prosemirror: the editor is out of date and refuses edits, because ${cause} holds back a remote change. ` +
      "Let transactions pass for which isRemote(transaction) is true.",
  );
}

/** Warns if validation has changed the user's own edit. @param {Node} wanted @param {Node} shown */
export function reportInvalid(wanted, shown) {
  const position = wanted.content.findDiffStart(shown.content);
  const node = position === null ? null : wanted.nodeAt(position);
  for (const { type, attrs } of node && !node.isText ? [node, ...node.marks] : (node?.marks ?? [])) {
    const valid = instantiate(type, attrs)?.attrs;
    const name = Object.keys(attrs).find((name) => !isEqual(attrs[name] ?? null, valid?.[name] ?? null));
    if (!name) continue;
    console.warn(
      `quorate/prosemirror: ${valid ? `the attribute "${name}"` : "an attribute"} of "${type.name}" is unsafe or has ` +
        "an unexpected type, so it is not shown. To allow another type, give the attribute a validate function.",
    );
  }
}
