// Helpers for tests with several replicas. They lie outside `test`, where Node would run them as a test.

import assert from "node:assert/strict";

import { Doc } from "quorate";

/** Gives `to` what `from` has. Returns whether anything was missing. */
export function send(from, to) {
  const update = from.deltaSince(to.version());
  if (update) to.apply(update);
  return update !== undefined;
}

/** Exchanges updates until no replica lacks any. Checks that all show the same contents, and returns them. */
export function sync(...docs) {
  const pairs = docs.flatMap((from) => docs.filter((to) => to !== from).map((to) => [from, to]));
  for (let round = 0; pairs.filter(([from, to]) => send(from, to)).length > 0; round++) {
    assert(round < 10, "the replicas keep sending updates");
  }
  const contents = docs[0].toJSON();
  for (const doc of docs.slice(1)) assert.deepEqual(doc.toJSON(), contents);
  return contents;
}

export const replicas = (count) => Array.from({ length: count }, () => new Doc());

/** An array that receives every later update of a document. */
export function updatesOf(doc) {
  const updates = [];
  doc.on("update", (update) => updates.push(update));
  return updates;
}

/** Replaces `Date.now` for one test with a clock that moves only when you change its `now`. */
export function mockClock(t) {
  const clock = { now: Date.UTC(2030, 0) };
  const real = Date.now;
  Date.now = () => clock.now;
  t.after(() => (Date.now = real));
  return clock;
}

/** A seeded generator of whole numbers below its argument. */
export function generator(seed) {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  return (below) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}

/** Makes one random edit of a small board. The same few keys and items are hit again and again. */
export function editAtRandom(doc, random) {
  const cards = doc.list("cards");
  const index = () => random(cards.length);
  const map = cards.length > 0 && random(3) > 0 ? cards.map(index()) : doc.map("board");
  const notes = map.list("notes");
  const edits = [
    () => cards.insertMap(random(cards.length + 1), { title: random(100) }),
    () => cards.pushMap(),
    () => cards.length > 0 && cards.move(index(), index()),
    () => cards.delete(index()),
    () => map.set("title", random(100)),
    () => map.map("style").set("color", random(100)),
    () => map.delete(["title", "style", "notes", "votes", "tags", "done"][random(6)]),
    () => notes.insert(random(notes.length + 1), random(100)),
    () => notes.length > 0 && notes.move(random(notes.length), 0),
    () => map.counter("votes").add(1 + random(5)),
    () => map.setOf("tags").add("abc"[random(3)]),
    () => map.flag("done").set(true),
  ];
  edits[random(edits.length)]();
}

/** A transport whose messages wait until the test delivers them. */
export class Network {
  /** Messages in flight, as `{ to, message }`. */
  queue = [];
  /** Every message that was sent. */
  sent = [];
  /** How many copies of a message arrive. */
  copies = () => 1;

  /** Joins members so that each receives what the others send. A member is made from its `send` function. */
  join(...makers) {
    const members = makers.map((make, own) =>
      make((message) => {
        this.sent.push(message);
        for (const to of members.filter((_, index) => index !== own)) {
          for (let left = this.copies(); left > 0; left--) this.queue.push({ to, message });
        }
      }),
    );
    return members;
  }

  /** Delivers messages until none is left. `pick` chooses the next one among so many. */
  deliver(pick = () => 0) {
    for (let count = 0; this.queue.length > 0; count++) {
      assert(count < 2_000, "the members keep sending messages");
      const [{ to, message }] = this.queue.splice(pick(this.queue.length), 1);
      to.receive(message);
    }
  }

  /** Lets seconds pass on mocked timers, and delivers what is sent meanwhile. */
  wait(timers, seconds) {
    for (let second = 0; second < seconds; second++) {
      timers.tick(1_000);
      this.deliver();
    }
  }
}
