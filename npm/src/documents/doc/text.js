// Collaborative text, with formatting.

import { QuorateError } from "../../shared/error.js";
import { Container, locate } from "./container.js";
import { packDelta } from "./delta.js";
import * as direct from "./direct.js";
import { checkCount, checkFunction, checkRecord, checkString } from "./values.js";

/**
 * The formatting of text: names such as `bold`, with JSON values. In a change, `null` removes an attribute.
 *
 * @typedef {Record<string, any>} TextAttributes
 */

/**
 * A change to a text. Apply its parts in order, from the start of the text. Each part retains, inserts or deletes.
 *
 * @typedef {{ retain?: number, insert?: string, delete?: number, attributes?: TextAttributes }[]} TextDelta
 */

/**
 * Text in which concurrent edits merge. Indices and lengths count UTF-16 code units, as those of strings do.
 *
 * @extends {Container<string, TextDelta>}
 */
export class SharedText extends Container {
  /** Returns the text without its formatting. @override */
  toJSON = () => this.toString();

  get length() {
    return this.read(direct.length);
  }

  /** Returns the text without its formatting. @override */
  toString() {
    const { session, address } = locate(this);
    return /** @type {string} */ (session.peek(address) ?? session.state.text(address));
  }

  /**
   * Inserts a string. A lone surrogate in it becomes U+FFFD. Throws if the index is inside a surrogate pair.
   *
   * @param {number} index
   * @param {string} string
   * @param {TextAttributes} [attributes] The string gets exactly these. Without them, it inherits the expanding
   *   attributes on its left, and the others that both neighbours share.
   */
  insert(index, string, attributes) {
    // As a callback of `forEach`, a bound `insert` gets an index here.
    if (!attributes || typeof attributes === "number") this.splice(index, 0, string);
    else this.applyDelta([{ retain: index }, { insert: string, attributes }]);
  }

  /**
   * Sets attributes on a range. Only `null` removes one. A call that changes nothing writes nothing.
   *
   * @param {number} index
   * @param {number} length
   * @param {TextAttributes} attributes
   */
  format(index, length, attributes) {
    checkCount(index, "the index");
    checkCount(length, "the length");
    checkRecord(attributes, "the attributes");
    this.applyDelta([{ retain: index }, { retain: length, attributes }]);
  }

  /**
   * Applies a Quill delta as one step. Its insertions inherit nothing. An invalid delta changes nothing.
   *
   * @param {Readonly<TextDelta>} delta
   */
  applyDelta(delta) {
    const parts = packDelta(delta);
    this.write((state, address) => state.applyDelta(address, parts));
  }

  /**
   * Returns the text or a range of it, with its attributes. Neighbours with equal attributes are joined.
   *
   * @param {number} [index]
   * @param {number} [length] By default, the rest of the text.
   * @returns {{ insert: string, attributes?: TextAttributes }[]}
   */
  toDelta(index = 0, length = Math.max(0, this.length - index)) {
    checkCount(index, "the index");
    checkCount(length, "the length");
    return JSON.parse(this.read((state, address) => state.toDelta(address, index, length)));
  }

  /**
   * Deletes a range. Throws if it starts or ends inside a surrogate pair.
   *
   * @param {number} index
   * @param {number} length
   */
  delete(index, length) {
    this.splice(index, length, "");
  }

  /**
   * Replaces a range by a string, as one step. The string inherits attributes as in `insert`.
   *
   * @param {number} index
   * @param {number} length
   * @param {string} string
   */
  splice(index, length, string) {
    checkCount(index, "the index");
    checkCount(length, "the length");
    checkString(string, "the inserted text");
    this.write((state, address) => direct.splice(state, address, index, length, string));
  }

  /**
   * Returns a cursor: a string that names this place on every replica, even after the text around it was deleted.
   *
   * @param {number} index
   * @param {"left" | "right"} [stick] The neighbour that the cursor stays with when text is inserted at its place.
   * @returns {string}
   */
  cursor(index, stick = "right") {
    checkCount(index, "the index");
    if (stick !== "left" && stick !== "right") {
      throw new QuorateError("bad-argument", 'a cursor must stick to the "left" or the "right"');
    }
    return this.read((state, address) => state.cursor(address, index, stick === "left"));
  }

  /**
   * Returns the current index of a cursor of this text.
   *
   * @param {string} cursor
   */
  resolve(cursor) {
    checkString(cursor, "the cursor");
    return this.read((state, address) => state.cursorIndex(address, cursor));
  }

  /**
   * Calls a listener after each step that changes this text or its formatting, or that deletes or restores a container
   * around it.
   *
   * @override
   * @param {(delta: TextDelta, origin: unknown) => void} listener
   * @returns {() => void} Removes the listener.
   */
  on(listener) {
    checkFunction(listener, "a listener");
    return locate(this).session.listenToText("text", locate(this).address, listener);
  }
}

/**
 * The address of a text as its events give it. It is the same on every replica.
 *
 * @param {SharedText} text
 */
export function idOfText(text) {
  return locate(text).address.toHex();
}
