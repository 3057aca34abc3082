// Which disks the peers have, by random names that each disk is given once.
//
// A node that has lost its disk has forgotten its votes, and one that was removed may not have heard of it. Both would
// go on as if nothing had happened; so the others remember, and tell them.

import { randomBytes } from "node:crypto";

import { QuorateError } from "../../error.js";

const FILE = "node.json";

/** @typedef {{ id: number, disk: string, peers: Record<number, string | null> }} Content `null`: it was removed. */

export class Peers {
  #directory;
  #content;
  /** @type {number[]} */
  #members = [];
  #saved = Promise.resolve();
  #fail;

  /**
   * @param {import("../../disk/directory.js").Directory} directory @param {Content} content
   * @param {(error: unknown) => void} fail
   */
  constructor(directory, content, fail) {
    this.#fail = fail;
    this.#directory = directory;
    this.#content = content;
  }

  /**
   * Reads what a directory says; one that says nothing is given to the node of this name.
   *
   * @param {import("../../disk/directory.js").Directory} directory @param {number} id @param {boolean} hasJournal
   * @param {(error: unknown) => void} fail Told when something new cannot be saved.
   */
  static async open(directory, id, hasJournal, fail) {
    const text = await directory.read(FILE);
    const content = text ? parse(text.toString()) : { id, disk: randomBytes(8).toString("hex"), peers: {} };
    if (content.id !== id) {
      throw new QuorateError("bad-argument", `options.dir is the directory of node ${content.id}, not of node ${id}`);
    }
    if (text && !hasJournal) {
      const message = "the journal is missing: remove this node from its group, and add one with a new ID";
      throw new QuorateError("bad-bytes", message);
    }
    return new Peers(directory, content, fail);
  }

  /** What this node says of itself. */
  get greeting() {
    return { id: this.#content.id, disk: this.#content.disk };
  }

  /** Makes what is known durable. */
  save() {
    // One after the other, or an old content could come last.
    this.#saved = this.#saved.then(() => this.#directory.replace(FILE, JSON.stringify(this.#content)));
    return this.#saved;
  }

  /** Remembers the disk of a peer that is new here. @param {number} id @param {string} disk */
  meet(id, disk) {
    if (id in this.#content.peers) return;
    this.#content.peers[id] = disk;
    this.save().catch(this.#fail);
  }

  /** Why a node must not take part, if so. @param {number} id @param {string} [disk] */
  objection(id, disk) {
    const known = this.#content.peers[id];
    if (known === null) return `node ${id} was removed from the group`;
    return known && disk && known !== disk ? `node ${id} has lost its disk, or two nodes use this ID` : undefined;
  }

  /** Remembers which nodes have left the group. @param {number[]} members Those that belong to it now. */
  changed(members) {
    const removed = this.#members.filter((member) => !members.includes(member));
    for (const id of removed) this.#content.peers[id] = null;
    this.#members = members;
    if (removed.length > 0) this.save().catch(this.#fail);
  }
}

/** @param {string} text @returns {Content} */
function parse(text) {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new QuorateError("bad-bytes", `${FILE} is damaged: ${cause}`, undefined, undefined, { cause });
  }
}
