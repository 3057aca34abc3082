// Shares the thread fairly among the connections of all document servers in this process.
//
// A task runs at once while the current turn of the event loop has time left. Otherwise it waits for a later turn, in
// which those go first who have used the least time lately. A task is never interrupted.

import { setImmediate } from "node:timers";

/** After this long, a turn starts no further task, so that the event loop can read and write. */
const TURN_MS = 10;
/** A turn that has run over by this much stops reading from all connections. */
const OVERDUE_MS = 30;
/** A turn that has read less is late for another reason, so stopping every connection would only add work. */
const OVERDUE_BYTES = 32 << 10;
/** How quickly used time is forgotten. */
const HALF_LIFE_MS = 1_000;
/** An account with less is dropped. */
const NEGLIGIBLE_MS = 0.01;
const SHORT_LOAD_BYTES = 16 << 10;

/** The queues that have tasks and are not suspended. @type {Set<TaskQueue>} */
const waiting = new Set();
/** @typedef {{ name: string, ms: number, isDropped: boolean }} Account Time that was used lately. */
/** @type {Map<string, Account>} */
const accounts = new Map();
let forgottenAt = 0;
/** @type {number | undefined} */
let turnEndsAt;
let turnBytes = 0;

/** Whether this turn of the event loop can take more work. The first call starts the turn. */
export function hasTime() {
  const now = performance.now();
  if (turnEndsAt === undefined) {
    turnEndsAt = now + TURN_MS;
    setImmediate(nextTurn);
  }
  return now < turnEndsAt;
}

/**
 * Counts a read, and returns whether this turn has read much and should have ended long ago.
 *
 * @param {number} bytes
 */
export function isOverdueAfter(bytes) {
  turnBytes += bytes;
  return turnBytes >= OVERDUE_BYTES && turnEndsAt !== undefined && performance.now() > turnEndsAt + OVERDUE_MS;
}

/** The tasks of one connection. They run in order, and must not throw. */
export class TaskQueue {
  /** @type {Account[]} */
  #accounts = [];
  /** @type {((() => void) | undefined)[]} */
  #tasks = [];
  #next = 0;
  /** @type {(() => void) | undefined} */
  #urgent;
  #isSuspended = false;

  get isEmpty() {
    return this.#next === this.#tasks.length && !this.#urgent;
  }

  /** The milliseconds that its accounts have used lately. */
  get usedMs() {
    return this.#currentAccounts().reduce((sum, { ms }) => sum + ms, 0);
  }

  /** @param {string[]} names Who pays for the time, such as the connection, its user and its document. */
  chargeTo(names) {
    this.#accounts = names.map(accountOf);
    return this;
  }

  /** @param {() => void} task */
  run(task) {
    if (!this.#isSuspended && waiting.size === 0 && hasTime()) return this.#perform(task);
    this.runLater(task);
  }

  /**
   * Runs a task in a later turn, after the others.
   *
   * @param {() => void} task
   */
  runLater(task) {
    this.#tasks.push(task);
    this.#wait();
  }

  /**
   * Runs a task in a later turn, before the others. It replaces the one from the previous call, if that is waiting.
   *
   * @param {() => void} task
   */
  runFirst(task) {
    this.#urgent = task;
    this.#wait();
  }

  /** Resolves when the tasks so far have run. */
  settled() {
    return /** @type {Promise<void>} */ (new Promise((resolve) => this.run(resolve)));
  }

  suspend() {
    this.#isSuspended = true;
    waiting.delete(this);
  }

  resume() {
    this.#isSuspended = false;
    this.#wait();
  }

  /** Runs tasks until there are none, or the turn is over. */
  takeTurn() {
    while (!this.isEmpty && !this.#isSuspended && hasTime()) this.#perform(this.#take());
    if (this.isEmpty) waiting.delete(this);
  }

  #take() {
    let task = this.#urgent;
    this.#urgent = undefined;
    if (!task) {
      task = this.#tasks[this.#next];
      this.#tasks[this.#next++] = undefined;
      if (this.#next === this.#tasks.length) this.#tasks.length = this.#next = 0;
    }
    return /** @type {() => void} */ (task);
  }

  #wait() {
    if (this.#isSuspended || this.isEmpty) return;
    waiting.add(this);
    // A turn has to be open, because its end starts the next.
    hasTime();
  }

  /** @param {() => void} task */
  #perform(task) {
    const start = performance.now();
    task();
    const ms = performance.now() - start;
    for (const account of this.#currentAccounts()) account.ms += ms;
  }

  #currentAccounts() {
    if (this.#accounts.some(({ isDropped }) => isDropped)) this.chargeTo(this.#accounts.map(({ name }) => name));
    return this.#accounts;
  }
}

/** All documents share it, so that opening many at once takes no more than one client's share. */
const loads = new TaskQueue().chargeTo(["loading"]);

/**
 * Merges stored data into a document: at once if it is short, and otherwise in its turn.
 *
 * @template R
 * @param {number} bytes
 * @param {() => R} load
 * @returns {Promise<R>}
 */
export function scheduleLoad(bytes, load) {
  const attempt = async () => load();
  return bytes < SHORT_LOAD_BYTES ? attempt() : new Promise((resolve) => loads.run(() => resolve(attempt())));
}

/** It has no account, so it goes first in a turn. Acknowledgements wait for it. */
const writes = new TaskQueue();

/**
 * Encodes what a document has to store: at once if this turn has time left, and otherwise in the next.
 *
 * @template R
 * @param {() => R} encode
 * @returns {Promise<R>}
 */
export function scheduleWrite(encode) {
  const attempt = async () => encode();
  return hasTime() ? attempt() : new Promise((resolve) => writes.run(() => resolve(attempt())));
}

function nextTurn() {
  turnEndsAt = undefined;
  turnBytes = 0;
  forget();
  if (waiting.size === 0) return;
  const queues = [...waiting].map((queue) => ({ queue, ms: queue.usedMs })).sort((a, b) => a.ms - b.ms);
  for (const { queue } of queues) {
    if (!hasTime()) break;
    queue.takeTurn();
  }
}

function forget() {
  const halvings = (performance.now() - forgottenAt) / HALF_LIFE_MS;
  if (halvings < 1) return;
  forgottenAt = performance.now();
  for (const account of accounts.values()) {
    account.ms /= 2 ** halvings;
    account.isDropped = account.ms < NEGLIGIBLE_MS;
    if (account.isDropped) accounts.delete(account.name);
  }
}

/** @param {string} name */
function accountOf(name) {
  const account = accounts.get(name) ?? { name, ms: 0, isDropped: false };
  accounts.set(name, account);
  return account;
}
