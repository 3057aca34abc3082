// The followers that run in one server.

import { QuorateError } from "../../../shared/error.js";
import { Runner } from "./runner.js";

/**
 * @typedef {object} Follower
 * @property {() => Promise<void>} caughtUp Resolves when the backfill and everything stored before this call are
 *   handled. It waits through failures, and rejects with `closed` once the follower has stopped.
 * @property {() => Promise<import("./queue.js").FollowerStatus>} status
 * @property {() => Promise<void>} stop Aborts the calls in this server. Changes still accumulate.
 */

export class Followers {
  #queues;
  #hooks;
  /** @type {Map<string, Runner>} */
  #runners = new Map();
  /** The latest `follow` or `unfollow` of each name, until it has ended. @type {Map<string, Promise<unknown>>} */
  #operations = new Map();
  #isClosed = false;

  /**
   * @param {import("./queue.js").Queues} queues
   * @param {import("./runner.js").RunnerHooks} hooks
   */
  constructor(queues, hooks) {
    this.#queues = queues;
    this.#hooks = hooks;
  }

  get running() {
    return [...this.#runners.values()].filter((runner) => !runner.isStopped);
  }

  /**
   * @param {string} name
   * @param {import("./runner.js").FollowHandler} handler
   * @param {import("./queue.js").Settings} settings
   * @returns {Promise<Follower>}
   */
  follow(name, handler, settings) {
    return this.#inOrder(name, async () => {
      const previous = this.#runners.get(name);
      if (previous && !previous.isStopped) {
        throw new QuorateError("bad-argument", `the follower "${name}" is already running in this server`);
      }
      await previous?.stop();
      const queue = await this.#queues.open(name, settings);
      if (this.#isClosed) await queue.close();
      this.#checkOpen(name);
      const runner = new Runner(name, handler, settings, queue, this.#hooks);
      this.#runners.set(name, runner);
      return {
        caughtUp: () => runner.caughtUp(),
        status: async () => {
          this.#checkOpen(name);
          const { backfilling, pending, failing } = await runner.status();
          return { backfilling, pending, failing };
        },
        stop: () => runner.stop(),
      };
    });
  }

  /** @param {string} name */
  unfollow(name) {
    return this.#inOrder(name, async () => {
      await this.#runners.get(name)?.stop();
      this.#runners.delete(name);
      return this.#queues.remove(name);
    });
  }

  async close() {
    this.#isClosed = true;
    await Promise.all([...this.#runners.values()].map((runner) => runner.stop()));
  }

  /** Resolves when no `follow` or `unfollow` is in flight. */
  async settled() {
    await Promise.allSettled(this.#operations.values());
  }

  /**
   * @template R
   * @param {string} name
   * @param {() => Promise<R>} task
   */
  async #inOrder(name, task) {
    const operation = Promise.allSettled([this.#operations.get(name)]).then(() => {
      this.#checkOpen(name);
      return task();
    });
    this.#operations.set(name, operation);
    try {
      return await operation;
    } finally {
      if (this.#operations.get(name) === operation) this.#operations.delete(name);
    }
  }

  /** @param {string} name */
  #checkOpen(name) {
    if (this.#isClosed) throw new QuorateError("closed", `cannot use the follower "${name}": the server is closed`);
  }
}
