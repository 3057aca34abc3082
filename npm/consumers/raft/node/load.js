// The clients of a group of processes, and the check of what they were told.

import assert from "node:assert/strict";

import { contradiction } from "./history.js";

const CLIENTS = 6;

/** Clients that write and read until they are told to stop, each in a session of its own. */
export class Load {
  history = [];
  #group;
  #clock = 0;
  #isOver = false;
  #answered = () => {};

  constructor(group) {
    this.#group = group;
    this.done = Promise.all(Array.from({ length: CLIENTS }, (_, client) => this.#work(client)));
  }

  /** Asks one node after the other until one answers. */
  async #insist(start, what, request) {
    for (let at = start; ; at += 1) {
      const { ids } = this.#group;
      try {
        return await this.#group.ask(ids[at % ids.length], what, request);
      } catch (error) {
        const passes = [undefined, "ERR_IPC_CHANNEL_CLOSED", "EPIPE", "timeout", "no-leader", "busy", "closed"];
        if (!passes.includes(error.code)) throw error;
      }
    }
  }

  async #work(client) {
    const session = await this.#insist(client, "open");
    for (let sequence = 1; !this.#isOver; sequence += 1) {
      const [value, begin] = [`${client}.${sequence}`, ++this.#clock];
      const version = await this.#insist(client + sequence, "write", { value, session, sequence });
      this.history.push({ kind: "write", version, value, begin, end: ++this.#clock });
      const asked = ++this.#clock;
      const read = await this.#insist(client + sequence + 1, "read");
      this.history.push({ kind: "read", ...read, begin: asked, end: ++this.#clock });
      this.#answered();
    }
  }

  /** Resolves when so many more writes were answered. */
  async progress(count) {
    const end = this.history.length + 2 * count;
    const reached = new Promise((resolve) => {
      this.#answered = () => this.history.length >= end && resolve();
    });
    await Promise.race([reached, this.done]);
  }

  /** Ends the load, and judges what was answered by what is there now. */
  async judge() {
    this.#isOver = true;
    await this.done;
    assert.equal(contradiction(this.history), undefined);
    const writes = this.history.filter(({ kind }) => kind === "write");
    const expected = writes.toSorted((a, b) => a.version - b.version).map(({ value }) => value);
    for (const id of this.#group.ids) assert.deepEqual(await this.#group.ask(id, "all"), expected, `node ${id}`);
    return writes.length;
  }
}
