// Saves and restores the `state` of a machine that has no `snapshot`. `core/host/FORMAT.md` specifies the format.

import { QuorateError } from "../../error.js";
import { parseInto, put, textOf } from "./state-text.js";
import { changeablePartsOf, holdsFunction, requireStorable, typeOf } from "./storable.js";

const HEADER = "quorate-state/1\n";
/** Stands for the contents of a field that no snapshot could hold. No encoded value is empty. */
const UNSTORABLE = "";
/** The types that can be refilled in place. */
const ROOTS = ["Object", "Array", "Map", "Set"];

/** @typedef {import("./commands.js").ManagedStateMachine<any, any>} Managed */
/** @typedef {{ snapshot(): Uint8Array | Promise<Uint8Array>, restore(state: Uint8Array): unknown } | Managed} Whole */

/**
 * A machine as the program has created it.
 *
 * @typedef {object} Initial
 * @property {string} state As text.
 * @property {string[]} keys Those of `state`, if that is a plain object.
 * @property {Map<string, string>} others The result of `otherFields`.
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

/** Throws unless a snapshot can hold all of this `state`. @param {unknown} state */
export function requireState(state) {
  requireRoot(state);
  requireStorable(state);
}

/**
 * Call it before a machine executes a command, and when it has stopped. Only the first call counts.
 *
 * @param {object} machine
 */
export function noteInitial(machine) {
  if (!isManaged(machine)) return;
  const { state } = machine;
  let initial = initials.get(machine);
  if (!initial) {
    const keys = typeOf(state) === "Object" ? Object.keys(state) : [];
    const ofState = initials.get(state) ?? { state: textOf(state), keys };
    initial = { ...ofState, others: otherFields(machine) };
  }
  initials.set(machine, initial).set(Object(state), initial);
}

/** Throws if data beside `state` has changed, because a snapshot would lose it. @param {object} machine */
export function requireNothingUnsaved(machine) {
  const old = replaced.get(machine);
  if (old && textOrUnstorable(old.objects) !== old.text) {
    const fault = "the machine has changed an object of its initial `state`, which a restored snapshot has replaced";
    const advice = "reach the data through `machine.state` in each call, and not through a variable of your own";
    throw new QuorateError("bad-argument", `${fault}: ${advice}`);
  }
  const others = initials.get(machine)?.others;
  if (!others) return;
  const fields = otherFields(machine);
  for (const name of new Set([...fields.keys(), ...others.keys()])) {
    // Listeners are not data.
    if (fields.get(name) === others.get(name) || holdsFunction(Object(machine)[name])) continue;
    const fault = `the machine has changed its field \`${name}\`, which no snapshot restores`;
    const advice = "keep it only in `state`, or outside the machine if it is not data";
    throw new QuorateError("bad-argument", `${fault}: ${advice}`);
  }
}

/** Takes a snapshot of a machine that does not stream. @param {Whole} machine */
export function snapshotWhole(machine) {
  if (!isManaged(machine)) return machine.snapshot();
  requireRoot(machine.state);
  requireNothingUnsaved(machine);
  const deleted = initials.get(machine)?.keys.filter((key) => !Object.hasOwn(machine.state, key)) ?? [];
  const lines = [textOf(machine.state), ...(deleted.length > 0 ? [JSON.stringify(deleted)] : [])];
  return new TextEncoder().encode(HEADER + lines.join("\n"));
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
    const root = machine.state;
    const contents = isUnused ? contentsOf(root) : undefined;
    const state = parseInto(root, text);
    // A variable of the program may still refer to these objects. No snapshot would have what it writes to them.
    const objects = state === root ? contents : root;
    if (contents) replaced.set(machine, { objects, text: textOrUnstorable(objects) });
    const initial = initials.get(machine);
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

/**
 * Encodes the data in the fields beside `state`. A field that has never been storable, such as a connection, does not
 * count as changed.
 *
 * @param {object} machine
 */
function otherFields(machine) {
  /** @type {Map<string, string>} */
  const fields = new Map();
  // A getter has no `value`, so it never counts as changed.
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(machine))) {
    if (value === Object(machine).state || typeof value === "function") continue;
    fields.set(name, textOrUnstorable(value));
  }
  return fields;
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
