// Guards the value of a `<textarea>` or an `<input>`. Only the binding, or an edit with an `input` event, changes it.
//
// A form reset, a framework's render, a script and the browser's form restoration also write the value. The guard takes
// their changes back, so they never count as edits.

/** @import { Range } from "./edits.js" */

/** @typedef {HTMLTextAreaElement | HTMLInputElement} TextElement */

/** The parts of an element that hold its default value. */
const DEFAULT_VALUE = { attributeFilter: ["value"], characterData: true, childList: true, subtree: true };

export class GuardedValue {
  #element;
  #onRestore;
  #observer;
  #listeners = new AbortController();
  /** The value and the selection that the last edit or the binding left. */
  #value;
  #selection;
  /** Whether an input method has announced an edit. Some browsers report it only after `compositionend`. */
  #awaitsInput = false;
  /** @type {[number, number] | undefined} The scroll offset to restore before the next frame. */
  #scroll;

  /** @param {TextElement} element @param {() => void} onRestore Called when a change was taken back. */
  constructor(element, onRestore) {
    this.#element = element;
    this.#value = element.value;
    this.#selection = selectionOf(element);
    this.#onRestore = onRestore;
    // React rewrites the default value when it renders. After a reset, the value follows that default.
    this.#observer = new MutationObserver(() => this.read());
    this.#observer.observe(element, DEFAULT_VALUE);
    const { signal } = this.#listeners;
    /** @param {string} type @param {(event: Event) => unknown} listener */
    const on = (type, listener) => element.addEventListener(type, listener, { capture: true, signal });
    // The browser restores a form just before this event.
    element.ownerDocument.defaultView?.addEventListener("pageshow", () => this.read(), { signal });
    on("focus", () => this.read());
    on("selectionchange", () => element.value === this.#value && this.read());
    // The user's own keys and edits should scroll to the caret.
    on("keydown", () => (this.#scroll = undefined));
    on("beforeinput", (event) => {
      this.#scroll = undefined;
      this.#awaitsInput = false;
      this.read();
      this.#awaitsInput = /** @type {InputEvent} */ (event).isComposing;
    });
    on("input", (event) => {
      this.#awaitsInput = false;
      this.read(event);
    });
  }

  /**
   * Takes back any change that was not an edit, and returns the value and the selection.
   *
   * @param {Event} [event] The event in progress. Other listeners can get an `input` event before the guard does.
   */
  read(event = this.#element.ownerDocument.defaultView?.event) {
    const element = this.#element;
    if (element.value === this.#value || this.#awaitsInput || this.#isEdit(event)) {
      this.#value = element.value;
      this.#selection = selectionOf(element);
      this.#keepDefault();
    } else {
      element.value = this.#value;
      this.write(this.#value, this.#selection);
      this.#onRestore();
    }
    return { value: this.#value, selection: this.#selection };
  }

  /** Keeps the scroll offset. @param {string} value @param {Range} selection */
  write(value, { anchor, head }) {
    const element = this.#element;
    const { scrollTop, scrollLeft } = element;
    this.#value = value;
    this.#selection = { anchor, head };
    this.#awaitsInput = false;
    if (element.value !== value) {
      element.value = value;
      this.#restoreScrollLater(scrollLeft, scrollTop);
    }
    this.#keepDefault();
    const current = selectionOf(element);
    if (anchor !== current.anchor || head !== current.head) {
      element.setSelectionRange(Math.min(anchor, head), Math.max(anchor, head), head < anchor ? "backward" : "forward");
    }
    if (element.scrollTop !== scrollTop) element.scrollTop = scrollTop;
    if (element.scrollLeft !== scrollLeft) element.scrollLeft = scrollLeft;
  }

  close() {
    this.#observer.disconnect();
    this.#listeners.abort();
  }

  /**
   * Firefox scrolls to the caret at the start of the next frame. In other browsers, this would interrupt the user's
   * scrolling for nothing.
   *
   * @param {number} left @param {number} top
   */
  #restoreScrollLater(left, top) {
    const view = this.#element.ownerDocument.defaultView;
    if (!view || !("mozInnerScreenX" in view)) return;
    if (!this.#scroll) {
      view.requestAnimationFrame(() => {
        if (this.#scroll) this.#element.scrollTo(...this.#scroll);
        this.#scroll = undefined;
      });
    }
    this.#scroll = [left, top];
  }

  /** A reset then changes nothing, whichever form the element belongs to by that time. */
  #keepDefault() {
    if (this.#element.defaultValue !== this.#value) this.#element.defaultValue = this.#value;
    this.#observer.takeRecords();
  }

  /** @param {Event | undefined} event */
  #isEdit(event) {
    if (event?.type !== "input" || !event.composedPath().includes(this.#element)) return false;
    // A browser's event without an `inputType` is an edit only if the user picked a suggestion or used autofill.
    return !event.isTrusted || "inputType" in event || this.#element.matches(":focus, :autofill");
  }
}

/** @param {TextElement} element @returns {Range} */
function selectionOf({ selectionStart, selectionEnd, selectionDirection }) {
  const [start, end] = [selectionStart ?? 0, selectionEnd ?? 0];
  return selectionDirection === "backward" ? { anchor: end, head: start } : { anchor: start, head: end };
}
