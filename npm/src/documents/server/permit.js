// The access of one connection: the check of its token, its renewal, and its end.

import { createHash } from "node:crypto";

import { messageOf } from "../sync/failures.js";
import { CLOSE, REFUSED } from "../sync/wire.js";

/** @typedef {import("./access.js").CheckedGrant} CheckedGrant */

/**
 * @typedef {object} PermitHooks
 * @property {(token: string) => Promise<CheckedGrant>} authorize
 * @property {() => void} askForToken
 * @property {() => void} renewed
 * @property {(code: number, reason: string) => void} refuse
 * @property {(problem: string) => void} failed `authorize` has thrown.
 */

/** A new token is requested this long before the old one expires, or halfway there if that is later. */
const RENEW_MS = 30_000;
/** If it is not renewed, the request is repeated until only this much time is left. */
const LAST_REQUEST_MS = 200;
/** The limit of `setTimeout`. */
const LONGEST_WAIT_MS = 2 ** 31 - 1;

export class Permit {
  #hooks;
  #token = "";
  /** @type {CheckedGrant | undefined} */
  #grant;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #hasAsked = false;
  #isClosed = false;

  /** @param {PermitHooks} hooks */
  constructor(hooks) {
    this.#hooks = hooks;
  }

  /**
   * A digest of the user, or else of a token. It is the same in every process.
   *
   * @param {string} [token] The current one by default.
   */
  owner(token = this.#token) {
    const user = this.#grant?.user;
    return createHash("sha256")
      .update(user === undefined ? `token ${token}` : `user ${user}`)
      .digest();
  }

  /**
   * Checks the first token. Resolves with its grant, or refuses the client.
   *
   * @param {string} token
   */
  async open(token) {
    const grant = await this.#check(token);
    if (!grant) this.#hooks.refuse(CLOSE.serverError, "the server could not check the token; see the server's log");
    else if (grant.expiresAt <= Date.now()) this.#expire();
    else if (grant.access === "none") this.#hooks.refuse(REFUSED, "the token is wrong");
    else this.#accept(token, grant);
    return this.#grant;
  }

  /**
   * Checks a token that was asked for. If that fails, the current one stays valid until it expires.
   *
   * @param {string} token
   */
  async renew(token) {
    if (!this.#hasAsked) return;
    this.#hasAsked = false;
    const grant = await this.#check(token);
    if (!grant || !this.#isUnchanged(grant)) return;
    this.#accept(token, grant);
    this.#hooks.renewed();
  }

  /** Checks the current token again. */
  async review() {
    if (this.#grant) this.#isUnchanged(await this.#check(this.#token));
  }

  close() {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  /** @param {string} token */
  #check(token) {
    return this.#hooks.authorize(token).catch((error) => void this.#hooks.failed(messageOf(error)));
  }

  /**
   * A connection keeps its user and its access. If they change, the client reconnects and is judged again.
   *
   * @param {CheckedGrant | undefined} grant
   */
  #isUnchanged(grant) {
    const isUnchanged = grant?.access === this.#grant?.access && grant?.user === this.#grant?.user;
    if (!isUnchanged) this.#hooks.refuse(CLOSE.reconnect, "this client's access has to be checked again");
    return isUnchanged;
  }

  /**
   * @param {string} token
   * @param {CheckedGrant} grant
   */
  #accept(token, grant) {
    this.#token = token;
    this.#grant = grant;
    this.#watch(grant.expiresAt);
  }

  /** @param {number} expiresAt */
  #watch(expiresAt) {
    clearTimeout(this.#timer);
    const left = expiresAt - Date.now();
    if (this.#isClosed || left === Infinity) return;
    if (left <= 0) return this.#expire();
    const wait = left <= LAST_REQUEST_MS ? left : Math.max(left - RENEW_MS, left / 2);
    const ask = () => {
      this.#watch(expiresAt);
      this.#hasAsked = true;
      this.#hooks.askForToken();
    };
    this.#timer = setTimeout(ask, Math.min(wait, LONGEST_WAIT_MS));
  }

  #expire() {
    this.#hooks.refuse(CLOSE.tokenExpired, "the token has expired");
  }
}
