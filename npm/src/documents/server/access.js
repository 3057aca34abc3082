// Who may read or write a document, and for how long.

import { createHash, timingSafeEqual } from "node:crypto";

import { withinDeadline } from "./deadline.js";

/** @typedef {"none" | "read" | "write"} Access */

/**
 * @typedef {object} Grant
 * @property {Access} access
 * @property {string} [user] Identifies the client in logs, in `server.clients` and for `server.disconnect`.
 * @property {number | Date} [expiresAt] In milliseconds since 1970. The client is asked for a new token in time.
 */

/**
 * @typedef {object} AccessRequest
 * @property {string} token
 * @property {string} name The document.
 * @property {import("node:http").IncomingHttpHeaders} headers Those of the WebSocket handshake.
 */

/** @typedef {(request: AccessRequest) => Access | Grant | Promise<Access | Grant>} Authorize */
/** @typedef {{ access: Access, user?: string, expiresAt: number }} CheckedGrant */

/**
 * Selects the clients that match every field.
 *
 * @typedef {object} Selector
 * @property {string} [user]
 * @property {string} [name] The document.
 * @property {string} [id] One connection, from `server.clients`.
 */

export const SHORTEST_TOKEN = 16;

/**
 * Combines the options into one function that rejects unless it has a valid answer.
 *
 * @param {{ authorize?: Authorize, token?: string | ((token: string, name: string) => unknown) }} options
 * @returns {(request: AccessRequest) => Promise<CheckedGrant>}
 */
export function authorizerOf({ authorize, token: secret = "" }) {
  if (authorize) return async (request) => checkGrant(await withinDeadline(authorize(request)));
  const isAllowed = typeof secret === "function" ? secret : comparerOf(secret);
  return async ({ token, name }) => {
    const answer = await isAllowed(token, name);
    // "none", "read" and `{ valid: false }` are truthy too.
    if (answer && answer !== true) throw new TypeError("`token` must return true or false. For anything else, use `authorize`");
    return checkGrant(answer ? "write" : "none");
  };
}

/**
 * Compares tokens in a time that reveals nothing about the secret.
 *
 * @param {string} secret
 */
export function comparerOf(secret) {
  const digest = (/** @type {string} */ text) => createHash("sha256").update(text).digest();
  const expected = digest(secret);
  return (/** @type {string} */ token) => timingSafeEqual(digest(token), expected);
}

/**
 * @param {Selector} selector
 * @param {Selector} client
 */
export function selects(selector, client) {
  const fields = /** @type {const} */ (["user", "name", "id"]);
  return fields.every((field) => selector[field] === undefined || selector[field] === client[field]);
}

/**
 * @param {Access | Grant} answer
 * @returns {CheckedGrant}
 */
function checkGrant(answer) {
  const { access, user, expiresAt = Infinity } = answer && typeof answer === "object" ? answer : { access: answer };
  if (!["none", "read", "write"].includes(access)) {
    throw new TypeError('it must return "none", "read" or "write", or an object with one of them as `access`');
  }
  if (user !== undefined && typeof user !== "string") throw new TypeError("`user` must be a string");
  // A JWT counts in seconds, which as milliseconds would be a date in January 1970.
  if (Number.isNaN(Number(expiresAt)) || (Number(expiresAt) > 1e9 && Number(expiresAt) < 1e10)) {
    throw new TypeError("`expiresAt` must be a Date or a number of milliseconds since 1970");
  }
  return { access, user, expiresAt: Number(expiresAt) };
}
