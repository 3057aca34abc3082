// Collaborative plain text.

import { QuorateError } from "../error.js";
import { Container, locate } from "./container.js";
import { checkFunction, shownType } from "./values.js";

/**
 * A change to a text. Apply its parts in order, from the start of the text. Each part has exactly one field.
 *
 * @typedef {{ retain?: number, insert?: string, delete?: number }[]} TextDelta
 */

/**
 * Plain text in which concurrent edits merge. Indices and lengths count UTF-16 code units, as those of strings do.
 *
 * @extends {Container<string, TextDelta>}
 */
export class SharedText extends Container {
  /** @override */
  toJSON = () => this.toString();

  get length() {
    return this.read((state, address) => state.length(address));
  }

  /** @override */
  toString() {
    const { session, address } = locate(this);
    return /** @type {string} */ (session.peek(address) ?? session.state.text(address));
  }

  /**
   * Inserts a string. A lone surrogate in it becomes U+FFFD. Throws if the index is inside a surrogate pair.
   *
   * @overload
   * @param {number} index
   * @param {string} string
   * @returns {void}
   */
  /** @param {number} index @param {string} string @param {unknown} [attributes] Where Yjs takes formatting. */
  insert(index, string, attributes) {
    if (attributes && typeof attributes === "object" && Object.keys(attributes).length > 0) {
      throw new QuorateError("unsupported", "a text cannot store formatting: call insert without attributes");
    }
    this.splice(index, 0, string);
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
   * Replaces a range by a string, as one step.
   *
   * @param {number} index
   * @param {number} length
   * @param {string} string
   */
  splice(index, length, string) {
    checkCount(index, "the index");
    checkCount(length, "the length");
    checkString(string, "the inserted text");
    this.write((state, address) => state.splice(address, index, length, string));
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
   * Calls a listener after each step that changes this text, or deletes or restores a container around it.
   *
   * @override
   * @param {(delta: TextDelta, origin: unknown) => void} listener
   * @returns {() => void} Removes the listener.
   */
  on(listener) {
    checkFunction(listener, "a listener");
    return locate(this).session.listenToText("text", idOfText(this), listener);
  }
}

/**
 * The address of a text as its events give it. It is the same on every replica.
 *
 * @param {SharedText} text
 */
export function idOfText(text) {
  return Array.from(locate(text).address, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** @param {unknown} count @param {string} what */
export function checkCount(count, what) {
  if (typeof count === "number" && count >>> 0 === count) return;
  throw new QuorateError("bad-argument", `${what} must be a non-negative 32-bit integer, not ${shownType(count)}`);
}

/** @param {unknown} string @param {string} what */
export function checkString(string, what) {
  if (typeof string === "string") return;
  throw new QuorateError("bad-argument", `${what} must be a string, not ${shownType(string)}`);
}
