// Builds the updates and merge reports of sets, counters and registers, for `npm/wasm/standalone/src/results.rs`. An
// object literal is several times faster than setting each field from WebAssembly.

/**
 * A list of a merge report. An empty list arrives as `undefined`, and a list of one item as that item. A long list
 * arrives as bytes, which `merge-report.js` expands.
 *
 * @typedef {undefined | string | string[] | Uint8Array} List
 */

/**
 * @param {List} added @param {List} removed @param {List} inserted @param {List} killed
 * @param {number} newEvents @param {number} recordsPruned
 */
export function newReport(added, removed, inserted, killed, newEvents, recordsPruned) {
  return {
    added: expand(added),
    removed: expand(removed),
    inserted: expand(inserted),
    killed: expand(killed),
    newEvents,
    recordsPruned,
  };
}

/** @param {number} newEvents @param {number} recordsPruned */
export function newCounts(newEvents, recordsPruned) {
  return { newEvents, recordsPruned };
}

/**
 * @param {boolean} isFull @param {number} events
 * @param {Uint8Array} view A view of the module's memory, which is reused after the call.
 */
export function newUpdate(isFull, events, view) {
  return { kind: isFull ? "full" : "delta", events, bytes: view.slice() };
}

/** @param {List} list */
function expand(list) {
  return typeof list === "string" ? [list] : (list ?? []);
}
