// Choosing a node for each request, and carrying the tokens of earlier answers to it.

import { TagError } from "./error.js";
import { LastingFailures, answerOf, eventsOf, failureOf, isRefusal, listOf } from "./failures.js";
import { encode } from "./json.js";
import { following, inTime } from "./signals.js";
import { Tokens } from "./tokens.js";

/** @import { CallOptions, ClientOptions, FeedPage, FeedQuery } from "./index.js" */

/** The time for an answer beyond the server's own limit, and the pause after all nodes have failed. */
const GRACE_MS = 1_000;
const PAUSE_MS = 200;
/** How long one node behind a load balancer may wait before it refuses a request. */
const BALANCED_WAIT_MS = 1_000;
/** The server sends a comment every five seconds. */
const SILENCE_MS = 15_000;
/** How long a node may hold a request for the next page. Proxies allow that by default. */
const POLL_SECONDS = 10;
/** The events that are read while the program is busy. The node resets a stream whose reader leaves them unread. */
const READ_AHEAD_BYTES = 64 << 20;
const DEFAULT_TIMEOUT_MS = 10_000;
/** How long a feed waits for a write that it has seen, before it starts again with a reset. */
const FEED_FORGET_READS_MS = 30_000;

export class Nodes {
  tokens = new Tokens();
  #current = 0;
  #urls;
  #options;

  /**
   * @param {string[]} urls
   * @param {ClientOptions} options
   */
  constructor(urls, options) {
    if (urls.length === 0 || !urls.every((url) => /^https?:\/\/./.test(url))) {
      throw new TagError("invalid", "pass the nodes' addresses, each starting with http:// or https://");
    }
    checkNames(options, ["accessToken", "timeoutMs", "copies", "contact", "repeatWrites", "forgetReadsMs", "fetch"]);
    this.#urls = urls.map((url) => url.replace(/\/+$/, ""));
    this.#options = options;
  }

