// The arguments of `collaborate`, as part of a CodeMirror state.
//
// An application can call `collaborate` in every render. All calls return the same plugins and differ only in this
// facet, so a view keeps its plugins and their state when it is reconfigured.

import { Facet } from "@codemirror/state";

import { isSameText } from "./identity.js";

/** @import { EditorState } from "@codemirror/state" */
/** @import { SharedText } from "../doc/text.js" */
/** @import { CollaborateOptions } from "./codemirror.js" */

/** @typedef {CollaborateOptions & { text: SharedText }} Config */

/** @type {Facet<Config>} */
export const config = Facet.define();

/** @param {EditorState} state Must have the extension. */
export function configOf(state) {
  return /** @type {Config} */ (state.facet(config)[0]);
}

/**
 * Whether two configurations have the same text, and equal values for the named options.
 *
 * @param {Config} one @param {Config} other @param {(keyof Config)[]} options
 */
export function agree(one, other, options = []) {
  return one === other || (isSameText(one.text, other.text) && options.every((name) => one[name] === other[name]));
}
