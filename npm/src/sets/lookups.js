// Answers `has` of a set from a copy of its elements, because passing a string to WebAssembly costs more than the
// lookup itself.
//
// The copy decides nothing: it follows the local edits and the reports of merges. It is made only once a set has had
// more lookups than it has elements, so making it never costs much more than those lookups did.

/** Reading the size of a set takes a call too, so it is read once in this many lookups. */
const LOOKUPS_PER_CHECK = 64;

/**
 * The property that holds a set's cache. A proxy of the set finds a property, but not the set's entry in a `WeakMap`.
 */
const CACHE = Symbol("lookups");

/**
 * Returns a function that gives a new cache. State libraries wrap or freeze the objects that they reach through a
 * property, but not what a function returns.
 *
 * @returns {() => { lookups: number, elements?: Set<string> | undefined }}
 */
function newCache() {
  const cache = { lookups: 0 };
  return () => cache;
}

/**
 * How each method that changes a set changes the copy. Returning `false` discards the copy.
 *
 * @type {Record<PropertyKey, (elements: Set<string>, argument: any, result: any) => false | void>}
 */
const UPDATES = {
  add: (elements, element) => void elements.add(element),
  remove: (elements, element) => void elements.delete(element),
  clear: (elements) => elements.clear(),
  apply(elements, _, { added, removed }) {
    for (const element of removed) elements.delete(element);
    for (const element of added) elements.add(element);
  },
  reconcile: () => false,
  free: () => false,
};

/**
 * Returns the methods that replace those of a set.
 *
 * @param {any} prototype
 * @returns {[PropertyKey, Function][]}
 */
export function cachingMethods(prototype) {
  /** @type {[PropertyKey, Function][]} */
  const methods = Object.entries(UPDATES).map(([name, update]) => [name, updating(prototype[name], update)]);
  // Safari lacks this symbol.
  if (Symbol.dispose) methods.push([Symbol.dispose, updating(prototype.free, () => false)]);
  return [...methods, ["has", caching(prototype.has)]];
}

/** @param {(element: string) => boolean} lookUp */
function caching(lookUp) {
  /** @this {{ size: number, values(): string[], [CACHE]?: ReturnType<typeof newCache> }} @param {string} element */
  return function has(element) {
    const cache = this[CACHE]?.();
    if (cache?.elements?.has(element)) return true;
    // Anything but a well-formed string is an error, which the module reports.
    if (cache?.elements && typeof element === "string" && element.isWellFormed()) return false;
    const isFound = lookUp.call(this, element);
    if (!cache) {
      // A frozen set takes no property, and stays without a cache.
      Reflect.defineProperty(this, CACHE, { value: newCache(), configurable: true, writable: true });
      return isFound;
    }
    cache.lookups += 1;
    const isWorthIt = !cache.elements && cache.lookups % LOOKUPS_PER_CHECK === 0 && cache.lookups > this.size;
    if (isWorthIt) cache.elements = new Set(this.values());
    return isFound;
  };
}

/** @param {Function} method @param {(typeof UPDATES)[string]} update */
function updating(method, update) {
  /** @this {{ [CACHE]?: ReturnType<typeof newCache> }} @param {unknown} argument @param {unknown} now */
  return function (argument, now) {
    const result = method.call(this, argument, now);
    const cache = this[CACHE]?.();
    if (cache?.elements && update(cache.elements, argument, result) === false) {
      Object.assign(cache, { lookups: 0, elements: undefined });
    }
    return result;
  };
}
