// Tracks whether a document has edits that its server has not confirmed.

import { sessionOf } from "../doc/session.js";

export class UnsavedEdits {
  #doc;
  #onEdit;
  /** Grows with the first edit after each checkpoint. */
  #latest = 0;
  #confirmed = 0;
  #hasStarted = false;
  #isListening = false;

  /**
   * @param {import("../doc/doc.js").Doc} doc
   * @param {() => void} onEdit Called for the first edit after each checkpoint.
   */
  constructor(doc, onEdit) {
    this.#doc = doc;
    this.#onEdit = onEdit;
  }

  get exist() {
    if (!this.#hasStarted) this.checkpoint();
    return this.#latest > this.#confirmed;
  }

  /** Returns a number that stands for the edits so far. Pass it to `confirm` when the server has stored them. */
  checkpoint() {
    const session = sessionOf(this.#doc);
    if (this.#isListening || session.isFreed) return this.#latest;
    // Earlier contents may include offline edits. Only an empty version does not overlap itself. In the constructor,
    // this check would force a lazily loaded document to be decoded.
    if (!this.#hasStarted && session.state.overlaps(this.#doc.version())) this.#latest++;
    this.#hasStarted = this.#isListening = true;
    const stop = session.listen("edit", () => {
      // Further edits would not change the answer.
      stop();
      this.#isListening = false;
      this.#latest++;
      this.#onEdit();
    });
    return this.#latest;
  }

  /** @param {number} checkpoint */
  confirm(checkpoint) {
    this.#confirmed = Math.max(this.#confirmed, checkpoint);
  }
}
