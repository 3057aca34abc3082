// The report of a merge is the same plain data, however long its lists are.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

import { OrSet, init } from "quorate";

await init();

const UNUSUAL = ["", "\0", "\0\0a", '"', "\\", "\n", "é", "€", "\ufffd", "😀"];
const byBytes = (one, other) => Buffer.compare(Buffer.from(one), Buffer.from(other));
const element = (index) => (index < UNUSUAL.length ? UNUSUAL[index] : `${index * 7919}${UNUSUAL[index % 10]}the rest`);

for (const count of [1, 256, 257, 3000]) {
  test(`a merge of ${count} elements reports each of them, and each removal`, () => {
    const [first, second, reader] = [1, 2, 3].map((node) => new OrSet({ node, incarnation: 2 ** 40 + node }));
    const elements = Array.from({ length: count }, (_, index) => element(index));
    const half = Math.floor(count / 2);
    const dots = elements.map((it, index) => (index < half ? first : second).add(it));
    first.merge(second);
    const sorted = elements.toSorted(byBytes);
    const nothing = { added: [], removed: [], inserted: [], killed: [], recordsPruned: 0 };

    const expected = { ...nothing, added: sorted, inserted: dots, newEvents: count };
    const copies = [(it) => it, structuredClone, (it) => JSON.parse(JSON.stringify(it)), Object.freeze];
    for (const copy of copies) assert.deepEqual(copy(new OrSet({ node: 4 }).merge(first)), expected);

    const additions = reader.merge(first);
    assert.deepEqual(reader.values(), sorted);
    first.clear();
    const removals = reader.merge(first);
    reader.free();
    assert.deepEqual(removals, { ...nothing, removed: sorted, killed: dots, newEvents: 1 });
    assert.equal(removals.removed, removals.removed);
    additions.added = ["replaced"];
    assert.deepEqual(additions, { ...expected, added: ["replaced"] });
  });
}

test("long strings arrive whole, wherever their first other character is", () => {
  const set = new OrSet({ node: 1 });
  const texts = [99, 100, 101, 3000].flatMap((length) => {
    const ascii = "a".repeat(length);
    return [ascii, `é${ascii}`, `${ascii}é`, `${ascii}😀`, `${ascii}€${ascii}`];
  });
  for (const text of texts) set.add(text);
  assert.deepEqual(set.values(), texts.toSorted(byBytes));
  assert.throws(() => set.add(`${"a".repeat(200)}\ud800`), { code: "bad-argument" });
});

test("`init` does not make Node load its HTTP client", () => {
  const program = `
    for (const name of ["Request", "Response"]) {
      Object.defineProperty(globalThis, name, { get: () => console.log(name) });
    }
    await (await import("quorate")).init();
    console.log("loaded");`;
  const options = { cwd: new URL(".", import.meta.url), encoding: "utf8" };
  assert.equal(execFileSync(process.execPath, ["--input-type=module", "--eval", program], options), "loaded\n");
});
