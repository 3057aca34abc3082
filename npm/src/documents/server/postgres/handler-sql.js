// Lends a transaction to one call of a follower's handler.

import { QuorateError } from "../../../shared/error.js";
import { handled } from "../../sync/failures.js";

/** Catches the habit of wrapping statements in a transaction, which would record the change as handled too early. */
const TRANSACTION_CONTROL = /^\s*(begin|start|commit|end|abort|rollback(?!(\s+\w+)?\s+to\b))\b/i;
const IN_FAILED_TRANSACTION = "25P02";

export class HandlerSql {
  #client;
  /** The error that made the transaction fail. @type {unknown} */
  #failure;
  /** Whether a statement is in flight. */
  isBusy = false;
  /** Resolves when the statements so far have ended. @type {Promise<unknown>} */
  settled = Promise.resolve();

  /** @param {import("pg").PoolClient} client */
  constructor(client) {
    this.#client = client;
  }

  /** @type {import("../follow/queue.js").Job["run"]} */
  async run(call, signal) {
    let hasReturned = false;
    let hasThrown = false;
    /** @type {import("../follow/queue.js").Sql["query"]} */
    const query = (text, values) => {
      // By now, the connection may belong to another document.
      if (hasReturned || signal.aborted) return handled(rejectAsClosed());
      // Statements wait here, because those in the queue of `pg` could not be withdrawn.
      const result = this.settled.then(() =>
        hasThrown || signal.aborted ? rejectAsClosed() : this.#send(text, values),
      );
      this.settled = result.catch(() => {});
      return result;
    };
    try {
      await call({ query });
    } catch (error) {
      hasThrown = true;
      this.explain(error);
    } finally {
      hasReturned = true;
    }
    await this.settled;
  }

  /**
   * Throws an error, or its cause if it only says that the transaction has failed.
   *
   * @param {any} error
   */
  explain(error) {
    throw error?.code === IN_FAILED_TRANSACTION ? (this.#failure ?? error) : error;
  }

  /**
   * @param {string} text
   * @param {unknown[]} [values]
   */
  async #send(text, values) {
    if (TRANSACTION_CONTROL.test(text)) {
      throw new QuorateError("bad-argument", "a handler already runs in a transaction. Throw to roll it back.");
    }
    this.isBusy = true;
    try {
      return await this.#client.query(text, values);
    } catch (error) {
      if (/** @type {{ code?: string }} */ (error).code !== IN_FAILED_TRANSACTION) this.#failure = error;
      throw error;
    } finally {
      this.isBusy = false;
    }
  }
}

function rejectAsClosed() {
  return Promise.reject(new QuorateError("closed", "cannot use sql, because the handler's call has ended"));
}
