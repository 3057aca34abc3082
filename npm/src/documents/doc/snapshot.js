// `quorate/snapshot`: immutable copies of a document that share their unchanged parts.
//
// A change only marks its path as stale. The next call reads what is at the ends of those paths, and copies the maps
// and lists on the way there.

import { SHAPES, locate } from "./container.js";
import { nameOf } from "./listeners.js";
import { isBefore } from "./names.js";
import { PATCHES, sessions } from "./session.js";
import { unpack } from "./values.js";

/** @import { DocState } from "../../quorate.js" */
/** @import { Container } from "./container.js" */
/** @import { BriefChange, Doc } from "./doc.js" */
/** @import { SnapshotOf } from "./schema-types.js" */
/** @import { Session } from "./session.js" */

/** After this many changes without a read, a container is read again as a whole, so that marks cannot pile up. */
const MARKS_AT_MOST = 10_000;

/** @type {WeakMap<Session, Cache>} */
const caches = new WeakMap();

/** The snapshots of containers that do not exist, by shape. */
const EMPTY = {
  [SHAPES.map]: Object.freeze({}),
  [SHAPES.list]: freezeList([], []),
  [SHAPES.set]: Object.freeze([]),
  [SHAPES.counter]: 0,
  [SHAPES.flag]: false,
  [SHAPES.text]: "",
};

/**
 * Returns the contents of a document or container as frozen plain data. Every part that has not changed since the last
 * call is the same object as before. The snapshot of a list has the IDs of its items in `ids`.
 *
 * @template {Doc<any> | Container} S
 * @param {S} source
 * @returns {SnapshotOf<S>}
 */
export function snapshot(source) {
  const whole = sessions.get(source);
  if (whole) return cacheOf(whole).document();
  const { session, address } = locate(source);
  return session.isInStep ? read(session.state, address) : cacheOf(session).container(source);
}

/** @param {Session} session */
function cacheOf(session) {
  // The changes of an open transaction are not known yet.
  if (session.isInStep) return new Cache(session.state);
  let cache = caches.get(session);
  if (!cache) {
    caches.set(session, (cache = new Cache(session.state, (address) => session.state.listen(address, PATCHES, 1))));
    session.listen("earlyChange", cache.invalidate.bind(cache));
  }
  return cache;
}

/** The snapshots of one document. */
class Cache {
  #state;
  /** The top-level containers that were read, by name and shape. @type {Map<string, Map<unknown, Root>>} */
  #roots = new Map();
  /** The containers in the snapshot of the whole document, by key. @type {Map<string, Root> | undefined} */
  #listed;
  /** @type {object | undefined} */
  #document;
  #watch;

  /** @param {DocState} state @param {(address: Uint8Array) => void} [watch] Asks for the changes of a container. */
  constructor(state, watch) {
    this.#watch = watch;
    this.#state = state;
  }

