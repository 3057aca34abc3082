// Reports the differences that the host finds between state machines.

/**
 * A difference between the state machines of this node and a peer.
 *
 * @typedef {object} Divergence
 * @property {"result" | "snapshot"} kind Whether the results of `apply` or the bytes of a snapshot differ.
 * @property {number} index The log index.
 * @property {number} peer The ID of the peer.
 * @property {boolean} outvoted Whether a majority of the voters agrees with the peer.
 */

const ADVICE = {
  result:
    "check that `apply` is deterministic, that it throws `storage-failed` if its storage fails, " +
    "and that a release which changes its results raises `version`",
  snapshot: "check that `apply` is deterministic, and that equal states serialize to equal bytes",
};

export class Divergences {
  #options;
  /** @type {Divergence[]} */
  found = [];

  /** @param {import("./options.js").Options} options */
  constructor(options) {
    this.#options = options;
  }

  /** @param {Divergence} found */
  report(found) {
    const [{ id, divergence, warn }, { kind, index, peer, outvoted }] = [this.#options, found];
    this.found.push(found);
    // The host then stops the node, with a message of its own.
    if (outvoted && (divergence === "stop" || (divergence === "stop-on-results" && kind === "result"))) return;
    const others = outvoted ? "the majority" : `node ${peer}`;
    warn(`node ${id} has diverged from ${others}: the ${kind} at index ${index} differs; ${ADVICE[kind]}`);
  }
}
