// The paths of change events leave WebAssembly abbreviated, because most start like the one before.

export class Paths {
  /** @type {unknown[]} */
  #path = [];
  /** @type {unknown[]} */
  #at = [];

  /**
   * Completes `path` and `at`. Pass every change of a document, in order.
   *
   * @param {{ path: any[], at?: unknown }} change Its path has the number of parts that it shares with the previous
   *   one, and then the other keys and item IDs. An ID follows its index.
   */
  expand(change) {
    const parts = change.path;
    let depth = parts[0];
    for (let index = 1; index < parts.length; index++, depth++) {
      this.#at[depth] = parts[index];
      this.#path[depth] = parts[typeof parts[index] === "number" ? ++index : index];
    }
    change.path = this.#path.slice(0, depth);
    change.at &&= this.#at.slice(0, depth);
  }
}
