// The work that must end before a node releases its storage.

export class Work {
  /** @type {Set<Promise<void>>} */
  #inFlight = new Set();

  /** @param {Promise<unknown>} work */
  add(work) {
    const forget = () => void this.#inFlight.delete(ended);
    const ended = work.then(forget, forget);
    this.#inFlight.add(ended);
  }

  /** Waits until no work is in flight. @param {() => void} [proceed] May start more work. */
  async drain(proceed) {
    for (proceed?.(); this.#inFlight.size > 0; proceed?.()) await Promise.all(this.#inFlight);
  }
}
