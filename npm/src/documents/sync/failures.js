// How transports and storage adapters report errors.

import { QuorateError } from "../../shared/error.js";

/**
 * Reports an error as uncaught without interrupting the caller.
 *
 * @param {unknown} error
 */
export function throwLater(error) {
  queueMicrotask(() => {
    throw error;
  });
}

/**
 * Calls one of the user's callbacks. What it throws is reported as uncaught and does not interrupt the caller.
 *
 * @template {unknown[]} A
 * @param {(...values: A) => void} callback
 * @param {A} values
 */
export function notify(callback, ...values) {
  try {
    callback(...values);
  } catch (error) {
    throwLater(error);
  }
}

/**
 * Marks a promise as handled, so that its rejection reaches only those who await it.
 *
 * @template T
 * @param {Promise<T>} promise
 */
export function handled(promise) {
  promise.catch(() => {});
  return promise;
}

/**
 * Returns a promise whose rejection is logged if no caller waits for it. An unhandled rejection would end a Node
 * process, and with it the unsaved edits of all its documents.
 *
 * @template T
 * @param {Promise<T>} promise
 * @returns {Promise<T>}
 */
export function loggedUnlessAwaited(promise) {
  let isAwaited = false;
  // `await` calls the `then` of a subclass, but not that of a plain promise.
  /** @extends {Promise<T>} */
  class Watched extends Promise {
    /** @type {Promise<T>["then"]} */
    then(onResolved, onRejected) {
      isAwaited = true;
      return promise.then(onResolved, onRejected);
    }
  }
  // The timer gives the caller the rest of the current task to start waiting.
  promise.catch((error) => setTimeout(() => isAwaited || console.error(error)));
  const watched = new Watched((resolve, reject) => promise.then(resolve, reject));
  Promise.prototype.then.call(watched, undefined, () => {});
  return watched;
}

/**
 * @param {ConstructorParameters<typeof QuorateError>[0]} code
 * @param {string} message
 * @param {unknown} cause
 */
export function causedBy(code, message, cause) {
  return new QuorateError(code, message, undefined, undefined, { cause });
}

/**
 * The message of anything that was thrown.
 *
 * @param {unknown} error
 */
export function messageOf(error) {
  try {
    return error instanceof Error ? error.message || error.name : String(error);
  } catch {
    return "an error without a message";
  }
}

/**
 * Returns the next step after a failure of storage.
 *
 * @param {unknown} error
 */
export function storageAdvice(error) {
  // The system's code is in the message, also in that of an error that wraps it.
  return /\bE[MN]FILE\b/.test(messageOf(error))
    ? "Raise the limit on open files (`ulimit -n`)."
    : "Check the storage and its free space.";
}
