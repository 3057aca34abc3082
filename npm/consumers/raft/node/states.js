// Generates values for a machine's `state`, and compares them.

import { inspect } from "node:util";

const VIEWS = [
  ...[Int8Array, Uint8ClampedArray, Int16Array, Uint16Array, Int32Array, Uint32Array, BigUint64Array],
  ...[Float16Array, Float32Array],
];

/** Returns a state that depends only on the seed. It may have cycles and shared objects. */
export function generate(seed) {
  const below = (end) => ((seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0) >>> 8) % end;
  const pick = (list) => list[below(list.length)];
  const keys = ["a", "b", "7", "0", "", "__proto__", "__proto___", "constructor", "then", "\ud800", "é<\n"];
  const numbers = [0, -0, NaN, Infinity, -Infinity, 5e-324, 0.1, 2 ** 53, -1, 0n, -(10n ** 30n)];
  const made = [];
  const define = (object, key, value) => {
    Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
  };
  const containers = [
    [() => ({}), (it, next) => define(it, pick(keys), next())],
    [() => Object.create(null), (it, next) => define(it, pick(keys), next())],
    [() => [], (it, next) => (it[it.length + pick([0, 0, 0, 1, 50, 2e7])] = next())],
    [() => new Map(), (it, next) => it.set(next(), next())],
    [() => new Set(), (it, next) => it.add(next())],
  ];
  const leaves = [
    () => pick([...numbers, ...keys, undefined, null, true, false]),
    () => pick(numbers),
    () => new Date(pick([0, -8.64e15, 1e12 + below(1000)])),
    () => Buffer.from(pick(keys)),
    // The bytes around a view differ between two calls.
    () => crypto.getRandomValues(new Uint8Array(9)).fill(below(256), 2, 5).subarray(2, 5),
    () => new Float64Array([Math.random(), below(9) / 7]).subarray(1),
    () => pick([BigInt64Array.of(-1n), Uint8Array.of(1, 2).buffer, new DataView(new ArrayBuffer(3), 1)]),
    () => new (pick(VIEWS))(Uint8Array.from({ length: pick([0, 8, 8, 2400]) }, () => below(256)).buffer),
    () => pick(made),
  ];
  function container(depth) {
    const [create, add] = pick(containers);
    const it = create();
    made.push(it);
    const next = () => (below(4) < depth ? container(depth - 1) : pick(leaves)());
    for (let count = below(6); count > 0; count--) add(it, next);
    return it;
  }
  return container(3);
}

/** Lists all that a program can observe of a value: types, contents, order, and which objects are the same. */
export function observe(value, seen = new Map()) {
  if (typeof value !== "object" || value === null) return inspect(value);
  if (seen.has(value)) return seen.get(value);
  seen.set(value, seen.size);
  const type = Object.getPrototypeOf(value)?.constructor.name;
  if (ArrayBuffer.isView(value)) return [type, ...new Uint8Array(value.buffer, value.byteOffset, value.byteLength)];
  if (value instanceof ArrayBuffer || value instanceof Date) return inspect(value);
  const entries = value instanceof Map || value instanceof Set ? [...value.entries()] : Object.entries(value);
  return [type, Array.isArray(value) && value.length, ...entries.flat().map((it) => observe(it, seen))];
}
