// What generated classes lack: a word for an object after `free()`, and data for `JSON.stringify`.

import { QuorateError } from "./error.js";

/**
 * Makes every method and property of a generated class say so when the object was freed, and lets
 * it be freed twice, because `using` may follow a `free()` by hand.
 *
 * @param {{ name: string, prototype: any }} generated The class.
 * @param {(object: any) => unknown} [toJSON] What `JSON.stringify` shows in place of the address in memory.
 */
export function refuseFreed({ name: className, prototype }, toJSON) {
  const properties = Object.getOwnPropertyDescriptors(prototype);
  for (const [name, property] of Object.entries(properties)) {
    if (["constructor", "free", "__destroy_into_raw"].includes(name)) continue;
    const kind = property.get ? "get" : "value";
    const original = property[kind];
    /** @this {object} @param {unknown[]} parameters */
    property[kind] = function (...parameters) {
      if (isFreed(this)) {
        throw new QuorateError("freed", `${className}.${name}: this object was freed`);
      }
      return original.apply(this, parameters);
    };
    Object.defineProperty(prototype, name, property);
  }
  const free = prototype.free;
  prototype.free = function () {
    if (!isFreed(this)) free.call(this);
  };
  if (Symbol.dispose) prototype[Symbol.dispose] = prototype.free;
  // This keeps Vue from wrapping the object in a proxy. Freed through one, its finalizer would free it a second time.
  Object.defineProperty(prototype, Symbol.toStringTag, { value: className, configurable: true });
  if (!toJSON) return;
  // However an object is made, the first thing it gets is its address.
  Object.defineProperty(prototype, "__wbg_ptr", {
    /** @this {any} @param {number} value */
    set(value) {
      Object.defineProperty(this, "__wbg_ptr", { value, writable: true });
      // A property that is a function keeps the object from being cloned, too.
      this.toJSON = () => toJSON(this);
    },
  });
}

/** @param {any} object */
function isFreed(object) {
  return object.__wbg_ptr === 0;
}
