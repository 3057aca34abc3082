// `quorate/textarea`: collaborative editing in a `<textarea>` or an `<input>`.
//
// These elements cannot hold every line break. A textarea shows CR LF and CR as LF, and an input shows any line break
// as a space. The text keeps them as they are, so an *offset* in the element can differ from an *index* in the text.

import { QuorateError } from "../../shared/error.js";
import { Binding, checkArguments, refusesFreed } from "./binding.js";
import { between, diff, isHigh, mapRange, rebase } from "./edits.js";
import { GuardedValue } from "./textarea-value.js";

/** @import { SharedText } from "../doc/text.js" */
/** @import { Edit, Range } from "./edits.js" */

/** @typedef {import("./binding.js").UndoOptions} TextareaOptions */

/**
 * @typedef {object} TextareaBinding
 * @property {() => boolean} undo Reverts the last group of edits made in this element. Returns whether there was one.
 * @property {() => boolean} redo Reverts the last undo. Returns whether there was one.
 * @property {() => void} close Stops syncing. The element keeps its value.
 */

/** Other types of input have no selection, or alter their value. */
const TYPES = ["textarea", "text", "search", "tel"];

/** An element shows one text at a time. @type {WeakMap<object, Field>} */
const fields = new WeakMap();

/**
 * Keeps a `<textarea>` or an `<input>` equal to a text. The text replaces whatever the element had before.
 *
 * @param {SharedText} text
 * @param {HTMLTextAreaElement | HTMLInputElement} element
 * @param {TextareaOptions} [options]
 * @returns {TextareaBinding}
 */
export function bindTextarea(text, element, options = {}) {
  checkArguments(text, options);
  if (!TYPES.includes(element?.type)) {
    throw new QuorateError(
      "bad-argument",
      "the element must be a <textarea>, or an <input> of type text, search or tel",
    );
  }
  fields.get(element)?.close();
  const field = new Field(text, element, options);
  fields.set(element, field);
  return { undo: () => field.revert("undo"), redo: () => field.revert("redo"), close: () => field.close() };
}

class Field {
  #text;
  #element;
  #guard;
  /** @type {Binding} */
  #binding;
  /** The text, and the element's value, when the two were last equal. */
  #base = "";
  #value = "";
  /** The steps of others since then. @type {Edit[][]} */
  #incoming = [];
  /** The selection before the user's pending edit, as offsets. @type {Range | undefined} */
  #before;
  #isComposing = false;
  #isWriting = false;
  /** A drag within the element is a deletion and then a drop. @type {"deleted" | "dropped" | undefined} */
  #drag;
  /** @type {(() => void)[]} */
  #subscriptions = [];

