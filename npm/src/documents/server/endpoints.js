// The server's answers to plain HTTP requests.

import { setTimeout as sleep } from "node:timers/promises";

import { messageOf } from "../sync/failures.js";
import { pathOf } from "./names.js";

/** @typedef {import("node:http").ServerResponse} Response */

const HEALTH_MS = 2_000;
/** A check writes, and anyone can ask for one. They start at least this far apart. */
const CHECK_GAP_MS = 100;

export class Endpoints {
  #storage;
  #rooms;
  #metrics;
  #warn;
  /** Requests share the check in flight, so they cannot flood the storage. @type {Promise<boolean> | undefined} */
  #check;
  #lastStart = -Infinity;
  #wasHealthy = true;
  isClosing = false;

  /**
   * @param {import("./storage.js").Storage} storage
   * @param {{ failing: number }} rooms
   * @param {import("./metrics.js").Metrics | undefined} metrics
   * @param {(text: string) => void} warn
   */
  constructor(storage, rooms, metrics, warn) {
    this.#storage = storage;
    this.#rooms = rooms;
    this.#metrics = metrics;
    this.#warn = warn;
  }

  /**
   * @param {import("node:http").IncomingMessage} request
   * @param {Response} response
   * @returns {boolean} Whether the path is one of the endpoints.
   */
  handle(request, response) {
    const path = pathOf(request.url ?? "");
    if (path === "/healthz") {
      void this.#answerHealth(response);
    } else if (path === "/metrics" && this.#metrics) {
      this.#metrics.render().then(
        ({ type, text }) => answer(response, 200, text, type),
        () => answer(response, 500, "a metric could not be collected\n"),
      );
    } else {
      return false;
    }
    return true;
  }

  /** @param {Response} response */
  async #answerHealth(response) {
    if (this.isClosing) return answer(response, 503, "the server is shutting down\n");
    const timer = setTimeout(() => answer(response, 503, "the storage does not answer\n"), HEALTH_MS);
    // A full disk may still have room for the check's few bytes, so the writes of documents count too.
    if ((await (this.#check ??= this.#checkStorage())) && this.#rooms.failing === 0) answer(response, 200, "ok\n");
    else answer(response, 503, "the storage does not accept writes; see the server's log\n");
    clearTimeout(timer);
  }

  async #checkStorage() {
    await sleep(Math.max(0, this.#lastStart + CHECK_GAP_MS - performance.now()));
    if (this.isClosing) return false;
    this.#lastStart = performance.now();
    try {
      await this.#storage.check();
      this.#wasHealthy = true;
    } catch (error) {
      if (this.#wasHealthy && !this.isClosing) this.#warn(`the health check failed: ${messageOf(error)}`);
      this.#wasHealthy = false;
    }
    this.#check = undefined;
    return this.#wasHealthy;
  }
}

/** @param {Response} response */
export function requireUpgrade(response) {
  response.setHeader("upgrade", "websocket").setHeader("connection", "upgrade, close");
  answer(response, 426, "This is a Quorate document server. Connect with a WebSocket.\n");
}

/**
 * @param {Response} response
 * @param {number} status
 * @param {string} text
 */
function answer(response, status, text, type = "text/plain") {
  if (!response.headersSent)
    response.writeHead(status, { "content-type": type, "cache-control": "no-store" }).end(text);
}
