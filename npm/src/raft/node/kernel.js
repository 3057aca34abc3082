// Creates the WebAssembly side of a node, and describes what it returns.

import { randomInt } from "node:crypto";

import { NodeKernel } from "../../quorate_raft.js";
import { Raft } from "../member.js";

/**
 * The effects of all steps since the last turn, apart from writes.
 *
 * @typedef {object} Turn
 * @property {import("../types.js").RaftEffects["send"]} send
 * @property {number | null} installed The index of a leader's snapshot that has replaced the log.
 * @property {number} committed The last index that can be applied.
 * @property {number[]} reads
 * @property {number | null} leader
 * @property {number} term
 * @property {number | null} deadline The time of the next tick, in microseconds.
 */
/** @typedef {{ io: number, records: Uint8Array, seal: Uint8Array }} Write */
/** @typedef {NodeKernel} Kernel */

/** Every append restarts the follower's election timer, so one append must not take long on a slow link. */
const APPEND_BYTES = 64 << 10;
const INFLIGHT_BYTES = 4 << 20;

/**
 * Returns the kernel, and the length of the intact part of the journal.
 *
 * @param {import("./options.js").Options} options @param {bigint} disk @param {Uint8Array} [journal]
 */
export function createKernel({ id, peers, join, electionTimeout }, disk, journal) {
  const config = {
    id,
    voters: join ? [] : [id, ...Object.keys(peers).map(Number)],
    electionTimeout,
    heartbeatInterval: Math.ceil(electionTimeout / 5),
    maxAppendBytes: APPEND_BYTES,
    maxInflightBytes: INFLIGHT_BYTES,
    seed: randomInt(2 ** 32),
  };
  const raft = new Raft(config, journal);
  const intact = raft.journalBytes;
  return { kernel: new NodeKernel(raft, disk), intact };
}
