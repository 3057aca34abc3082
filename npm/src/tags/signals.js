// Abort signals for single requests, which also follow the signal of the caller.
//
// `AbortSignal.any` cannot do this on Node 20. There, a garbage collection cancels a timeout that only it refers to,
// and each call leaves a reference in the caller's signal.

/** @type {WeakMap<AbortSignal, Set<AbortController>>} One listener serves all requests, or Node warns of a leak. */
const followers = new WeakMap();

/**
 * Returns a controller that also aborts with `signal`. Abort it in the end, so that `signal` lets go of it.
 * @param {AbortSignal | undefined} signal
 * @returns {AbortController}
 */
export function following(signal) {
  const controller = new AbortController();
  if (signal?.aborted) {
    controller.abort(signal.reason);
  } else if (signal) {
    const all = followersOf(signal).add(controller);
    controller.signal.addEventListener("abort", () => all.delete(controller));
  }
  return controller;
}

/**
 * Aborts `controller` unless `promise` settles within `limitMs`.
 * @template T
 * @param {AbortController} controller
 * @param {number} limitMs
 * @param {Promise<T>} promise
 * @returns {Promise<T>}
 */
export function inTime(controller, limitMs, promise) {
  const timer = setTimeout(() => controller.abort(new DOMException("it timed out", "TimeoutError")), limitMs);
  return promise.finally(() => clearTimeout(timer));
}

/** @type {(signal: AbortSignal) => Set<AbortController>} */
function followersOf(signal) {
  const known = followers.get(signal);
  if (known) return known;
  /** @type {Set<AbortController>} */
  const all = new Set();
  followers.set(signal, all);
  signal.addEventListener("abort", () => all.forEach((controller) => controller.abort(signal.reason)));
  return all;
}
