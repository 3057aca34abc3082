// The main module, and its two standalone CRDTs.

import load, * as generated from "../quorate.js";
import { Module } from "../shared/module.js";
import { completeCounter, completeSet } from "./standalone.js";

export const module = new Module(load);

/**
 * A replicated set of strings (an observed-remove set). An addition wins over a concurrent removal. The set prunes
 * its tombstones by itself.
 *
 * If you use no documents, import it from `quorate/crdt`, which is a smaller download.
 *
 * @example
 * import { init, OrSet } from "quorate";
 *
 * await init();
 * const [phone, laptop] = [new OrSet({ node: 1 }), new OrSet({ node: 2 })];
 * phone.add("milk");
 * laptop.add("eggs");
 * laptop.merge(phone);
 * console.log([...laptop]); // [ 'eggs', 'milk' ]
 */
export class OrSet extends generated.OrSet {
  /**
   * Creates an empty set.
   *
   * @param {import("../shared/types.js").StandaloneOptions} options Identifies the replica, and can limit its
   *   tombstones.
   */
  constructor(options) {
    module.require("new OrSet");
    super(options);
  }

  /**
   * @inheritdoc
   * @param {Uint8Array} bytes
   * @param {import("../shared/types.js").DecodeOptions} [options]
   * @returns {OrSet}
   */
  static decode(bytes, options) {
    module.require("OrSet.decode");
    return Object.setPrototypeOf(super.decode(bytes, options), OrSet.prototype);
  }
}

/**
 * A replicated counter that only grows. Each increment counts once, however often its update arrives.
 *
 * If you use no documents, import it from `quorate/crdt`, which is a smaller download.
 *
 * @example
 * import { GCounter, init } from "quorate";
 *
 * await init();
 * const visits = new GCounter({ node: 1 });
 * visits.increment(2);
 * console.log(GCounter.decode(visits.encode()).value); // 2n
 */
export class GCounter extends generated.GCounter {
  /**
   * Creates a counter with the value zero.
   *
   * @param {import("../shared/types.js").StandaloneOptions} options Identifies the replica, and can limit its
   *   tombstones.
   */
  constructor(options) {
    module.require("new GCounter");
    super(options);
  }

  /**
   * @inheritdoc
   * @param {Uint8Array} bytes
   * @param {import("../shared/types.js").DecodeOptions} [options]
   * @returns {GCounter}
   */
  static decode(bytes, options) {
    module.require("GCounter.decode");
    return Object.setPrototypeOf(super.decode(bytes, options), GCounter.prototype);
  }
}

completeSet(OrSet);
completeCounter(GCounter, "GCounter");
