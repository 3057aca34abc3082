// Stores the kernel's roster in `node.json`. The rules for excluding a node are in `core/raft/src/roster.rs`.

import { createHash, randomBytes } from "node:crypto";

import { QuorateError } from "../../error.js";

const FILE = "node.json";
/** What the operator does about a node that cannot run again. */
export const REPLACE = "remove this node from its group, and add one with a new ID";

/**
 * @typedef {[node: number, disk: string][]} Disks Each disk is 16 hexadecimal digits, or `lost`.
 * @typedef {object} Contents Version 0.1.1 and earlier wrote only the first three fields.
 * @property {number} id
 * @property {string} disk
 * @property {Record<number, string | null>} peers The disk of each node, or `null` if it was removed.
 * @property {Disks} [disks]
 * @property {boolean} [hasLog] Whether the journal has ever held a record.
 * @property {string} [checksum]
 */

export class RosterFile {
  #directory;
  #contents;

  /** @param {import("../../disk/directory.js").Directory} directory @param {Contents} contents */
  constructor(directory, contents) {
    this.#directory = directory;
    this.#contents = contents;
  }

  /**
   * Reads the file. A directory without one gets a new disk ID.
   *
   * @param {import("../../disk/directory.js").Directory} directory @param {number} id @param {boolean} hasJournal
   */
  static async open(directory, id, hasJournal) {
    const text = await directory.read(FILE);
    const contents = text ? parse(text.toString()) : { id, disk: randomBytes(8).toString("hex"), peers: {} };
    if (contents.id !== id) {
      throw new QuorateError("bad-argument", `options.dir is the directory of node ${contents.id}, not of node ${id}`);
    }
    if (text && !hasJournal) throw new QuorateError("bad-bytes", `the journal is missing: ${REPLACE}`);
    return new RosterFile(directory, contents);
  }

  /** This node's disk ID. */
  get disk() {
    return this.#contents.disk;
  }

  /** The saved disks, which peers are sent. */
  get disks() {
    return this.#contents.disks ?? [];
  }

  /**
   * Passes the contents to a new kernel.
   *
   * @param {import("./kernel.js").Kernel} kernel @param {number} intact The bytes of the journal that it has read.
   */
  restore(kernel, intact) {
    if (this.#contents.hasLog && intact === 0) throw new QuorateError("bad-bytes", `the journal is empty: ${REPLACE}`);
    this.#contents.hasLog = intact > 0;
    learn(kernel, this.disks);
    for (const [key, disk] of Object.entries(this.#contents.peers)) {
      const node = Number(key);
      if (disk === null) kernel.markRemoved(node);
      else if (!this.disks.some(([known]) => known === node)) learn(kernel, [[node, disk]]);
    }
  }

  /**
   * Saves the roster if it has changed, and returns whether it has. This blocks, because the kernel accepts no message
   * meanwhile. It happens about twice in the life of each member.
   *
   * @param {import("./kernel.js").Kernel} kernel
   */
  save(kernel) {
    const roster = kernel.unsavedRoster();
    if (!roster) return false;
    const { disks, removed } = roster;
    this.#update({ disks, peers: Object.fromEntries([...disks, ...removed.map((node) => [node, null])]) });
    kernel.rosterSaved();
    return true;
  }

  /** Records that the journal is not empty. */
  markLog() {
    if (!this.#contents.hasLog) this.#update({ hasLog: true });
  }

  /** @param {Partial<Contents>} changes */
  #update(changes) {
    const contents = { ...this.#contents, ...changes };
    this.#directory.replaceSync(FILE, JSON.stringify({ ...contents, checksum: checksum(contents) }));
    this.#contents = contents;
  }
}

/** Adds disks to the kernel's roster. @param {import("./kernel.js").Kernel} kernel @param {Disks} disks */
export function learn(kernel, disks) {
  for (const [node, disk] of disks) kernel.learn(node, disk === "lost" ? undefined : diskId(disk));
}

/** @param {string} disk */
export function diskId(disk) {
  if (!/^[0-9a-f]{16}$/.test(disk)) throw new QuorateError("bad-bytes", `${JSON.stringify(disk)} is not a disk ID`);
  return BigInt(`0x${disk}`);
}

/** A damaged disk ID would spread to the peers, and exclude a healthy node. @param {Contents} contents */
function checksum({ id, disk, disks, hasLog }) {
  return createHash("sha256").update(JSON.stringify([id, disk, disks, hasLog])).digest("hex").slice(0, 16);
}

/** @param {string} text @returns {Contents} */
function parse(text) {
  try {
    const contents = JSON.parse(text);
    if (!contents.peers) throw new Error("the peers are missing");
    const hasChecksum = "disks" in contents || "checksum" in contents;
    if (hasChecksum && contents.checksum !== checksum(contents)) throw new Error("the checksum does not match");
    return contents;
  } catch (cause) {
    throw new QuorateError("bad-bytes", `${FILE} is damaged (${cause}): ${REPLACE}`, undefined, undefined, { cause });
  }
}
