// Whether a history is linearizable, where each answer says what place its operation has among the writes.
//
// With these places an order is given, and it is enough to see that it is one: a read has the value of its place, no
// two writes have the same, and nothing comes before what had ended when it began.

/**
 * Operations as they are seen from outside: `begin` and `end` count the beginnings and ends of all of them.
 *
 * @typedef {{ kind: "write" | "read", version: number, value: unknown, begin: number, end: number }} Operation
 */

/** What contradicts an order of the operations; `undefined` if nothing does. @param {Operation[]} history */
export function contradiction(history) {
  const writes = new Map();
  for (const write of history.filter(({ kind }) => kind === "write")) {
    if (writes.has(write.version)) return `two writes made version ${write.version}`;
    writes.set(write.version, write);
  }
  const byEnd = history.toSorted((a, b) => a.end - b.end);
  let [ended, newest] = [0, 0];
  for (const { kind, version, value, begin } of history.toSorted((a, b) => a.begin - b.begin)) {
    for (; byEnd[ended] && byEnd[ended].end < begin; ended += 1) newest = Math.max(newest, byEnd[ended].version);
    if (version < newest || (kind === "write" && version === newest)) {
      return `a ${kind} has version ${version}, and version ${newest} was there when it began`;
    }
    if (kind === "read" && version > 0 && writes.get(version)?.value !== value) {
      return `version ${version} was read as ${value}, and written as ${writes.get(version)?.value}`;
    }
  }
  return undefined;
}
