// Passes digests to the kernel's audits, and reports the differences that they find.

import { QuorateError } from "../../error.js";
import { REPLACE } from "./roster.js";

/**
 * A difference between the state machines of this node and a peer.
 *
 * @typedef {object} Divergence
 * @property {"result" | "snapshot"} kind Whether the results of `apply` or the bytes of a snapshot differ.
 * @property {number} index The log index.
 * @property {number} peer The ID of the peer.
 * @property {boolean} outvoted Whether a majority of the voters agrees with the peer.
 */

/** In the order of their numbers in the kernel and on the wire. @type {Divergence["kind"][]} */
const KINDS = ["result", "snapshot"];
const ADVICE = {
  result: "check that `apply` is deterministic, and that all nodes run the same code",
  snapshot: "check that `apply` is deterministic, and that equal states serialize to equal bytes",
};

export class Audit {
  #options;
  #kernel;
  #fail;
  /** For each kind, the last index that was recorded, and the last that was taken for sending. */
  #recorded = { result: 0, snapshot: 0 };
  #taken = { result: 0, snapshot: 0 };
  /** @type {Divergence[]} */
  found = [];

  /**
   * @param {import("./options.js").Options} options @param {import("./kernel.js").Kernel} kernel
   * @param {(error: unknown) => void} fail
   */
  constructor(options, kernel, fail) {
    this.#options = options;
    this.#kernel = kernel;
    this.#fail = fail;
  }

  /** Records what this node produced. @param {Divergence["kind"]} kind @param {number} index @param {string} text */
  record(kind, index, text) {
    if (this.#options.divergence === "ignore") return;
    this.#recorded[kind] = index;
    this.#report(kind, this.#kernel.audit(KINDS.indexOf(kind), index, text));
  }

  /** Records the digests of a peer. @param {number} peer @param {Buffer} bytes */
  receive(peer, bytes) {
    const number = bytes.readUInt8();
    const kind = KINDS[number];
    if (kind) this.#report(kind, this.#kernel.auditPeer(number, peer, bytes.subarray(1)));
  }

  /** Encodes the digests that were recorded since the last call. @returns {Buffer[]} */
  takeNew() {
    const after = this.#taken;
    this.#taken = { ...this.#recorded };
    return this.encode(after);
  }

  /** Encodes the digests after the given indices, or all that the kernel still has. @returns {Buffer[]} */
  encode(after = { result: 0, snapshot: 0 }) {
    return KINDS.flatMap((kind, number) => {
      const digests = this.#kernel.digests(number, after[kind]);
      return digests.length > 0 ? [Buffer.concat([Buffer.of(number), digests])] : [];
    });
  }

  /** @param {Divergence["kind"]} kind @param {Omit<Divergence, "kind">[]} findings */
  #report(kind, findings) {
    const { id, divergence, warn } = this.#options;
    for (const { index, peer, outvoted } of findings) {
      this.found.push({ kind, index, peer, outvoted });
      const others = outvoted ? "the majority" : `node ${peer}`;
      const what = `node ${id} has diverged from ${others}: the ${kind} at index ${index} differs; ${ADVICE[kind]}`;
      if (outvoted && divergence === "stop") this.#fail(new QuorateError("diverged", `${what}; then ${REPLACE}`));
      else warn(what);
    }
  }
}
