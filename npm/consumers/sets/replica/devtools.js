// Tabs in Chromium that can freeze. A tab under Playwright always counts as visible, so this speaks the DevTools
// protocol itself.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { origin } from "./server.js";

const FLAGS = ["--headless", "--no-sandbox", "--remote-debugging-pipe", "--disable-background-networking"];

const directory = await mkdtemp(join(tmpdir(), "quorate-"));
const stdio = ["ignore", "ignore", "ignore", "pipe", "pipe"];
const browser = spawn(process.env.CHROME, [...FLAGS, `--user-data-dir=${directory}`, "about:blank"], { stdio });
after(async () => {
  await Promise.all([once(browser, "exit"), void send("Browser.close").catch(() => {})]);
  await rm(directory, { recursive: true, force: true, maxRetries: 5 });
});

/** The commands in flight by their ID, and the awaited events by their session and name. */
const waiting = new Map();
let [lastId, rest] = [0, ""];
browser.stdio[4].setEncoding("utf8").on("data", (text) => {
  const messages = (rest + text).split("\0");
  rest = messages.pop();
  for (const { id, sessionId, method, result, error } of messages.map((message) => JSON.parse(message))) {
    const waiter = waiting.get(id ?? `${sessionId} ${method}`);
    if (error) waiter?.reject(new Error(error.message));
    else waiter?.resolve(result);
  }
});

function expect(key) {
  return waiting.set(key, Promise.withResolvers()).get(key).promise;
}

function send(method, params, sessionId) {
  browser.stdio[3].write(`${JSON.stringify({ id: ++lastId, method, params, sessionId })}\0`);
  return expect(lastId);
}

class Tab {
  #target;
  #session;

  constructor(target, session) {
    this.#target = target;
    this.#session = session;
  }

  /** Runs a function in the tab, and resolves with its result. */
  async evaluate(work, argument) {
    const options = { expression: `(${work})(${JSON.stringify(argument)})`, awaitPromise: true, returnByValue: true };
    const { result, exceptionDetails } = await send("Runtime.evaluate", options, this.#session);
    if (exceptionDetails) throw new Error(exceptionDetails.exception?.description ?? exceptionDetails.text);
    return result.value;
  }

  /** Sets the state "frozen" or "active" of the Page Lifecycle API. */
  become(state) {
    return send("Page.setWebLifecycleState", { state }, this.#session);
  }

  /**
   * Runs `work` until it calls `halt`, where a breakpoint makes the tab stop without any event.
   * Resolves with a function that lets it continue, and resolves with the result of `work`.
   */
  async haltIn(work) {
    await send("Debugger.enable", {}, this.#session);
    const { result: halt } = await send("Runtime.evaluate", { expression: "halt = () => {}" }, this.#session);
    await send("Debugger.setBreakpointOnFunctionCall", { objectId: halt.objectId }, this.#session);
    const [paused, result] = [expect(`${this.#session} Debugger.paused`), this.evaluate(work)];
    await paused;
    return () => send("Debugger.disable", {}, this.#session).then(() => result);
  }

  close() {
    return send("Target.closeTarget", { targetId: this.#target });
  }
}

/** Like `profile` in `browser.js`. A tab runs the package in the directory `release`, if you pass one. */
export async function profile(t) {
  const { browserContextId } = await send("Target.createBrowserContext");
  t.after(() => send("Target.disposeBrowserContext", { browserContextId }));
  return async (release = "") => {
    const { targetId } = await send("Target.createTarget", { url: `${origin}/#${release}`, browserContextId });
    const { sessionId } = await send("Target.attachToTarget", { targetId, flatten: true });
    const tab = new Tab(targetId, sessionId);
    // A call fails if the page replaces the blank one meanwhile.
    const isLoaded = () => tab.evaluate(() => "opened" in globalThis).catch(() => false);
    while (!(await isLoaded())) await sleep(20, undefined, { signal: t.signal });
    await tab.evaluate(() => globalThis.opened);
    return tab;
  };
}
