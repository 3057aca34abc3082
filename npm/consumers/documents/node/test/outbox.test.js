// The pacing of a shared socket, on a simulated link with a simulated clock.

import assert from "node:assert/strict";
import { test } from "node:test";

const { Lane, Outbox } = await import(new URL("outbox.js", import.meta.resolve("quorate/websocket")));

const [CHUNK, RECEIPT] = [32 << 10, 16 << 10];

/** A link with an unlimited buffer. `post` returns an object that gets the time of the record's arrival. */
function simulate({ bytesPerMs, roundTripMs }) {
  const [posted, arrivals, receipts] = [new Map(), [], []];
  let [now, busyUntil, total, nextReceipt] = [0, 0, 0, 0];
  function send(record) {
    busyUntil = Math.max(busyUntil, now) + record.length / bytesPerMs;
    arrivals.push(Object.assign(posted.get(record), { arrivedAt: busyUntil + roundTripMs / 2 }));
    if ((total += record.length) < nextReceipt) return;
    nextReceipt = total + RECEIPT;
    receipts.push({ at: busyUntil + roundTripMs, total });
  }
  const outbox = new Outbox(send, () => now);
  const buffer = new ArrayBuffer(CHUNK);
  function post(lane, length) {
    const record = new Uint8Array(buffer, 0, length);
    const entry = { lane, postedAt: now, number: posted.size, arrivedAt: Infinity };
    posted.set(record, entry);
    outbox.post(lane, record);
    return entry;
  }
  function run(ms) {
    const end = now + ms;
    while (receipts[0]?.at <= end) {
      now = receipts[0].at;
      outbox.acknowledge(receipts.shift().total);
    }
    now = end;
  }
  post(new Lane(), 9);
  const download = (lane, chunks, length = CHUNK) => Array.from({ length: chunks }, () => post(lane, length)).at(-1);
  return { post, run, download, arrivals };
}

for (const length of [CHUNK, 2_000]) {
  test(`at 1 Mbit/s, a short record arrives within 1.5 s among 60 downloads in records of ${length} bytes`, () => {
    for (const roundTripMs of [1, 50, 300]) {
      const { post, run, download } = simulate({ bytesPerMs: 125, roundTripMs });
      for (let count = 0; count < 60; count++) download(new Lane(), Math.ceil(100_000 / length), length);
      const [lane, edits] = [new Lane(), []];
      for (let count = 0; count < 100; count++) {
        edits.push(post(lane, 60));
        run(410);
      }
      run(60_000);
      const longest = Math.max(...edits.map(({ postedAt, arrivedAt }) => arrivedAt - postedAt));
      assert.ok(longest < 1_500, `${longest} ms with a round trip of ${roundTripMs}`);
    }
  });
}

test("the window grows to fill a fast link with a long round trip", () => {
  for (const roundTripMs of [20, 600]) {
    const { run, download } = simulate({ bytesPerMs: 12_500, roundTripMs });
    const last = download(new Lane(), 3_000);
    run(1e6);
    assert.ok(last.arrivedAt < (3_000 * CHUNK) / 12_500 + 15 * roundTripMs, `${last.arrivedAt} ms`);
  }
});

test("short records that fill the link do not starve a download", () => {
  const { run, download } = simulate({ bytesPerMs: 125, roundTripMs: 50 });
  const flood = download(new Lane(), 30_000, 100);
  const last = download(new Lane(), 10);
  run(1e6);
  assert.ok(last.arrivedAt < flood.arrivedAt / 3);
});

test("every record arrives once, in the order of its lane", () => {
  for (let seed = 1; seed <= 50; seed++) {
    let state = seed;
    const below = (count) =>
      Math.floor(((state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32) * count);
    const { post, run, arrivals } = simulate({ bytesPerMs: 1 + below(2_000), roundTripMs: below(500) });
    const lanes = Array.from({ length: 1 + below(8) }, () => new Lane());
    const posted = Array.from({ length: 300 }, () => {
      run([0, 0, below(50), below(5_000)][below(4)]);
      return post(lanes[below(lanes.length)], 1 + below([100, CHUNK][below(2)]));
    });
    run(1e9);
    for (const lane of lanes) {
      const numbers = (entries) => entries.filter((entry) => entry.lane === lane).map(({ number }) => number);
      assert.deepEqual([numbers(arrivals), lane.bytes], [numbers(posted), 0], `seed ${seed}`);
    }
  }
});
