// Compares handles of texts. Each call of `doc.text` returns a new handle for the same text.

import { locate } from "../doc/container.js";
import { idOfText } from "../doc/text.js";

/** @import { SharedText } from "../doc/text.js" */

/** @param {SharedText} one @param {SharedText} other */
export function isSameText(one, other) {
  return locate(one).session === locate(other).session && idOfText(one) === idOfText(other);
}
