// Refuses a state machine that another node runs, or that has already run and that no snapshot would replace.
//
// Memory outlasts a node only within one process, so nothing of this is stored.

import { refuse } from "../../shared/hosting/checks.js";
import { isManaged, noteInitial } from "./state.js";
import { changeablePartsOf } from "./storable.js";

/**
 * One node's use of a machine.
 *
 * @typedef {object} Use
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
 * Throws unless a node may start with this machine.
 *
 * @param {import("./options.js").Options["machine"]} machine
 * @param {boolean} hasSnapshot Whether the node replaces the machine's state at its start.
 * @returns {Use}
 */
export function claimMachine(machine, hasSnapshot) {
  const keys = () => (isManaged(machine) ? [machine, Object(machine.state)] : [machine]);
  const earlier = keys().flatMap((key) => uses.get(key) ?? []);
  refuse(earlier.some((it) => it.isRunning), `options.machine belongs to a node that still runs: ${ADVICE}`);
  // Each node would apply every command to the shared object.
  const parts = isManaged(machine) ? changeablePartsOf(machine.state) : [];
  const shared = "options.machine shares an object in its `state` with a node that still runs: use `structuredClone`";
  refuse(parts.some((it) => owners.get(it)?.isRunning), shared);
  const hasChanged = earlier.some((it) => it.hasChanged);
  // The effects of those commands would become a part of the first state.
  refuse(hasChanged && !hasSnapshot, `options.machine has already executed commands, and would keep them: ${ADVICE}`);
  noteInitial(machine);
  /** @type {Use} */
  const use = {
    hasChanged,
    isRunning: true,
    release() {
      use.isRunning = false;
      // `apply` may have replaced `state`.
      for (const key of keys()) uses.set(key, use);
      noteInitial(machine);
    },
  };
  for (const key of keys()) uses.set(key, use);
  for (const part of parts) owners.set(part, use);
  return use;
}
