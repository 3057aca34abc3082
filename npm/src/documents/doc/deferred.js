// A saved document that is loaded only when something needs more than its contents.

import { DocPreview, DocState } from "../../quorate.js";

export class Deferred {
  #bytes;

  /**
   * @param {DocPreview} preview
   * @param {Uint8Array} bytes
   */
  constructor(preview, bytes) {
    this.preview = preview;
    // The caller may reuse its buffer.
    this.#bytes = new Uint8Array(bytes);
  }

  /**
   * Returns `undefined` if the bytes should be loaded at once.
   *
   * @param {unknown} bytes
   */
  static open(bytes) {
    if (!(bytes instanceof Uint8Array) || bytes.length === 0) return undefined;
    const preview = DocPreview.open(bytes);
    return preview && new Deferred(preview, bytes);
  }

  load() {
    const state = DocState.load(this.#bytes, "");
    this.free();
    return state;
  }

  free() {
    this.preview.free();
  }
}
