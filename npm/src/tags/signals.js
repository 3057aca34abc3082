// Abort signals for single requests, which also follow the signal of the caller.

/**
 * Returns a controller whose signal also aborts with `signal`.
 * @param {AbortSignal | undefined} signal
 * @returns {AbortController}
 */
export function following(signal) {
  const own = new AbortController();
  return signal ? { signal: AbortSignal.any([own.signal, signal]), abort: (reason) => own.abort(reason) } : own;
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