  /**
   * @param {string} path
   * @param {unknown} body
   * @param {CallOptions} [options]
   * @returns {Promise<any>}
   */
  async post(path, body, options) {
    const start = performance.now();
    try {
      return await this.#postToAny(path, body, options);
    } catch (error) {
      if (error instanceof TagError && this.tokens.giveUpReads(error.code, start, this.#options.forgetReadsMs ?? 0)) {
        error.message += "\nThe client no longer waits for what it has read, so read that again.";
      }
      throw error;
    }
  }

  /**
   * Posts a body to one node after the other, until one gives a final answer or the time is up.
   * @param {string} path
   * @param {unknown} body
   * @param {CallOptions} [options]
   * @returns {Promise<any>}
   */
  async #postToAny(path, body, options) {
    checkNames(options, ["timeoutMs", "copies", "signal"]);
    const { timeoutMs = this.#timeoutMs, copies = this.#options.copies, signal } = options ?? {};
    const [text, isWrite, deadline] = [encode(body), path === "/batch", performance.now() + timeoutMs];
    /** @type {Map<string, TagError>} */
    const failures = new Map();
    for (let attempt = 1; ; attempt++) {
      signal?.throwIfAborted();
      const url = this.#url;
      // Each node gets a share of the time, so that a silent one does not use all of it.
      const waitMs = Math.ceil(Math.max(0, Math.min(timeoutMs / this.#urls.length, deadline - performance.now(), 3e5)));
      const seconds = Math.min(waitMs, this.#longestWaitMs(timeoutMs, isWrite ? copies : 1)) / 1_000;
      const query = `timeout=${seconds}${isWrite && copies !== undefined ? `&copies=${copies}` : ""}`;
      const address = `${url}${path}?${query}`;
      const outcome = await (isWrite || this.#urls.length > 1
        ? this.#attempt(address, text, waitMs + GRACE_MS, signal)
        : this.#attemptTwice(address, text, waitMs, signal));
      if (!(outcome instanceof TagError)) return outcome;
      signal?.throwIfAborted();
      const isUnknown = outcome.code === "unknown_outcome";
      const mayRepeat = isUnknown ? !isWrite || this.#options.repeatWrites : isRefusal(outcome);
      if (mayRepeat || isUnknown || outcome.code === "too_few_copies") this.#leave(url);
      if (!mayRepeat) throw outcome;
      if (!isWrite || failures.get(url)?.code !== "unknown_outcome") failures.set(url, outcome);
      if (performance.now() >= deadline) throw timedOut(failures, isWrite, timeoutMs);
      if (attempt % this.#urls.length === 0) await pause();
    }
  }

  /**
   * Yields the server-sent events of one node after the other, until the signal is aborted.
   * @param {string} path
   * @param {AbortSignal | undefined} signal
   * @returns {AsyncGenerator<{ type: string, keys: string[] }>}
   */
  async *follow(path, signal) {
    const failures = new LastingFailures(this.#urls, this.#timeoutMs);
    while (!signal?.aborted) {
      const [url, request] = [this.#url, following(signal)];
      const [start, losses] = [performance.now(), this.tokens.losses];
      let covered = this.tokens.all;
      try {
        const init = { signal: request.signal };
        const response = await inTime(request, SILENCE_MS, this.#fetch(`${url}${path}?timeout=2`, init));
        const body = await inTime(request, SILENCE_MS, eventsOf(response));
        failures.note(url);
        this.tokens.noteAnswer();
        const ahead = new TransformStream({}, new ByteLengthQueuingStrategy({ highWaterMark: READ_AHEAD_BYTES }));
        const reader = body.pipeThrough(ahead).pipeThrough(new TextDecoderStream()).getReader();
        // Start again with a reset if the client has given up the events' tokens, because a read may then lack a
        // reported change. Do the same if a request has left this node, which may be cut off and miss the writes.
        for (let rest = ""; url === this.#url && losses === this.tokens.losses; ) {
          const { value, done } = await inTime(request, SILENCE_MS, reader.read());
          if (done) break;
          const events = (rest + value).split("\n\n");
          rest = events.pop() ?? "";
          for (const { type, keys, tokens } of events.flatMap(parseEvent)) {
            this.tokens.addRead(tokens, covered);
            covered = tokens;
            yield { type, keys };
          }
        }
      } catch (error) {
        this.#throwIfFinal(failureOf(error), url, start, failures);
      } finally {
        request.abort();
      }
      if (signal?.aborted) return;
      this.#leave(url);
      await pause();
    }
  }

  /**
   * Yields the pages of `POST /changes` from any node, until the signal is aborted.
   * @param {FeedQuery} query
   * @param {{ signal?: AbortSignal }} options
   * @returns {AsyncGenerator<FeedPage>}
   */
  async *poll(query, options) {
    checkNames(query, ["where", "prefix", "cursor"]);
    checkNames(options, ["signal"]);
    // The first request does not wait, so that a program that resumes learns at once whether it is up to date.
    let page = await this.#nextPage(query, 0, options.signal);
    while (page) {
      const { cursor } = page;
      yield page;
      page = await this.#nextPage({ ...query, cursor }, POLL_SECONDS, options.signal);
    }
  }

  /**
   * Asks one node after the other, for as long as one may still answer.
   * @param {FeedQuery} query
   * @param {number} seconds How long a node may wait for a change.
   * @param {AbortSignal | undefined} signal
   * @returns {Promise<FeedPage | undefined>} `undefined` if the signal is aborted.
   */
  async #nextPage(query, seconds, signal) {
    let [body, behindSince] = [encode(query), Infinity];
    const failures = new LastingFailures(this.#urls, this.#timeoutMs);
    for (let attempt = 1; !signal?.aborted; attempt++) {
      const [url, start] = [this.#url, performance.now()];
      const outcome = await this.#attempt(`${url}/changes?timeout=${seconds}`, body, SILENCE_MS, signal);
      if (signal?.aborted) break;
      if (!(outcome instanceof TagError)) return /** @type {FeedPage} */ (outcome);
      this.#throwIfFinal(outcome, url, start, failures);
      if (outcome.code === "behind") {
        behindSince = Math.min(behindSince, start);
        // The cursor may have seen a write whose only node is lost. Without a cursor, the next page has `reset`.
        if (performance.now() - behindSince >= this.#feedForgetMs) body = encode({ ...query, cursor: null });
      }
      this.#leave(url);
      if (attempt % this.#urls.length === 0) await pause();
    }
    return undefined;
  }

  /**
   * Throws unless a feed can get past an error by asking again.
   * @param {TagError} error
   * @param {string} url
   * @param {number} start When the request began.
   * @param {LastingFailures} failures
   */
  #throwIfFinal(error, url, start, failures) {
    const mayPass = this.tokens.giveUpReads(error.code, start, this.#feedForgetMs) || error.code === "unknown_outcome";
    if (!mayPass && !isRefusal(error)) throw error;
    failures.note(url, error);
  }

  /**
   * A single address may be a load balancer's, which gives the next attempt to another node.
   * @param {number} timeoutMs
   * @param {number | undefined} copies Unless it is 1, the same limit applies to them, and missing them is final.
   */
  #longestWaitMs(timeoutMs, copies) {
    if (this.#urls.length > 1 || ((copies ?? 1) > 1 && !this.#options.contact)) return Infinity;
    return Math.min(Math.ceil(timeoutMs / 3), copies === 1 ? BALANCED_WAIT_MS : Infinity);
  }

  get #feedForgetMs() {
    return this.#options.forgetReadsMs ?? FEED_FORGET_READS_MS;
  }

  get #timeoutMs() {
    return this.#options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
  }

  get #url() {
    return /** @type {string} */ (this.#urls[this.#current % this.#urls.length]);
  }

  /** @param {string} url Several requests can fail on it at once. */
  #leave(url) {
    if (url === this.#url) this.#current++;
  }

  /**
   * @param {string} url
   * @param {RequestInit} init
   */
  #fetch(url, init) {
    const { accessToken, contact, fetch = globalThis.fetch } = this.#options;
    const headers = new Headers({ "content-type": "application/json" });
    if (accessToken) headers.set("authorization", `Bearer ${accessToken}`);
    const tokens = this.tokens.all;
    const after = tokens.length > 0 ? `&after=${encodeURIComponent(tokens.join())}` : "";
    return fetch(url + after + (contact || contact === 0 ? `&contact=${contact}` : ""), { ...init, headers });
  }

  /**
   * @param {string} url
   * @param {string} body
   * @param {number} limitMs
   * @param {AbortSignal | undefined} signal
   * @returns {Promise<object | TagError>}
   */
  async #attempt(url, body, limitMs, signal) {
    const request = following(signal);
    try {
      return await inTime(request, limitMs, this.#exchange(url, { method: "POST", body, signal: request.signal }));
    } catch (error) {
      const failure = failureOf(error);
      if (failure.code === "unknown_outcome" && url.includes("/batch?")) failure.message += "; the write may have happened";
      return failure;
    } finally {
      request.abort();
    }
  }

  /**
   * Sends a read again after half of its time, because a load balancer may have passed it to a node that is frozen. The
   * first request goes on, because it may only be a large query.
   * @param {string} url
   * @param {string} body
   * @param {number} waitMs
   * @param {AbortSignal | undefined} signal
   * @returns {Promise<object | TagError>} The outcome of the request that ends first.
   */
  async #attemptTwice(url, body, waitMs, signal) {
    const both = following(signal);
    const send = () => this.#attempt(url, body, waitMs + GRACE_MS, both.signal);
    let timer;
    try {
      return await new Promise((resolve) => {
        timer = setTimeout(() => send().then(resolve), waitMs / 2);
        send().then(resolve);
      });
    } finally {
      clearTimeout(timer);
      both.abort();
    }
  }

  /**
   * @param {string} url
   * @param {RequestInit} init
   * @returns {Promise<object>}
   */
  async #exchange(url, init) {
    const awaited = this.tokens.all;
    const response = await this.#fetch(url, init);
    // The token of an error is not kept. Waiting for a write with too few copies would tie the client to one node.
    const answer = await answerOf(response);
    this.tokens.noteAnswer();
    const shown = response.headers?.get("quorate-token");
    if (answer.token) this.tokens.addWrite(answer.token, awaited);
    else if (shown) this.tokens.addRead(shown.split(","), awaited);
    return answer;
  }
}

/** @type {(text: string) => { type: string, keys: string[], tokens: string[] }[]} A comment gives no event. */
function parseEvent(text) {
  const [, type, data] = text.match(/^event: (\w+)\ndata: (.*)/s) ?? [];
  if (!type || !data) return [];
  const { keys = [], token } = JSON.parse(data);
  return [{ type, keys, tokens: token.split(",") }];
}

/** @type {() => Promise<void>} */
const pause = () => new Promise((resolve) => setTimeout(resolve, PAUSE_MS));

/** @type {(failures: Map<string, TagError>, isWrite: boolean, timeoutMs: number) => TagError} */
function timedOut(failures, isWrite, timeoutMs) {
  const codes = [...failures.values()].map((error) => error.code);
  const code = [...(isWrite ? ["unknown_outcome"] : []), "behind"].find((it) => codes.includes(it)) ?? "unavailable";
  return new TagError(code, `the request timed out after ${timeoutMs} ms:${listOf(failures)}`);
}

/**
 * A misspelled `copies` would silently leave writes on fewer disks.
 * @param {object | undefined} options
 * @param {string[]} names
 */
function checkNames(options, names) {
  const unknown = Object.keys(options ?? {}).find((name) => !names.includes(name));
  if (unknown) throw new TagError("invalid", `unknown option "${unknown}"; the options are ${names.join(", ")}`);
}
