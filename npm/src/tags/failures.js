// The errors of single requests, and which of them another attempt cannot avoid.

import { TagError } from "./error.js";
import { decode } from "./json.js";

/** The node has done nothing, and another may do better. */
const REFUSALS = ["unavailable", "not_ready", "read_only", "busy", "behind", "cut_off"];
/** With these errors of Node, the request has not left this machine. */
const UNREACHED = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT)$/;
const UNTRUSTED = /CERT|UNABLE_TO_VERIFY/;
/** Below 500, only these statuses invite a client to try again. */
const PASSING_STATUSES = [408, 429];

/** @type {WeakSet<TagError>} The errors that last until someone changes an address, a proxy or a certificate. */
const lasting = new WeakSet();

/** @type {(error: TagError) => boolean} */
export const isRefusal = ({ code }) => REFUSALS.includes(code);

/**
 * Returns the body of a node's successful answer, and throws a `TagError` for any other.
 * @param {Response} response
 * @returns {Promise<any>}
 */
export async function answerOf(response) {
  const text = await response.text();
  let answer;
  try {
    answer = decode(text);
  } catch {
    throw foreignAnswer(response.status);
  }
  if (response.ok && answer instanceof Object) return answer;
  // A gateway can have a `code` of its own, which says nothing about the outcome of a write.
  if (typeof answer?.code !== "string" || !/^[a-z_]+$/.test(answer.code)) throw foreignAnswer(response.status);
  throw Object.assign(new TagError(answer.code, answer.message), { token: answer.token });
}

/**
 * The same for a stream of events.
 * @param {Response} response
 * @returns {Promise<ReadableStream<any>>}
 */
export async function eventsOf(response) {
  if (!response.ok) await answerOf(response);
  // A proxy's sign-in page would look like a stream that has ended.
  if (!response.body || response.headers?.get("content-type")?.includes("html")) throw foreignAnswer(response.status);
  return response.body;
}

/**
 * Converts whatever a request has thrown.
 * @param {unknown} error
 * @returns {TagError}
 */
export function failureOf(error) {
  if (error instanceof TagError) return error;
  const { message, cause } = /** @type {Error & { cause?: { code?: string } }} */ (error ?? {});
  const isUntrusted = UNTRUSTED.test(cause?.code ?? "");
  const code = isUntrusted || UNREACHED.test(cause?.code ?? "") ? "unavailable" : "unknown_outcome";
  const failure = new TagError(code, `the node did not answer (${cause?.code ?? message})`, { cause: error });
  if (isUntrusted) lasting.add(failure);
  return failure;
}

/** @type {(failures: Map<string, TagError>) => string} One line for each address. */
export const listOf = (failures) => [...failures].map(([url, error]) => `\n  ${url}: ${error.message}`).join("");

/** Ends a feed that a wrong setting keeps from every node. It would otherwise try again for good, without a word. */
export class LastingFailures {
  /** @type {Map<string, TagError>} */
  #failures = new Map();
  #since = Infinity;
  #addresses;
  #limitMs;

  /**
   * @param {string[]} urls
   * @param {number} limitMs
   */
  constructor(urls, limitMs) {
    this.#addresses = new Set(urls).size;
    this.#limitMs = limitMs;
  }

  /**
   * Notes how a request has ended. Throws if all have had a lasting error for the whole limit, on every address.
   * @param {string} url
   * @param {TagError} [error]
   */
  note(url, error) {
    if (!error || !lasting.has(error)) {
      this.#failures.clear();
      this.#since = Infinity;
      return;
    }
    this.#failures.set(url, error);
    this.#since = Math.min(this.#since, performance.now());
    if (this.#failures.size === this.#addresses && performance.now() - this.#since >= this.#limitMs) {
      throw new TagError(
        "unavailable",
        `no address has served the feed for ${this.#limitMs} ms:${listOf(this.#failures)}`,
      );
    }
  }
}

/** @type {(status: number) => TagError} */
function foreignAnswer(status) {
  const isLasting = status < 500 && !PASSING_STATUSES.includes(status);
  // A proxy that blames the request has not passed it on.
  const code = isLasting && status >= 400 ? "unavailable" : "unknown_outcome";
  const error = new TagError(code, `the answer has the status ${status}, and is not a tag server's; check the proxy`);
  if (isLasting) lasting.add(error);
  return error;
}
