// The client against addresses that never answer, or at which something else than a node does.

import assert from "node:assert/strict";
import { getEventListeners, once } from "node:events";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

import { TagClient } from "quorate/tags";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");

const URLS = ["http://127.0.0.1:1", "http://127.0.0.1:2"];
const PAGE = { reset: true, objects: [], removed: [], more: false, cursor: "AA" };
const isFirst = (url) => url.startsWith(URLS[0]);
const html = (status) => new Response("<h1>Sign in</h1>", { status, headers: { "content-type": "text/html" } });

async function freeze(_, { signal }) {
  await once(signal, "abort");
  throw signal.reason;
}

test("with a signal, a call and a feed leave a frozen node, also after a garbage collection", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const { signal } = new AbortController();
  const fetch = async (url, init) => (isFirst(url) ? freeze(url, init) : Response.json(PAGE));
  const create = () => new TagClient(URLS, { fetch });
  const answers = [];
  for (const call of [create().query({}, { signal }), create().follow({}, { signal }).next()]) {
    call.then((answer) => answers.push(answer.value ?? answer));
  }
  await nextTurn();
  collectGarbage();
  t.mock.timers.tick(15_000);
  for (let turn = 0; turn < 20; turn++) await nextTurn();
  assert.deepEqual(answers, [PAGE, PAGE]);
});

test("behind one address, a read gets past a frozen node, a slow one goes on, and a write is sent once", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const answerAfter = (delayMs) => () => new Promise((resolve) => setTimeout(resolve, delayMs, Response.json(PAGE)));
  const outcomeOf = async (call, ...nodes) => {
    const fetch = t.mock.fn((url, init) => nodes.shift()(url, init));
    const outcome = call(new TagClient(URLS[0], { fetch })).catch((error) => error.code);
    for (let second = 0; second < 12; second++) {
      await nextTurn();
      t.mock.timers.tick(1_000);
    }
    return [await outcome, fetch.mock.callCount()];
  };
  const read = (client) => client.query({});
  assert.deepEqual(await outcomeOf(read, answerAfter(1_000)), [PAGE, 1]);
  assert.deepEqual(await outcomeOf(read, freeze, answerAfter(1_000)), [PAGE, 2]);
  assert.deepEqual(await outcomeOf(read, answerAfter(8_000), answerAfter(8_000)), [PAGE, 2]);
  assert.deepEqual(await outcomeOf((client) => client.delete("a"), freeze), ["unknown_outcome", 1]);
});

test("the error of a frozen node says that it timed out, with and without a signal", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  for (const options of [{}, { signal: new AbortController().signal }]) {
    const outcome = new TagClient(URLS[0], { fetch: freeze }).delete("a", options).catch((error) => error);
    for (let second = 0; second < 12; second++) {
      await nextTurn();
      t.mock.timers.tick(1_000);
    }
    assert.match((await outcome).message, /did not answer \(it timed out\)/);
  }
});

test("a signal ends all of its calls without a listener, and keeps nothing of a finished one", async () => {
  const stop = new AbortController();
  let request;
  const fetch = async (url, init) => {
    request ??= new WeakRef(init.signal);
    return url.includes("/names") ? Response.json({}) : freeze(url, init);
  };
  const client = new TagClient(URLS, { fetch });
  await client.names({}, { signal: stop.signal });
  await nextTurn();
  collectGarbage();
  assert.equal(request.deref(), undefined);

  const calls = Array.from({ length: 20 }, () => client.get("a", { signal: stop.signal }).catch((error) => error));
  assert.equal(getEventListeners(stop.signal, "abort").length, 0);
  stop.abort("enough");
  assert.deepEqual(await Promise.all(calls), Array(20).fill("enough"));
});

test("a feed reports what keeps it from every node, unless that can pass by itself", async () => {
  const untrusted = () => Promise.reject(new TypeError("fetch failed", { cause: { code: "CERT_HAS_EXPIRED" } }));
  for (const [fetch, message] of [
    [async () => html(401), /:1: .*status 401.*:2: .*status 401/s],
    [async () => html(200), /status 200/],
    [async () => Response.json({ code: 403, message: "Forbidden" }, { status: 403 }), /status 403/],
    [untrusted, /CERT_HAS_EXPIRED/],
  ]) {
    const client = new TagClient(URLS, { fetch, timeoutMs: 0 });
    await assert.rejects(client.follow().next(), { code: "unavailable", message });
    await assert.rejects(client.changes().next(), { code: "unavailable" });
  }
  // In the last row, the refusals are shorter than the time limit.
  for (const [statuses, timeoutMs] of [
    [[403, 408, 403], 0],
    [[429, 429], 0],
    [[502, 502], 0],
    [[403, 403, 403], 1e9],
  ]) {
    const fetch = async () => (statuses.length > 0 ? html(statuses.shift()) : Response.json(PAGE));
    assert.deepEqual((await new TagClient(URLS, { fetch, timeoutMs }).follow().next()).value, PAGE);
  }
});

test("a write goes to the next node if a proxy has refused it, and not if the proxy has failed", async () => {
  const write = (answer) => {
    const fetch = async (url) => (isFirst(url) ? answer : Response.json({ changed: 1, token: "c-1-a-1-0" }));
    return new TagClient(URLS, { fetch }).delete("a");
  };
  assert.equal((await write(html(403))).changed, 1);
  for (const answer of [html(502), html(200), Response.json({ code: "GatewayError" }, { status: 502 })]) {
    await assert.rejects(write(answer), { code: "unknown_outcome", message: /status \d+.*may have happened/ });
  }
});
