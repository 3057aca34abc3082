// The time limit of the user's hooks. One that never settles would block a document or hold a connection.

const HOOK_SECONDS = 30;

/**
 * @template T
 * @param {T | Promise<T>} result What a hook returned.
 * @returns {Promise<T>}
 */
export async function withinDeadline(result) {
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error(`it did not finish within ${HOOK_SECONDS} s`)), HOOK_SECONDS * 1_000);
    timer.unref?.();
  });
  try {
    return await Promise.race([result, late]);
  } finally {
    clearTimeout(timer);
  }
}
