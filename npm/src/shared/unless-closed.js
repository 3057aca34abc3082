// Waits for IndexedDB without hanging when the browser closes the connection.

/**
 * Settles like `outcome`, or rejects if the browser closes the connection first. When Chromium clears a site's data,
 * it sends no event for a transaction that is committing.
 *
 * @template T
 * @param {IDBDatabase} database
 * @param {Promise<T>} outcome
 * @returns {Promise<T>}
 */
export function unlessClosed(database, outcome) {
  return new Promise((resolve, reject) => {
    const onClose = () => reject(new DOMException("the browser closed the connection", "AbortError"));
    database.addEventListener("close", onClose);
    outcome.then(resolve, reject).finally(() => database.removeEventListener("close", onClose));
  });
}
