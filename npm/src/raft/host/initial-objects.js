// The objects inside the `state` that a program has passed to its node. Its variables may refer to them.
//
// A restore must refill such an object if it is still a part of the state, or the variable would refer to old data.
// It must not touch one that a command has replaced, which may be a constant of the program. The contents of a state do
// not tell these cases apart, so a snapshot lists where each of the objects is.

import { textOf } from "./state-text.js";
import { pathsOf, typeOf } from "./storable.js";

/**
 * The path that an object had in the initial state, and its number among the objects of a snapshot.
 *
 * @typedef {[path: string, number: number]} Place
 */

export class InitialObjects {
  /** @type {WeakMap<object, string>} */
  #paths = new WeakMap();
  /**
   * By path, which stays the same when a release adds a field. The references are weak, because a command may discard
   * an object that has grown large.
   *
   * @type {Map<string, { object: WeakRef<object>, number: number, field: unknown }>}
   */
  #objects = new Map();

  /** @param {unknown} state */
  constructor(state) {
    for (const [number, { object, path, field }] of pathsOf(state).entries()) {
      // A restore always refills `state` itself.
      if (number === 0) continue;
      // The values of a `Map` have the same path if their keys are objects.
      const unique = this.#objects.has(path) ? `${path}#${number}` : path;
      this.#paths.set(object, unique);
      this.#objects.set(unique, { object: new WeakRef(object), number, field });
    }
  }

  /** Finds the initial objects among those of a state. @param {Iterable<object>} objects In the encoder's order. */
  placesIn(objects) {
    /** @type {Place[]} */
    const places = [];
    let number = 0;
    for (const object of objects) {
      const path = this.#paths.get(object);
      if (path !== undefined) places.push([path, number]);
      number += 1;
    }
    return places;
  }

  /** Returns the initial places of the objects below some fields of `state`. @param {unknown[]} fields */
  placesBelow(fields) {
    const below = [...this.#objects].filter(([, { field }]) => fields.includes(field));
    return below.map(([path, { number }]) => /** @type {Place} */ ([path, number]));
  }

  /** Returns the objects for these places, by number. @param {Place[]} places */
  at(places) {
    return new Map(places.map(([path, number]) => [number, this.#objects.get(path)?.object.deref()]));
  }
}

/** Returns a function that tells whether one of these objects has changed since. @param {object[]} objects */
export function watch(objects) {
  const before = objects.map(contentsOf);
  return () =>
    objects.some((object, at) => {
      const [old = [], now] = [before[at], contentsOf(object)];
      return old.length !== now.length || old.some((item, index) => !Object.is(item, now[index]));
    });
}

/** Lists what an object holds directly. An object inside it may still be a part of the state. @param {any} object */
function contentsOf(object) {
  const type = typeOf(object);
  if (type === "Object" || type === "Array") return Object.entries(object).flat();
  if (type === "Map" || type === "Set") return [...object.entries()].flat();
  try {
    return [textOf(object)];
  } catch {
    // These bytes or this date could be encoded at the start, so this counts as a change.
    return [];
  }
}
