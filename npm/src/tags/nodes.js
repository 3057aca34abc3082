// Choosing a node for each request, and carrying the tokens of earlier answers to it.

import { TagError } from "./error.js";
import { decode, encode } from "./json.js";
import { Tokens } from "./tokens.js";

/** @import { CallOptions, ClientOptions, FeedPage, FeedQuery } from "./index.js" */

/** The node has done nothing, and another may do better. */
const REFUSALS = ["not_ready", "read_only", "busy", "behind", "cut_off"];
/** With these errors of Node, the request has not left this machine. */
const UNSENT = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT)$|CERT|UNABLE_TO_VERIFY/;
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
const DEFAULT_FORGET_READS_MS = 30_000;

export class Nodes {
  tokens;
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
    this.tokens = new Tokens(options.forgetReadsMs ?? DEFAULT_FORGET_READS_MS);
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
      if (error instanceof TagError && this.tokens.giveUpReads(error.code, start)) {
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
      const limit = AbortSignal.timeout(waitMs + GRACE_MS);
      const seconds = Math.min(waitMs, this.#longestWaitMs(timeoutMs, isWrite && (copies ?? 1) > 1)) / 1_000;
      const query = `timeout=${seconds}${isWrite && copies !== undefined ? `&copies=${copies}` : ""}`;
      const outcome = await this.#attempt(`${url}${path}?${query}`, text, either(limit, signal));
      if (!(outcome instanceof TagError)) return outcome;
      signal?.throwIfAborted();
      // A read can have shown a write that only a lost node has. Unless the program has chosen to wait for that, it
      // must not fail a call that another node could answer. A third of the time lets a healthy node catch up first.
      const hasWaited = deadline - performance.now() <= (timeoutMs * 2) / 3;
      if (outcome.code === "behind" && hasWaited && this.#options.forgetReadsMs === undefined) this.tokens.dropReads();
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
    while (!signal?.aborted) {
      const [url, silence] = [this.#url, new AbortController()];
      const [start, losses] = [performance.now(), this.tokens.losses];
      let covered = this.tokens.all;
      /** @type {<T>(promise: Promise<T>) => Promise<T>} */
      const inTime = (promise) => {
        const timer = setTimeout(() => silence.abort(), SILENCE_MS);
        return promise.finally(() => clearTimeout(timer));
      };
      try {
        const init = { signal: either(silence.signal, signal) };
        const response = await inTime(this.#fetch(`${url}${path}?timeout=2`, init));
        if (!response.ok || !response.body) throw errorOf(await inTime(response.json()));
        this.tokens.noteAnswer();
        const ahead = new TransformStream({}, new ByteLengthQueuingStrategy({ highWaterMark: READ_AHEAD_BYTES }));
        const reader = response.body.pipeThrough(ahead).pipeThrough(new TextDecoderStream()).getReader();
        // Start again with a reset if the client has given up the events' tokens, because a read may then lack a
        // reported change. Do the same if a request has left this node, which may be cut off and miss the writes.
        for (let rest = ""; url === this.#url && losses === this.tokens.losses; ) {
          const { value, done } = await inTime(reader.read());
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
        const persists = error instanceof TagError && !this.tokens.giveUpReads(error.code, start);
        if (persists && !isRefusal(error) && error.code !== "unknown_outcome") throw error;
      } finally {
        silence.abort();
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
   * Asks one node after the other, without a time limit.
   * @param {FeedQuery} query
   * @param {number} seconds How long a node may wait for a change.
   * @param {AbortSignal | undefined} signal
   * @returns {Promise<FeedPage | undefined>} `undefined` if the signal is aborted.
   */
  async #nextPage(query, seconds, signal) {
    const forgetMs = this.#options.forgetReadsMs ?? DEFAULT_FORGET_READS_MS;
    let [body, behindSince] = [encode(query), Infinity];
    for (let attempt = 1; !signal?.aborted; attempt++) {
      const [url, start] = [this.#url, performance.now()];
      const limit = either(AbortSignal.timeout(SILENCE_MS), signal);
      const outcome = await this.#attempt(`${url}/changes?timeout=${seconds}`, body, limit);
      if (signal?.aborted) break;
      if (!(outcome instanceof TagError)) return /** @type {FeedPage} */ (outcome);
      const mayPass = this.tokens.giveUpReads(outcome.code, start) || outcome.code === "unknown_outcome";
      if (!mayPass && !isRefusal(outcome)) throw outcome;
      if (outcome.code === "behind") {
        behindSince = Math.min(behindSince, start);
        // The cursor may have seen a write whose only node is lost. Without a cursor, the next page has `reset`.
        if (performance.now() - behindSince >= forgetMs) body = encode({ ...query, cursor: null });
      }
      this.#leave(url);
      if (attempt % this.#urls.length === 0) await pause();
    }
    return undefined;
  }

  /**
   * A single address may be a load balancer's, which gives the next attempt to another node.
   * @param {number} timeoutMs
   * @param {boolean} awaitsCopies The same limit then applies to the copies, and missing those is final.
   */
  #longestWaitMs(timeoutMs, awaitsCopies) {
    if (this.#urls.length > 1 || (awaitsCopies && !this.#options.contact)) return Infinity;
    return Math.min(Math.ceil(timeoutMs / 3), awaitsCopies ? Infinity : BALANCED_WAIT_MS);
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
    return fetch(url + after + (contact ? `&contact=${contact}` : ""), { ...init, headers });
  }

  /**
   * @param {string} url
   * @param {string} body
   * @param {AbortSignal} signal
   * @returns {Promise<object | TagError>}
   */
  async #attempt(url, body, signal) {
    const awaited = this.tokens.all;
    try {
      const response = await this.#fetch(url, { method: "POST", body, signal });
      const answer = decode(await response.text());
      // Waiting for a write with too few copies would tie the client to the one node that has it.
      if (!response.ok) return errorOf(answer);
      this.tokens.noteAnswer();
      const shown = response.headers?.get("quorate-token");
      if (answer.token) this.tokens.addWrite(answer.token, awaited);
      else if (shown) this.tokens.addRead(shown.split(","), awaited);
      return answer;
    } catch (error) {
      const { message, cause } = /** @type {Error & { cause?: { code?: string } }} */ (error);
      const code = UNSENT.test(cause?.code ?? "") ? "unavailable" : "unknown_outcome";
      const advice = code === "unknown_outcome" && url.includes("/batch?") ? "; the write may have happened" : "";
      return new TagError(code, `the node did not answer (${cause?.code ?? message})${advice}`, { cause: error });
    }
  }
}

/** @type {(text: string) => { type: string, keys: string[], tokens: string[] }[]} A comment gives no event. */
function parseEvent(text) {
  const [, type, data] = text.match(/^event: (\w+)\ndata: (.*)/s) ?? [];
  if (!type || !data) return [];
  const { keys = [], token } = JSON.parse(data);
  return [{ type, keys, tokens: token.split(",") }];
}

/** @type {(error: TagError) => boolean} */
const isRefusal = ({ code }) => code === "unavailable" || REFUSALS.includes(code);

/** @type {(answer: { code?: string, message?: string, token?: string }) => TagError} A proxy's answer has no code. */
const errorOf = ({ code = "unknown_outcome", message = "the answer is not a tag server's", token }) =>
  Object.assign(new TagError(code, message), { token });

/** @type {(own: AbortSignal, users?: AbortSignal) => AbortSignal} */
const either = (own, users) => (users ? AbortSignal.any([own, users]) : own);

/** @type {() => Promise<void>} */
const pause = () => new Promise((resolve) => setTimeout(resolve, PAUSE_MS));

/** @type {(failures: Map<string, TagError>, isWrite: boolean, timeoutMs: number) => TagError} */
function timedOut(failures, isWrite, timeoutMs) {
  const codes = [...failures.values()].map((error) => error.code);
  const code = [...(isWrite ? ["unknown_outcome"] : []), "behind"].find((it) => codes.includes(it)) ?? "unavailable";
  const reasons = [...failures].map(([url, error]) => `\n  ${url}: ${error.message}`);
  return new TagError(code, `the request timed out after ${timeoutMs} ms:${reasons.join("")}`);
}

/**
 * A misspelled `copies` would silently leave writes on a single disk.
 * @param {object | undefined} options
 * @param {string[]} names
 */
function checkNames(options, names) {
  const unknown = Object.keys(options ?? {}).find((name) => !names.includes(name));
  if (unknown) throw new TagError("invalid", `unknown option "${unknown}"; the options are ${names.join(", ")}`);
}