  /** @param {BriefChange[]} changes */
  invalidate(changes) {
    this.#document = undefined;
    for (const change of changes) {
      const [key = ""] = change.path;
      if (!this.#listed?.has(key)) this.#listed = undefined;
      for (const name of new Set([key, nameOf(key)])) this.#roots.get(name)?.forEach((root) => root.mark(change));
    }
  }

  /** @returns {any} */
  document() {
    if (this.#document) return this.#document;
    // This includes every container that is read later.
    this.#watch?.(new Uint8Array());
    this.#watch = undefined;
    // Listing scans the document, so it is repeated only if a container may have come or gone.
    if (!this.#listed || [...this.#listed.values()].some((root) => root.mayBeGone)) this.#listed = this.#list();
    const entries = Array.from(this.#listed, ([key, root]) => [key, root.value]);
    return (this.#document = Object.freeze(Object.fromEntries(entries)));
  }

  /** @param {unknown} container @returns {any} */
  container(container) {
    const { address, key, parent } = locate(container);
    if (!parent) return this.#root(key, address).value;
    const [[shape = 0], outer] = [address, locate(parent).address];
    if (this.#state.child(outer, key)?.[0] !== shape) return EMPTY[shape];
    return this.container(parent)[outer[0] === SHAPES.list ? Number(this.#state.indexOf(outer, key)) : key];
  }

  #list() {
    const [places, listed] = [this.#state.places(), new Map()];
    for (let index = 0; index < places.length; index += 2) {
      const [name, address] = places.slice(index, index + 2);
      const [kind] = Object.entries(SHAPES).find(([, shape]) => shape === address[0]) ?? [];
      const root = this.#root(name, address);
      root.hasChanged = false;
      listed.set(name === places[index - 2] ? `${name}:${kind}` : name, root);
    }
    return listed;
  }

  /** @param {string} name @param {Uint8Array} address */
  #root(name, address) {
    const shapes = entryOf(this.#roots, name, () => new Map());
    if (!shapes.has(address[0])) this.#watch?.(address);
    return entryOf(shapes, address[0], () => new Root(this.#state, address));
  }
}

/** The latest snapshot of a top-level container. */
class Root {
  /** Whether it has changed since the document's containers were listed. */
  hasChanged = false;
  #state;
  #address;
  /** @type {unknown} */
  #value;
  #stale = new Stale();
  #marks = 0;

  /** @param {DocState} state @param {Uint8Array} address */
  constructor(state, address) {
    this.#state = state;
    this.#address = address;
    this.#stale.isReplaced = true;
  }

  /** @returns {any} */
  get value() {
    if (this.#stale.isReplaced || this.#marks > 0) {
      this.#value = refresh(this.#state, this.#address, this.#value, this.#stale);
      this.#stale = new Stale();
      this.#marks = 0;
    }
    return this.#value;
  }

  get mayBeGone() {
    if (!this.hasChanged) return false;
    const { value } = this;
    return typeof value === "object" ? (Array.isArray(value) ? value : Object.keys(value)).length === 0 : !value;
  }

  /** @param {BriefChange} change */
  mark({ path, at, kind }) {
    // A list and a map can have the same name.
    if (path.length > 1 && (typeof at?.[1] === "number") !== (this.#address[0] === SHAPES.list)) return;
    this.hasChanged = true;
    let stale = this.#stale;
    stale.isReplaced ||= ++this.#marks > MARKS_AT_MOST;
    for (const key of path.slice(1)) {
      if (stale.isReplaced) return;
      stale = entryOf(stale.parts, key, () => new Stale());
    }
    stale.isReplaced ||= kind !== "move";
    stale.isMoved ||= kind !== "update" && kind !== "text";
  }
}

/** What has changed in a value since it was read. */
class Stale {
  isReplaced = false;
  /** Whether it was inserted, deleted or moved. */
  isMoved = false;
  /** By key or item ID. @type {Map<string, Stale>} */
  parts = new Map();
}

/**
 * Returns the next snapshot of a container.
 *
 * @param {DocState} state @param {Uint8Array} address @param {any} old @param {Stale} stale
 * @returns {unknown}
 */
function refresh(state, address, old, { isReplaced, parts }) {
  if (isReplaced || old === undefined || !canNest(address)) return read(state, address);
  /** @param {string} key @param {unknown} value */
  const next = (key, value) => {
    const stale = parts.get(key);
    if (!stale || (!stale.isReplaced && stale.parts.size === 0)) return value;
    const inner = state.child(address, key);
    return inner ? refresh(state, inner, value, stale) : freeze(state, unpack(state.get(address, key)));
  };
  if (address[0] === SHAPES.list) return refreshList(old, parts, (id) => state.indexOf(address, id), next);
  const keys = Object.keys(old);
  // Keys stay in the order of `toJSON`, so that all replicas iterate alike.
  for (const key of parts.keys()) if (!Object.hasOwn(old, key)) keys.push(key);
  if ([...parts.values()].some(({ isMoved }) => isMoved)) keys.sort((a, b) => (isBefore(a, b) ? -1 : 1));
  const entries = keys.map((key) => [key, next(key, old[key])]);
  return Object.freeze(Object.fromEntries(entries.filter(([, value]) => value !== undefined)));
}

/**
 * @param {unknown[] & { ids: string[] }} old
 * @param {Stale["parts"]} parts
 * @param {(id: string) => number | undefined} indexOf
 * @param {(id: string, old: unknown) => unknown} next
 */
function refreshList(old, parts, indexOf, next) {
  /** The changed items that still exist, by their new index. @type {Map<number, string>} */
  const changed = new Map();
  for (const id of parts.keys()) {
    const index = indexOf(id);
    if (index !== undefined) changed.set(index, id);
  }
  let [items, ids] = [[...old], old.ids];
  if ([...parts.values()].some(({ isMoved }) => isMoved)) {
    // The other items keep their order, and fill the remaining indices.
    const taken = new Map();
    [items, ids] = [[], []];
    const leaveGaps = () => {
      for (let id; (id = changed.get(ids.length)); items.push(undefined)) ids.push(id);
    };
    leaveGaps();
    old.ids.forEach((id, index) => {
      if (parts.has(id)) return void taken.set(id, old[index]);
      ids.push(id);
      items.push(old[index]);
      leaveGaps();
    });
    for (const [index, id] of changed) items[index] = taken.get(id);
  }
  for (const [index, id] of changed) items[index] = next(id, items[index]);
  return freezeList(items, ids);
}

/** @param {DocState} state @param {Uint8Array} address */
function read(state, address) {
  return address[0] === SHAPES.text ? state.text(address) : freeze(state, unpack(state.json(address)), address);
}

/**
 * Freezes data that was just read, and gives each list in it its IDs. Bytes cannot be frozen.
 *
 * @param {DocState} state @param {any} value @param {Uint8Array} [address] Of the container that it was read from.
 * @returns {any}
 */
function freeze(state, value, address) {
  if (!isComposite(value)) return value;
  const ids = address?.[0] === SHAPES.list ? state.ids(address).split(" ").slice(0, -1) : undefined;
  for (const [key, part] of Object.entries(value)) {
    if (isComposite(part)) freeze(state, part, address && state.child(address, ids?.[Number(key)] ?? key));
  }
  return ids ? freezeList(value, ids) : Object.freeze(value);
}

/** @param {unknown[]} items @param {string[]} ids */
function freezeList(items, ids) {
  return Object.freeze(Object.defineProperty(items, "ids", { value: Object.freeze(ids) }));
}

/** @param {unknown} value */
function isComposite(value) {
  return typeof value === "object" && value !== null && !ArrayBuffer.isView(value);
}

/** @param {Uint8Array} address */
function canNest([shape]) {
  return shape === SHAPES.map || shape === SHAPES.list;
}

/**
 * @template K, V
 * @param {Map<K, V>} map @param {K} key @param {() => V} create
 */
function entryOf(map, key, create) {
  if (!map.has(key)) map.set(key, create());
  return /** @type {V} */ (map.get(key));
}
