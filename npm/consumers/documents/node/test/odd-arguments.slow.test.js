// Every method of a document and what is in it, called with what makes no sense: it is refused with a sentence, and
// nothing has changed.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, GCounter, OrSet, QuorateError, init } from "quorate";

before(() => init());

const CALLS = 6_000;
const ROUND = 60;

/** What the package has for itself, and what ends an object. */
const inner = /^(constructor|free|read|write|texts|open|__.*)$/;
const innerOfPresence = /^(relay|encode|apply|forget)$/;

/** Numbers that are the same in each run. */
function numbers(seed) {
  return (below) => {
    seed = (Math.imul(seed, 1_103_515_245) + 12_345) >>> 0;
    return (seed >>> 8) % below;
  };
}

const circle = {};
circle.circle = circle;
class Own {
  field = 1;
}

const odd = [
  ...[undefined, null, true, 5n, Symbol("s"), () => 1, NaN, Infinity, 0, -1, 1.5, 2 ** 31, 2 ** 32, 2 ** 53, 1e300],
  ...["", "a", "\0a", "\ud800", "x".repeat(70_000), "-1", "__proto__", "constructor", "abc", "ff".repeat(20)],
  ...[[], [undefined], new Array(3), {}, { a: undefined }, { toJSON: 5 }, { n: NaN }, { b: new Uint8Array(2) }, circle],
  ...[Object.create(null), JSON.parse('{ "__proto__": 1 }'), new Proxy({}, {}), new Own(), new Error("e")],
  ...[new Date(NaN), new Map(), new Set(), /x/, Promise.resolve(1), Object("boxed"), Object(1)],
  ...[new Uint8Array(), new Uint8Array(500).fill(255), new Float64Array(2), new DataView(new ArrayBuffer(3))],
  ...[new ArrayBuffer(4), new Uint8Array(new SharedArrayBuffer(4)), { node: -1 }, { name: 5 }],
];

/** The names of all that can be called. */
function methods(object) {
  const names = new Set();
  for (let it = object; it !== Object.prototype; it = Object.getPrototypeOf(it)) {
    for (const name of Object.getOwnPropertyNames(it)) if (!inner.test(name)) names.add(name);
  }
  const isInner = (name) => object.constructor.name === "Presence" && innerOfPresence.test(name);
  return [...names].filter((name) => typeof object[name] === "function" && !isInner(name));
}

test("odd arguments are refused, and change nothing", () => {
  const below = numbers(1);
  const pick = (all) => all[below(all.length)];
  let refused = 0;
  for (let call = 0; call < CALLS; call += ROUND) {
    const doc = new Doc();
    doc.on("change", () => {});
    doc.on("update", () => {});
    doc.list("l").push(1, 2);
    const map = doc.list("l").pushMap({ a: 1 });
    const containers = [map, doc.map("m"), doc.list("l"), doc.set("s"), doc.counter("c"), doc.flag("f")];
    const others = [doc, doc.presence, doc.keepHistory(), new OrSet({ node: 1 }), new GCounter({ node: 1 })];
    for (let turn = 0; turn < ROUND; turn++) {
      const object = pick([...containers, ...others]);
      const name = pick(methods(object));
      const valid = [0, 1, "k", doc.list("l").idOf(0), doc.encode(), doc.version()];
      const parameters = Array.from({ length: below(4) }, () => pick(below(5) > 0 ? odd : valid));
      const was = JSON.stringify(doc);
      const what = `call ${call + turn}, ${object.constructor.name}.${name}`;
      try {
        object[name](...parameters);
      } catch (error) {
        assert.ok(error instanceof QuorateError, `${what}: ${error.stack}`);
        assert.equal(JSON.stringify(doc), was, `${what} changed something: ${error.message}`);
        refused++;
      }
      assert.equal(JSON.stringify(Doc.load(doc.encode())), JSON.stringify(doc), what);
    }
  }
  assert.ok(refused > CALLS / 4, `${refused} calls were refused`);
});

test("bytes whose buffer was sent away are refused, and the document goes on", () => {
  const doc = new Doc();
  const views = [new Uint8Array(8), new DataView(new ArrayBuffer(8))];
  structuredClone(0, { transfer: views.map(({ buffer }) => buffer) });
  for (const view of views) assert.throws(() => doc.apply(view), { code: "bad-bytes" });
  doc.list("l").push(1);
  assert.deepEqual(doc.toJSON(), { l: [1] });
});
