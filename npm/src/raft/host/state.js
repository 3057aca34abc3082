// Saves and restores the `state` of a machine that has no `snapshot`. `core/host/FORMAT.md` specifies the format.

import { QuorateError } from "../../shared/error.js";
import { refuse } from "../../shared/hosting/checks.js";
import { InitialObjects, watch } from "./initial-objects.js";
import { encode, parseInto, put } from "./state-text.js";
import { changeablePartsOf, requireStorable, typeOf } from "./storable.js";

const HEADER = "quorate-state/1\n";
const NEWLINE = 10;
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
 * @property {InitialObjects} objects
 * @property {string} places Those of `objects` in `state`, as JSON.
 */

/** By machine, and by its `state`, which a later machine may take over. @type {WeakMap<object, Initial>} */
const initials = new WeakMap();
/**
 * By machine, the objects of its initial `state` that a restore has left out or could not refill.
 *
 * @type {WeakMap<object, { objects: object[], haveChanged: () => boolean }>}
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
  const initial = initials.get(machine) ?? initials.get(state) ?? initialOf(state);
  initials.set(machine, initial).set(Object(state), initial);
}

/** @param {any} state @returns {Initial} */
function initialOf(state) {
  const [encoded, objects] = [encode(state), new InitialObjects(state)];
  const keys = typeOf(state) === "Object" ? Object.keys(state) : [];
  return { state: encoded.text, keys, objects, places: JSON.stringify(objects.placesIn(encoded.objects)) };
}

/** Throws if the machine has data outside `state`, because a snapshot would lose it. @param {object} machine */
export function requireNothingUnsaved(machine) {
  if (replaced.get(machine)?.haveChanged()) {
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
  const [initial, { text, objects }] = [initials.get(machine), encode(machine.state)];
  const deleted = initial?.keys.filter((key) => !Object.hasOwn(machine.state, key)) ?? [];
  const lists = [deleted, initial?.objects.placesIn(objects) ?? []];
  while (lists.at(-1)?.length === 0) lists.pop();
  const lines = [text, ...lists.map((list) => JSON.stringify(list))];
  const bytes = new TextEncoder().encode(HEADER + lines.join("\n"));
  const advice = "write `snapshotStream` and `restoreStream`";
  refuse(bytes.length > MOST_BYTES, `\`state\` takes ${bytes.length} bytes, and the limit is ${MOST_BYTES}: ${advice}`);
  return bytes;
}

/**
 * Returns how many bytes at the start of a snapshot are equal on all nodes. The places of the initial objects are not:
 * Quorate 0.9.0 writes none, and a node that has restored such a snapshot knows none.
 *
 * @param {object} machine @param {Uint8Array} bytes
 */
export function comparedLength(machine, bytes) {
  const afterState = isManaged(machine) ? bytes.indexOf(NEWLINE, HEADER.length) : -1;
  const afterDeleted = afterState < 0 ? -1 : bytes.indexOf(NEWLINE, afterState + 1);
  if (afterDeleted < 0) return Infinity;
  // Without the places, an empty list of deleted keys is left out.
  return afterDeleted - afterState === "\n[]".length ? afterState : afterDeleted;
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
    restoreManaged(machine, decoder.decode(bytes.subarray(HEADER.length)).split("\n"), isUnused);
  } else if (machine.restore) await machine.restore(bytes);
  else {
    const message = "the snapshot has the machine's earlier format: keep its `restore`, and fill `state` there";
    throw new QuorateError("bad-argument", message);
  }
}

/** @param {Managed} machine @param {string[]} lines @param {boolean} isUnused */
function restoreManaged(machine, [text = "", deleted = "[]", places = "[]"], isUnused) {
  const initial = initials.get(machine);
  // The machine already has this state. That keeps even the sealed objects, which cannot be refilled.
  if (isUnused && text === initial?.state && places === initial.places) return;
  const known = isUnused ? changeablePartsOf(machine.state) : (replaced.get(machine)?.objects ?? []);
  const targets = initial?.objects.at(JSON.parse(places)) ?? new Map();
  /** @type {Set<object>} */
  const filled = new Set();
  const state = parseInto(targets.set(0, machine.state), text, filled);
  if (initial && typeOf(state) === "Object") addNewKeys(state, initial, JSON.parse(deleted), filled);
  if (state !== machine.state) machine.state = state;
  // A variable of the program may still refer to these objects. No snapshot would have what it writes to them.
  const objects = known.filter((it) => !filled.has(it));
  replaced.set(machine, { objects, haveChanged: watch(objects) });
}

/**
 * Adds the keys that the program's initial state has gained since a snapshot was written. A node that applies the whole
 * log has them too, in the order of the initial state.
 *
 * @param {Record<string, unknown>} state @param {Initial} initial @param {string[]} deleted The initial keys that
 * commands have deleted.
 * @param {Set<object>} filled As in `parseInto`.
 */
function addNewKeys(state, initial, deleted, filled) {
  const gone = new Set(deleted);
  const expected = initial.keys.filter((key) => Object.hasOwn(state, key) || !gone.has(key));
  const added = expected.filter((key) => !Object.hasOwn(state, key));
  if (added.length === 0) return;
  const values = parseInto(initial.objects.at(initial.objects.placesBelow(added)), initial.state, filled);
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

/** @param {unknown} state */
function requireRoot(state) {
  if (ROOTS.includes(typeOf(state))) return;
  const message = "the `state` of a machine must be an object, such as `{ count: 0 }`, an array, a Map or a Set";
  throw new QuorateError("bad-argument", message);
}
