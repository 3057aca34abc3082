// Times the pages of `many.js`.

/** A run ends when no document has synced for this long. */
const PATIENCE_MS = 5_000;

/**
 * @param {number} count
 * @param {(name: string) => Promise<string>} open Resolves with a document's text when it is in sync.
 * @returns {Promise<{ synced: number, seconds: number }>}
 */
export function timeAll(count, open) {
  const [start, result] = [performance.now(), { synced: 0, seconds: 0 }];
  return new Promise((resolve, reject) => {
    let patience = setTimeout(resolve, PATIENCE_MS, result);
    const openOne = async (/** @type {string} */ name) => {
      if ((await open(name)).length !== 2_000) throw new Error(`the document ${name} lacks its text`);
      result.seconds = (performance.now() - start) / 1_000;
      clearTimeout(patience);
      patience = setTimeout(resolve, ++result.synced < count ? PATIENCE_MS : 0, result);
    };
    for (let number = 0; number < count; number++) openOne(`${number}`).catch(reject);
  });
}
