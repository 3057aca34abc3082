// Pauses between the attempts at something that keeps failing.

export class Backoff {
  #first;
  #longest;
  #pause;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /**
   * @param {number} first The first pause in milliseconds. Each further pause is twice as long.
   * @param {number} longest
   */
  constructor(first, longest) {
    this.#first = first;
    this.#longest = longest;
    this.#pause = first;
  }

  /**
   * Calls `retry` after the next pause, unless a retry is already scheduled. The pause varies by half in either
   * direction, so that clients that failed together do not return together.
   *
   * @param {() => void} retry
   */
  schedule(retry) {
    if (this.#timer !== undefined) return;
    const pause = this.#pause * (0.5 + Math.random());
    this.#pause = Math.min(this.#pause * 2, this.#longest);
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      retry();
    }, pause);
  }

  /** Cancels the scheduled retry. */
  cancel() {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  /** Starts again with the first pause. */
  reset() {
    this.#pause = this.#first;
  }
}
