// Refuses a state machine that has already run. A node without a snapshot applies its whole log at each start, so such
// a machine would execute every command twice.
//
// Memory outlasts a node only within one process, so nothing of this is stored.

import { refuse } from "../../hosting/checks.js";
import { hex, sha256Now } from "./hash.js";
import { isManaged, noteInitial, snapshotWhole } from "./state.js";
import { changeablePartsOf } from "./storable.js";

/**
 * One node's use of a machine.
 *
 * @typedef {object} Use
 * @property {string | undefined} initial The `fingerprint` before the first node changed the machine.
 * @property {boolean} hasChanged Whether a node has executed a command or restored a snapshot.
 * @property {boolean} isRunning
 * @property {() => void} release Call it when the node has stopped.
 */

const ADVICE = "create a new machine with new variables for each start";

/** By machine, and by the `state` of a managed one. @type {WeakMap<object, Use>} */
const uses = new WeakMap();
/** By each object inside a managed `state` at its start. @type {WeakMap<object, Use>} */
const owners = new WeakMap();
/**
 * The `fingerprint` with which the node of each disk has stopped. It finds a new machine around the old variables.
 *
 * @type {Map<bigint, string>}
 */
const lastStates = new Map();

/**
 * Throws unless a node may start with this machine.
 *
 * @param {import("./options.js").Options["machine"]} machine @param {import("../../quorate_host.js").Host} host
 * @returns {Use}
 */
export function claimMachine(machine, host) {
  const keys = () => (isManaged(machine) ? [machine, Object(machine.state)] : [machine]);
  const earlier = keys().flatMap((key) => uses.get(key) ?? []);
  refuse(earlier.some((it) => it.isRunning), `options.machine belongs to a node that still runs: ${ADVICE}`);
  // Each node would apply every command to the shared object.
  const parts = isManaged(machine) ? changeablePartsOf(machine.state) : [];
  const shared = "options.machine shares an object in its `state` with a node that still runs: use `structuredClone`";
  refuse(parts.some((it) => owners.get(it)?.isRunning), shared);
  noteInitial(machine);
  const now = fingerprint(machine);
  // The program may have reset the machine itself.
  const changed = earlier.find((it) => it.hasChanged && (now === undefined || now !== it.initial));
  const isUsed = changed !== undefined || (now !== undefined && now === lastStates.get(host.disk));
  // A snapshot replaces whatever the machine holds.
  const replays = () => host.status().snapshotIndex === 0;
  refuse(isUsed && replays(), `options.machine has already executed commands, and would repeat them: ${ADVICE}`);
  /** @type {Use} */
  const use = {
    initial: changed ? changed.initial : now,
    hasChanged: changed !== undefined,
    isRunning: true,
    release() {
      use.isRunning = false;
      // `apply` may have replaced `state`.
      for (const key of keys()) uses.set(key, use);
      noteInitial(machine);
      if (!use.hasChanged) return;
      const last = replays() ? fingerprint(machine) : undefined;
      if (last === undefined || last === use.initial) lastStates.delete(host.disk);
      else lastStates.set(host.disk, last);
    },
  };
  for (const key of keys()) uses.set(key, use);
  for (const part of parts) owners.set(part, use);
  return use;
}

/**
 * Returns a hash of the state, unless that is only available later. A start or a stop must not wait for a stream.
 *
 * @param {import("./options.js").Options["machine"]} machine
 */
function fingerprint(machine) {
  if ("snapshotStream" in machine) return undefined;
  try {
    const snapshot = /** @type {unknown} */ (snapshotWhole(machine));
    if (typeof snapshot === "string") return hex(sha256Now(new TextEncoder().encode(snapshot)));
    if (ArrayBuffer.isView(snapshot)) {
      return hex(sha256Now(new Uint8Array(snapshot.buffer, snapshot.byteOffset, snapshot.byteLength)));
    }
    Promise.resolve(snapshot).catch(() => {});
  } catch {
    // The next real snapshot reports this failure.
  }
  return undefined;
}