  /**
   * @param {SharedText} text
   * @param {HTMLTextAreaElement | HTMLInputElement} element
   * @param {TextareaOptions} options
   */
  constructor(text, element, options) {
    this.#text = text;
    this.#element = element;
    this.#value = element.value;
    // Whatever overwrote the value has also cancelled a composition.
    this.#guard = new GuardedValue(element, () => this.#isComposing && this.#endComposition());
    const record = (/** @type {Edit[]} */ edits) => void this.#incoming.push(edits);
    this.#binding = new Binding(text, { origin: element, record, sync: () => this.#sync() }, options);
    this.#handleInput();
    if (options.undo !== false) this.#handleUndo();
    // An element that is bound again, as under React's StrictMode, keeps its selection.
    const { value, selection } = this.#guard.read();
    const end = { anchor: text.length, head: text.length };
    if (this.#binding.ready()) this.#render(value === text.toString() ? selection : end);
  }

  /** @param {"undo" | "redo"} direction */
  revert(direction) {
    if (this.#isComposing || this.#element.readOnly || this.#element.disabled) return false;
    const [selection] = this.#binding.revert(direction) ?? [];
    if (selection) this.#render(selection);
    return selection !== undefined;
  }

  close() {
    if (this.#subscriptions.length === 0) return;
    try {
      this.#endComposition();
    } catch (error) {
      // An application closes the field of a deleted item, possibly in the middle of a composition.
      if (!(error instanceof QuorateError && error.is("deleted"))) throw error;
    } finally {
      for (const unsubscribe of this.#subscriptions.splice(0)) unsubscribe();
      this.#guard.close();
      this.#binding.close();
    }
  }

  #handleInput() {
    const noteSelection = () => {
      if (this.#isComposing) return;
      const { value, selection } = this.#guard.read();
      if (value === this.#value) this.#before = selection;
    };
    this.#on("beforeinput", noteSelection);
    this.#on("input", (event) => {
      const { data, inputType } = /** @type {InputEvent} */ (event);
      const isDrop = inputType === "insertFromDrop" && this.#drag === "deleted";
      this.#drag = inputType === "deleteByDrag" ? "deleted" : isDrop ? "dropped" : undefined;
      // Some keyboards send the halves of an emoji as two keystrokes.
      if (!isHigh(data ?? "")) this.#sync();
    });
    this.#on("dragend", () => (this.#drag = undefined));
    this.#on("compositionstart", () => {
      noteSelection();
      this.#isComposing = true;
    });
    this.#on("compositionend", () => this.#endComposition());
    this.#on("blur", () => this.#endComposition());
  }

  /** The browser's own history does not know of the others' edits. */
  #handleUndo() {
    this.#on("keydown", (event) => {
      const direction = directionOf(event);
      if (!direction || event.defaultPrevented || this.#isComposing) return;
      event.preventDefault();
      this.revert(direction);
    });
    this.#on("beforeinput", (event) => {
      if (!event.inputType?.startsWith("history")) return;
      event.preventDefault();
      this.revert(event.inputType === "historyUndo" ? "undo" : "redo");
    });
  }

  /**
   * @template {keyof HTMLElementEventMap} T
   * @param {T} type
   * @param {(event: HTMLElementEventMap[T]) => unknown} listener
   */
  #on(type, listener) {
    const element = /** @type {HTMLElement} */ (this.#element);
    element.addEventListener(type, listener);
    this.#subscriptions.push(() => element.removeEventListener(type, listener));
  }

  #endComposition() {
    this.#isComposing = false;
    this.#sync();
  }

  /** Setting the value would cancel a composition, so both directions wait for its end. */
  #sync() {
    if (this.#isComposing || this.#isWriting) return;
    if (!this.#binding.ready()) return this.#revertIfFreed();
    const shown = this.#guard.read();
    let selection = convert(shown.selection, (offset) => indexAt(this.#base, offset));
    this.#isWriting = true;
    try {
      if (shown.value !== this.#value) selection = this.#send(shown.value, shown.selection);
    } finally {
      this.#isWriting = false;
      // Listeners may have edited the text meanwhile. If the write failed, this takes the edit back.
      if (this.#binding.ready()) this.#render(this.#incoming.splice(0).reduce(mapRange, selection));
    }
  }

  /** Takes back an edit that can never be written. */
  #revertIfFreed() {
    const { value, selection } = this.#guard.read();
    if (value !== this.#value && refusesFreed(this.#text)) this.#guard.write(this.#value, this.#before ?? selection);
  }

  /** Writes the user's edit, and returns the selection after it. @param {string} value @param {Range} selection */
  #send(value, selection) {
    const base = this.#base;
    const shown = findEdit(this.#value, value, this.#before, selection);
    const [from, to] = [indexAt(base, shown.from), indexAt(base, shown.to)];
    // A CR and an LF that come to meet would turn two line breaks into one.
    const padding = base[from - 1] === "\r" && (shown.insert[0] ?? base[to]) === "\n" ? "\n" : "";
    const insert = padding + shown.insert;
    const steps = this.#incoming.splice(0);
    const edits = steps.reduce(rebase, [{ from, to, insert }]);
    /** @param {number} index Where it is after the steps of others. */
    const moved = (index) => steps.reduce(mapRange, { anchor: index, head: index });
    const after = convert(selection, (offset) => {
      const within = offset - shown.from;
      if (within >= 0 && within <= shown.insert.length) return moved(from).head + padding.length + within;
      const old = within < 0 ? offset : shown.to + within - shown.insert.length;
      return mapRange(moved(indexAt(base, old)), edits).head;
    });
    const before = this.#before ? convert(this.#before, (offset) => indexAt(base, offset)) : { anchor: from, head: to };
    const continues = this.#drag === "dropped";
    this.#binding.write(edits, { before: [steps.reduce(mapRange, before)], after: [after], continues });
    return after;
  }

  /** @param {Range} selection As indices. */
  #render(selection) {
    const element = this.#element;
    this.#before = undefined;
    this.#base = this.#text.toString();
    this.#value =
      element.type === "textarea" ? this.#base.replace(/\r\n?/g, "\n") : this.#base.replace(/\r\n?|\n/g, " ");
    const offsets = convert(selection, (index) => offsetAt(this.#base, index));
    this.#guard.write(this.#value, offsets);
  }
}

/**
 * Typing over a selection replaces all of it, even letters that happen to stay the same. Otherwise a concurrent
 * deletion of the old letters would take some of the new ones with it.
 *
 * @param {string} old @param {string} now @param {Range | undefined} before @param {Range} after
 */
function findEdit(old, now, before, after) {
  const caret = Math.max(after.anchor, after.head);
  if (before) {
    const [from, to] = [Math.min(before.anchor, before.head), Math.max(before.anchor, before.head)];
    const isReplaced = caret >= from && now.startsWith(old.slice(0, from)) && now.slice(caret) === old.slice(to);
    if (isReplaced) return between(old, now, from, old.length - to);
  }
  return diff(old, now, caret);
}

/** @param {KeyboardEvent} event */
function directionOf({ key = "", code, ctrlKey, metaKey, altKey, shiftKey }) {
  const isApple = /Mac|iP/.test(navigator.platform);
  if (altKey || !(isApple ? metaKey : ctrlKey)) return undefined;
  // On a layout without Latin letters, shortcuts go by the position of the key.
  const letter = key > "\x7f" ? code.replace("Key", "") : key.toUpperCase();
  if (letter === "Z") return shiftKey ? "redo" : "undo";
  return letter === "Y" && !isApple && !shiftKey ? "redo" : undefined;
}

/** @param {Range} range @param {(position: number) => number} map @returns {Range} */
function convert({ anchor, head }, map) {
  return { anchor: map(anchor), head: map(head) };
}

/** @param {string} text @param {number} offset */
function indexAt(text, offset) {
  let index = offset;
  for (let at = text.indexOf("\r\n"); at >= 0 && at < index; at = text.indexOf("\r\n", at + 2)) index++;
  return index;
}

/** @param {string} text @param {number} index */
function offsetAt(text, index) {
  return text.slice(0, index).replaceAll("\r\n", "\n").length;
}
