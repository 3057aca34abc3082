// Origins are arbitrary JavaScript values. WebAssembly knows them by number.

export class Origins {
  /** @type {Map<unknown, { tag: number, holders: number }>} */
  #byValue = new Map();
  /** @type {Map<number, unknown>} */
  #byTag = new Map();
  /** Values that nothing holds, to be forgotten. @type {unknown[]} */
  #loose = [];
  #last = 0;

  /** Whether `sweep` has something to do. */
  get hasLoose() {
    return this.#loose.length > 0;
  }

  /**
   * The number of an origin, valid until the next `sweep`. That of `undefined` is 0.
   *
   * @param {unknown} origin
   */
  tagOf(origin) {
    return origin === undefined ? 0 : this.#entry(origin).tag;
  }

  /**
   * The number of an origin, valid until it is released.
   *
   * @param {unknown} origin
   */
  hold(origin) {
    if (origin === undefined) return { tag: 0, release() {} };
    const entry = this.#entry(origin);
    entry.holders++;
    return { tag: entry.tag, release: () => void (--entry.holders || this.#loose.push(origin)) };
  }

  /** @param {number} tag */
  get(tag) {
    return this.#byTag.get(tag);
  }

  /** Forgets the origins that nothing holds. */
  sweep() {
    for (const origin of this.#loose.splice(0)) {
      const entry = this.#byValue.get(origin);
      if (entry?.holders !== 0) continue;
      this.#byValue.delete(origin);
      this.#byTag.delete(entry.tag);
    }
  }

  /** @param {unknown} origin */
  #entry(origin) {
    let entry = this.#byValue.get(origin);
    if (!entry) {
      do this.#last = (this.#last % 2 ** 30) + 1;
      while (this.#byTag.has(this.#last));
      entry = { tag: this.#last, holders: 0 };
      this.#byValue.set(origin, entry);
      this.#byTag.set(entry.tag, origin);
      this.#loose.push(origin);
    }
    return entry;
  }
}
