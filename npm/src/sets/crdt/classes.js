// The module of `quorate/crdt`, and its four classes.

import load, * as generated from "../../quorate_crdt.js";
import { Module } from "../../shared/module.js";
import { completeCounter, completeRegister, completeSet } from "../standalone.js";

export const module = new Module(load);

/**
 * A replicated set of strings (an observed-remove set). An addition wins over a concurrent removal.
 *
 * Replicas that have seen the same edits have the same elements, in whatever order the updates arrived. A removal
 * leaves a tombstone. The set prunes old ones by itself, which is safe at any time.
 *
 * @example
 * import { init, OrSet } from "quorate/crdt";
 *
 * await init();
 * const [server, laptop] = [new OrSet({ node: 1 }), new OrSet({ node: 2 })];
 * server.add("milk");
 * laptop.merge(server);
 *
 * server.remove("milk");
 * server.prune({ maxTombstones: 0 });
 * server.merge(laptop); // The laptop still has the milk, but cannot bring it back.
 * console.log(server.has("milk"), server.tombstoneCount); // false 0
 */
export class OrSet extends generated.OrSet {
  /**
   * Creates an empty set.
   *
   * @param {import("../../shared/types.js").StandaloneOptions} options Identifies the replica, and can limit its
   *   tombstones.
   */
  constructor(options) {
    module.require("new OrSet");
    super(options);
  }

  /**
   * @inheritdoc
   * @param {Uint8Array} bytes
   * @param {import("../../shared/types.js").DecodeOptions} [options]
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
 * @example
 * import { GCounter, init } from "quorate/crdt";
 *
 * await init();
 * const [east, west] = [new GCounter({ node: 1 }), new GCounter({ node: 2 })];
 * east.increment(3);
 * west.increment();
 * east.merge(west);
 * console.log(east.value); // 4n
 */
export class GCounter extends generated.GCounter {
  /**
   * Creates a counter with the value zero.
   *
   * @param {import("../../shared/types.js").StandaloneOptions} options Identifies the replica, and can limit its
   *   tombstones.
   */
  constructor(options) {
    module.require("new GCounter");
    super(options);
  }

  /**
   * @inheritdoc
   * @param {Uint8Array} bytes
   * @param {import("../../shared/types.js").DecodeOptions} [options]
   * @returns {GCounter}
   */
  static decode(bytes, options) {
    module.require("GCounter.decode");
    return Object.setPrototypeOf(super.decode(bytes, options), GCounter.prototype);
  }
}

/**
 * A replicated counter that can go up and down. Each change counts once, however often its update arrives.
 *
 * It has no lower limit: two replicas can both subtract the last item.
 *
 * @example
 * import { init, PnCounter } from "quorate/crdt";
 *
 * await init();
 * const [shop, depot] = [new PnCounter({ node: 1 }), new PnCounter({ node: 2 })];
 * depot.increment(10);
 * shop.decrement(3);
 * shop.merge(depot);
 * console.log(shop.value); // 7n
 */
export class PnCounter extends generated.PnCounter {
  /**
   * Creates a counter with the value zero.
   *
   * @param {import("../../shared/types.js").StandaloneOptions} options Identifies the replica, and can limit its
   *   tombstones.
   */
  constructor(options) {
    module.require("new PnCounter");
    super(options);
  }

  /**
   * @inheritdoc
   * @param {Uint8Array} bytes
   * @param {import("../../shared/types.js").DecodeOptions} [options]
   * @returns {PnCounter}
   */
  static decode(bytes, options) {
    module.require("PnCounter.decode");
    return Object.setPrototypeOf(super.decode(bytes, options), PnCounter.prototype);
  }
}

/**
 * A replicated string (a last-writer-wins register). A write replaces every write that its replica has seen. Among
 * concurrent writes, the one with the latest timestamp wins.
 *
 * @example
 * import { init, LwwRegister } from "quorate/crdt";
 *
 * await init();
 * const [phone, laptop] = [new LwwRegister({ node: 1 }), new LwwRegister({ node: 2 })];
 * phone.set("light");
 * laptop.merge(phone);
 * laptop.set("dark");
 * phone.merge(laptop);
 * console.log(phone.value); // dark
 */
export class LwwRegister extends generated.LwwRegister {
  /**
   * Creates an empty register.
   *
   * @param {import("../../shared/types.js").StandaloneOptions} options Identifies the replica, and can limit its
   *   tombstones.
   */
  constructor(options) {
    module.require("new LwwRegister");
    super(options);
  }

  /**
   * @inheritdoc
   * @param {Uint8Array} bytes
   * @param {import("../../shared/types.js").DecodeOptions} [options]
   * @returns {LwwRegister}
   */
  static decode(bytes, options) {
    module.require("LwwRegister.decode");
    return Object.setPrototypeOf(super.decode(bytes, options), LwwRegister.prototype);
  }
}

completeSet(OrSet);
completeCounter(GCounter, "GCounter");
completeCounter(PnCounter, "PnCounter");
completeRegister(LwwRegister);
