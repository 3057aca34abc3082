// Expands the long lists of a set's merge report when they are first read. `npm/wasm/standalone/src/report.rs` packs
// them.

/**
 * Returns the method `apply` of a set. Its report has a getter in the place of each packed list.
 *
 * @param {{ prototype: any, __unpack(bytes: Uint8Array, hasDots: boolean): string[] }} Generated
 */
export function withLazyLists(Generated) {
  const applyPacked = Generated.prototype.apply;

  /** The property stays enumerable, so JSON and `structuredClone` read it. @param {any} report @param {string} name */
  function defer(report, name) {
    /** @type {Uint8Array | undefined} */
    let packed = report[name];
    /** @type {unknown} */
    let list;
    /** @param {unknown} value */
    const set = (value) => {
      packed = undefined;
      list = value;
    };
    const get = () => {
      if (packed) set(Generated.__unpack(packed, name === "inserted" || name === "killed"));
      return list;
    };
    Object.defineProperty(report, name, { get, set });
  }

  /** @this {object} @param {Uint8Array} bytes @param {number} [now] */
  return function apply(bytes, now) {
    const report = applyPacked.call(this, bytes, now);
    // A loop over the names would slow down every small merge.
    if (!Array.isArray(report.added)) defer(report, "added");
    if (!Array.isArray(report.removed)) defer(report, "removed");
    if (!Array.isArray(report.inserted)) defer(report, "inserted");
    if (!Array.isArray(report.killed)) defer(report, "killed");
    return report;
  };
}
