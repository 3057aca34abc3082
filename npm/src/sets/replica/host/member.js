// The methods that `TagHost` and `TagProcess` share.

/** @typedef {import("../types.js").TagChange} TagChange */

/** The options of the replica, which every host passes on. */
export const TUNING = ["syncInterval", "maxTombstones"];

/** A running member of a group that replicates tags. */
export class Member {
  #driver;

  /** @protected @param {import("./driver.js").Driver} driver */
  constructor(driver) {
    this.#driver = driver;
  }

  /**
   * Adds a tag, which `of` shows at once. It resolves when the edit is durable on this member, which needs no other.
   * An addition wins over a concurrent removal.
   *
   * @param {string} object @param {string} tag
   * @returns {Promise<void>}
   */
  add(object, tag) {
    return this.#driver.edit({ object, tag, isPresent: true });
  }

  /**
   * Removes a tag, if the object has it. It resolves when the edit is durable on this member.
   *
   * @param {string} object @param {string} tag
   * @returns {Promise<void>}
   */
  remove(object, tag) {
    return this.#driver.edit({ object, tag, isPresent: false });
  }

  /**
   * Returns the tags of an object, in the order of their UTF-8 bytes.
   *
   * @param {string} object
   * @returns {string[]}
   */
  of(object) {
    return this.#driver.replica.of(object);
  }

  /**
   * Returns the objects that have a tag, in the order of their UTF-8 bytes.
   *
   * @param {string} [prefix] Returns only those whose names start with it.
   * @returns {string[]}
   */
  objects(prefix) {
    return this.#driver.replica.objects(prefix);
  }

  /**
   * Calls `listener` after tags were added or removed, here or by another member.
   *
   * @param {(changes: TagChange[]) => void} listener
   * @returns {() => void} A function that unsubscribes.
   */
  subscribe(listener) {
    return this.#driver.listeners.add(listener);
  }

  /**
   * Resolves when every member has reported, after this call, that it has stored everything that this one holds now.
   * It waits for as long as a member is away.
   *
   * @returns {Promise<void>}
   */
  whenReplicated() {
    return this.#driver.whenReplicated();
  }

  /**
   * Returns the IDs of the other members whose latest report lacks something that this one holds.
   *
   * @returns {number[]}
   */
  lacking() {
    return this.#driver.replica.lacking();
  }

  /**
   * Returns how many tombstones this member has, how many of them are stable, and who holds back the others.
   *
   * @returns {import("../types.js").Stability}
   */
  stability() {
    return this.#driver.replica.stability();
  }

  /**
   * Resolves after `close`, or rejects with the error that has stopped this member.
   *
   * @returns {Promise<void>}
   */
  get closed() {
    return this.#driver.stopped();
  }

  /**
   * Stores the edits so far, disconnects, and releases the storage. It does not wait for the other members.
   *
   * @returns {Promise<void>}
   */
  close() {
    return this.#driver.close();
  }
}
