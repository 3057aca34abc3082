// Saves and restores the `state` of a machine that has no `snapshot`. `core/host/FORMAT.md` specifies the format.

import { QuorateError } from "../../shared/error.js";
import { refuse } from "../../shared/hosting/checks.js";
import { parseInto, put, textOf } from "./state-text.js";
import { changeablePartsOf, requireStorable, typeOf } from "./storable.js";

const HEADER = "quorate-state/1\n";
/** Stands for objects that no snapshot could hold. No encoded value is empty. */
const UNSTORABLE = "";
/** The types that can be refilled in place. */
const ROOTS = ["Object", "Array", "Map", "Set"];
/** The fields that a managed machine may have beside its methods. The last two may be `undefined`. */
const FIELDS = ["state", "usesContext", "snapshot", "restore"];
/** The longest string of V8. A snapshot is decoded as one, which fails beyond that many bytes. */
const MOST_BYTES = 2 ** 29 - 24;

/** @typedef {import("./commands.js").ManagedStateMachine<any, any>} Managed */
/** @typedef {{ snapshot(): Uint8Array | Promise<Uint8Array>, restore(state: Uint8Array): unknown } | Managed} Whole */

/**
 * A machine as the program has created it.
 *
 * @typedef {object} Initial
 * @property {string} state As text.
 * @property {string[]} keys Those of `state`, if that is a plain object.
 */

/** By machine, and by its `state`, which a later machine may take over. @type {WeakMap<object, Initial>} */
const initials = new WeakMap();
/**
 * By machine, the objects of its initial `state` that a restore has replaced, and their contents at that time.
 *
 * @type {WeakMap<object, { objects: unknown, text: string }>}
 */
const replaced = new WeakMap();

/** Returns whether the node saves this machine's `state`. @param {object} machine @returns {machine is Managed} */
export function isManaged(machine) {
  return "state" in machine && Object(machine).snapshot === undefined && !("snapshotStream" in machine);
}

/** Throws unless a snapshot can hold all data of this machine. @param {Managed} machine */
export function requireState(machine) {
  requireRoot(machine.state);
  requireOnlyState(machine);
  requireStorable(machine.state);
}

/**
 * Call it before a machine executes a command, and when it has stopped. Only the first call counts.
 *
 * @param {object} machine
 */
export function noteInitial(machine) {
  if (!isManaged(machine)) return;
  const { state } = machine;
  const keys = () => (typeOf(state) === "Object" ? Object.keys(state) : []);
  const initial = initials.get(machine) ?? initials.get(state) ?? { state: textOf(state), keys: keys() };
  initials.set(machine, initial).set(Object(state), initial);
}

/** Throws if the machine has data outside `state`, because a snapshot would lose it. @param {object} machine */
export function requireNothingUnsaved(machine) {
  const old = replaced.get(machine);
  if (old && textOrUnstorable(old.objects) !== old.text) {
    const fault = "the machine has changed an object of its initial `state`, which a restored snapshot has replaced";
    const advice = "reach the data through `machine.state` in each call, and not through a variable of your own";
    throw new QuorateError("bad-argument", `${fault}: ${advice}`);
  }
  // `apply` may have added a field since the start.
  if (isManaged(machine)) requireOnlyState(machine);
}

/** Takes a snapshot of a machine that does not stream. @param {Whole} machine */
export function snapshotWhole(machine) {
  if (!isManaged(machine)) return machine.snapshot();
  requireRoot(machine.state);
  requireNothingUnsaved(machine);
  const deleted = initials.get(machine)?.keys.filter((key) => !Object.hasOwn(machine.state, key)) ?? [];
  const lines = [textOf(machine.state), ...(deleted.length > 0 ? [JSON.stringify(deleted)] : [])];
  const bytes = new TextEncoder().encode(HEADER + lines.join("\n"));
  const advice = "write `snapshotStream` and `restoreStream`";
  refuse(bytes.length > MOST_BYTES, `\`state\` takes ${bytes.length} bytes, and the limit is ${MOST_BYTES}: ${advice}`);
  return bytes;
}

/**
 * Restores a machine that does not stream.
 *
 * @param {Whole} machine @param {Uint8Array} bytes
 * @param {boolean} [isUnused] Whether it still has its initial state. A later one is too large to keep in memory.
 */
export async function restoreWhole(machine, bytes, isUnused = false) {
  const decoder = new TextDecoder();
  if (isManaged(machine) && decoder.decode(bytes.subarray(0, HEADER.length)) === HEADER) {
    const [text = "", deleted = "[]"] = decoder.decode(bytes.subarray(HEADER.length)).split("\n");
    const initial = initials.get(machine);
    // The machine already has this state. Its variables, which may refer to the objects inside, then stay valid.
    if (isUnused && text === initial?.state) return;
    const root = machine.state;
    const contents = isUnused ? contentsOf(root) : undefined;
    const state = parseInto(root, text);
    // A variable of the program may still refer to these objects. No snapshot would have what it writes to them.
    const objects = state === root ? contents : root;
    if (contents) replaced.set(machine, { objects, text: textOrUnstorable(objects) });
    if (initial && typeOf(state) === "Object") addNewKeys(state, initial, JSON.parse(deleted));
    if (state !== machine.state) machine.state = state;
  } else if (machine.restore) await machine.restore(bytes);
  else {
    const message = "the snapshot has the machine's earlier format: keep its `restore`, and fill `state` there";
    throw new QuorateError("bad-argument", message);
  }
}

/** Lists what a state holds, unless that leads back to the state, and so changes with it. @param {any} root */
function contentsOf(root) {
  const contents = typeOf(root) === "Object" ? Object.values(root) : [...root];
  return changeablePartsOf(contents).includes(root) ? undefined : contents;
}

/**
 * Adds the keys that the program's initial state has gained since a snapshot was written. A node that applies the whole
 * log has them too, in the order of the initial state.
 *
 * @param {Record<string, unknown>} state @param {Initial} initial @param {string[]} deleted The initial keys that
 * commands have deleted.
 */
function addNewKeys(state, initial, deleted) {
  const gone = new Set(deleted);
  const expected = initial.keys.filter((key) => Object.hasOwn(state, key) || !gone.has(key));
  if (expected.every((key) => Object.hasOwn(state, key))) return;
  const values = parseInto({}, initial.state);
  const restored = Object.entries(state);
  for (const [key] of restored) delete state[key];
  for (const key of expected) put(state, key, values[key]);
  for (const [key, value] of restored) put(state, key, value);
}

/** Throws if the machine has a field that no snapshot would restore. @param {object} machine */
function requireOnlyState(machine) {
  for (const key of Reflect.ownKeys(machine)) {
    const property = /** @type {PropertyDescriptor} */ (Object.getOwnPropertyDescriptor(machine, key));
    // A getter computes its value, as a method does.
    if (FIELDS.includes(String(key)) || !("value" in property) || typeof property.value === "function") continue;
    const fault = `the machine has the field \`${String(key)}\` beside \`state\`, and no snapshot would restore it`;
    const advice = "move data into `state`, and constants, connections and emitters out of the machine";
    throw new QuorateError("bad-argument", `${fault}: ${advice}`);
  }
}

/** @param {unknown} value */
function textOrUnstorable(value) {
  try {
    return textOf(value);
  } catch {
    return UNSTORABLE;
  }
}

/** @param {unknown} state */
function requireRoot(state) {
  if (ROOTS.includes(typeOf(state))) return;
  const message = "the `state` of a machine must be an object, such as `{ count: 0 }`, an array, a Map or a Set";
  throw new QuorateError("bad-argument", message);
}
