// Selections in presence. A participant has one, in the field `textSelection`: that of the editor it used last.

import { Presence } from "../doc/presence.js";
import { idOfText } from "../doc/text.js";
import { checkFunction } from "../doc/values.js";
import { QuorateError } from "../../shared/error.js";
import { toCursors, toRange } from "./cursors.js";

/** @import { SharedText } from "../doc/text.js" */
/** @import { Range } from "./edits.js" */

/** @typedef {(state: any, id: string) => { name?: string | undefined, color?: string | undefined }} Identify */
/** @typedef {{ name: string, color: string, ranges: Range[] }} RemoteSelection */

/**
 * @typedef {object} SelectionOptions
 * @property {Presence} [presence] Pass `doc.presence` to share this editor's selection and show those of others.
 * @property {Identify} [identify] Returns the name and CSS color of a participant. By default
 *   they are the fields `name` and `color` of its presence state.
 */

const RANGES_AT_MOST = 32;
const NAME_LENGTH_MAX = 100;
/** Dark enough for a white label, and light enough for a dark theme. */
const COLORS = ["#d6336c", "#1971c2", "#25803b", "#c2410c", "#7950f2", "#0b7f91", "#ae3ec9", "#946c00"];

/** The editor whose selection is published. @type {WeakMap<Presence, Selections>} */
const owners = new WeakMap();

/** @param {SelectionOptions} options */
export function checkSelectionOptions({ presence, identify }) {
  if (identify) checkFunction(identify, "options.identify");
  if (presence && !(presence instanceof Presence)) {
    throw new QuorateError("bad-argument", "options.presence must be the `presence` of a document");
  }
}

/** One editor's access to the selections in a text. */
export class Selections {
  #text;
  #id;
  #presence;
  #identify;

  /** @param {SharedText} text @param {Presence} presence @param {Identify} [identify] */
  constructor(text, presence, identify = (state) => state) {
    this.#text = text;
    this.#id = idOfText(text);
    this.#presence = presence;
    this.#identify = identify;
  }

  /** Makes this the editor whose selection is published. */
  claim() {
    owners.set(this.#presence, this);
  }

  /** @param {Range[]} [ranges] Without them, the selection is withdrawn. */
  publish(ranges) {
    const presence = this.#presence;
    if (owners.get(presence) !== this) return;
    const state = presence.all.get(presence.id);
    // A participant that has left stays away, and a state that has no fields is not overwritten.
    if (!state || typeof state !== "object" || Array.isArray(state)) return;
    const cursors = ranges?.slice(0, RANGES_AT_MOST).map((range) => toCursors(this.#text, range));
    const textSelection = cursors && { text: this.#id, ranges: cursors };
    if (JSON.stringify(textSelection) !== JSON.stringify(state.textSelection))
      presence.set({ ...state, textSelection });
  }

  /** The selections of the other participants in this text. @returns {RemoteSelection[]} */
  others() {
    return [...this.#presence.all].flatMap(([id, state]) => {
      if (id === this.#presence.id || state?.textSelection?.text !== this.#id) return [];
      try {
        const { name, color } = this.#identify(state, id);
        return {
          name: typeof name === "string" && name ? name.slice(0, NAME_LENGTH_MAX) : "Anonymous",
          color: isColor(color) ? color : colorOf(id),
          ranges: Array.from(state.textSelection.ranges.slice(0, RANGES_AT_MOST), (each) => toRange(this.#text, each)),
        };
      } catch {
        // Other clients can publish anything.
        return [];
      }
    });
  }
}

/** `CSS.supports` accepts anything that has a `var()` in it. @param {unknown} color @returns {color is string} */
function isColor(color) {
  if (typeof color !== "string" || !/^(#?\w+|\w+\([\w\s.,%/-]*\))$/.test(color)) return false;
  // jsdom, in which applications test their editors, lacks `CSS`.
  return globalThis.CSS?.supports("color", color) ?? true;
}

/** @param {string} id */
function colorOf(id) {
  const sum = [...id].reduce((sum, letter) => sum + letter.charCodeAt(0), 0);
  return /** @type {string} */ (COLORS[sum % COLORS.length]);
}
