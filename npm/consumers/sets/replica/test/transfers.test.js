// A new member gets the state of a peer, although each step that handles a state outlasts their connection.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";

import { TagHost } from "quorate/replica/browser";

import { LIMIT, until } from "../support.js";

/** A digest, a signal or an acknowledgement is shorter than this. */
const STATE_BYTES = 200;
const LAST_PIECE = 0;

const storage = () => ({ names: async () => [], read: async () => undefined, async run() {}, async close() {} });

/**
 * Two ends with one connection at a time. Whenever the first member has built a state, that connection turns out to
 * have closed meanwhile. It also closes while the second member merges one, and once at the frame `failsAt`.
 */
class Wire {
  /** The frames with a part of a state that were sent, and the most between two answered pings. */
  frames = 0;
  longestBurst = 0;
  #ends = [];
  #failsAt;
  /** Whether the last connection has ended with an unfinished state, which the next one may carry. */
  #isRetry = false;

  constructor(failsAt) {
    this.#failsAt = failsAt;
  }

  transport = () => ({
    open: (own, accept) => void (this.#ends.push({ own, accept }) === 2 && this.#connect()),
    close: () => void (this.#ends = []),
  });

  #connect() {
    if (this.#ends.length < 2) return;
    // Whether no message of the first member has come before the state.
    let [isDead, burst, isFirst] = [false, 0, this.#isRetry];
    const die = (isRetry) => {
      if (isDead) return;
      [isDead, this.#isRetry] = [true, isRetry];
      setImmediate(() => {
        for (const link of links) link.isOpen = false;
        for (const receiver of receivers) receiver.closed();
        this.#connect();
      });
    };
    const links = [0, 1].map((from) => ({
      isOpen: true,
      close: () => die(false),
      async ping() {
        // Only a state causes a ping.
        if (!isFirst) die(true);
        await nextTurn();
        burst = 0;
        return !isDead;
      },
      send: (type, contents) => {
        const isState = from === 0 && contents.length > STATE_BYTES;
        if (isState) {
          this.longestBurst = Math.max(this.longestBurst, ++burst);
          if (++this.frames === this.#failsAt || !isFirst) die(true);
        } else if (from === 0) isFirst = false;
        if (isDead) return;
        const copy = contents.slice();
        setImmediate(() => receivers[1 - from].frame(type, copy));
        if (isState && type === LAST_PIECE) die(false);
      },
    }));
    const receivers = this.#ends.map(({ accept }, at) => accept(this.#ends[1 - at].own, links[at]));
  }
}

for (const [tags, failsAt] of [[1, 0], [160, 0], [160, 9]]) {
  test(`a state of ${tags} long tags arrives, with a further failure at frame ${failsAt}`, LIMIT, async (t) => {
    const wire = new Wire(failsAt);
    const open = async (id, members) => {
      const options = { group: "mail", id, members, syncInterval: 10_000, maxTombstones: 0, warn() {} };
      const host = await TagHost.open({ ...options, storage: storage(), transport: wire.transport() });
      t.after(() => host.close());
      return host;
    };
    const one = await open(1, [1]);
    for (let tag = 0; tag <= tags; tag++) one.add("large", randomBytes(30_000).toString("hex"));
    await one.remove("large", one.of("large")[0]);
    one.setMembers([1, 2]);
    const two = await open(2, [1, 2]);
    await until(t, () => two.objects().length > 0);
    assert.equal(two.of("large").length, tags);
    await one.whenReplicated();
    assert.ok(wire.frames > failsAt && wire.longestBurst <= 5, `${wire.frames} frames, ${wire.longestBurst} at once`);
  });
}
