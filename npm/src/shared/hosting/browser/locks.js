// Web Locks, which the browser releases when their tab or worker ends.

/** How long the lock of a terminated worker or a reloaded page may take to be released, in milliseconds. */
const PATIENCE = 5_000;

/** Returns whether this runtime has Web Locks. Pages from plain HTTP do not. */
export function hasLocks() {
  return Boolean(globalThis.navigator?.locks);
}

/**
 * Takes a lock. It rejects with a `SecurityError` if this origin may have none.
 *
 * @param {string} name @param {LockMode} [mode]
 * @returns {Promise<(() => Promise<void>) | undefined>} A function that releases it, or nothing if another keeps it.
 */
export function takeLock(name, mode = "exclusive") {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(PATIENCE);
    const hold = () => new Promise((release) => resolve(() => (release(undefined), held)));
    const held = navigator.locks.request(name, { mode, signal }, hold).then(
      () => {},
      (error) => (signal.aborted ? resolve(undefined) : reject(error)),
    );
  });
}

/**
 * Calls `released` when the present holder of a lock has released it or has ended.
 *
 * @param {string} name @param {AbortSignal} signal Ends the wait. @param {() => void} released
 */
export async function watchLock(name, signal, released) {
  try {
    // A peer on another origin or machine has other locks. Its lock is always free here, which says nothing about it.
    if (await navigator.locks.request(name, { mode: "shared", ifAvailable: true }, Boolean)) return;
    await navigator.locks.request(name, { mode: "shared", signal }, () => {});
  } catch {
    // The wait was ended, or there are no locks here. The election timeout still notices a silent peer.
    return;
  }
  if (!signal.aborted) released();
}
