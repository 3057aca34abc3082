// The functions of `docs/guides/trees.md`, under concurrent moves.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { Doc, init } from "quorate";
import { snapshot } from "quorate/snapshot";

await init();
const guide = readFileSync(join(process.env.QUORATE_ROOT ?? "../../../..", "docs/guides/trees.md"), "utf8");
const source = guide.match(/```js\n(.*?)```/s)[1].replace(/^import .*/gm, "");
const { move, parentsOf } = new Function("snapshot", `${source}; return { move, parentsOf };`)(snapshot);

const parentsIn = (doc) => parentsOf(snapshot(doc.list("nodes")));

/** Returns the nodes that a view shows, from the top level down, each with its parent. */
function shown(parents, parent = null) {
  return [...parents].filter((node) => node[1] === parent).flatMap((node) => [node, ...shown(parents, node[0])]);
}

test("no node vanishes, no move displaces another node, and all replicas show one tree", () => {
  let lifted = 0;
  for (let seed = 0; seed < 200; seed++) {
    let state = seed;
    const next = () => (state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0) >>> 16;
    const pick = (items) => items[next() % items.length];
    const docs = [1, 2, 3].map((node) => new Doc({ node }));
    const sync = (from, to) => to.apply(from.deltaSince(to.version()));
    const ids = Array.from({ length: 6 }, () => docs[0].list("nodes").pushMap({ title: "a node" }).id);
    for (const doc of docs) sync(docs[0], doc);

    for (let step = 0; step < 30; step++) {
      const [doc, id, parent, before] = [pick(docs), pick(ids), pick([...ids, null]), pick([...ids, undefined])];
      const expected = parentsIn(doc);
      if (move(doc, id, parent, before)) {
        expected.set(id, parent);
        const order = snapshot(doc.list("nodes")).ids;
        assert.equal(order[order.indexOf(id) + 1], before === id ? undefined : before);
      }
      assert.deepEqual(parentsIn(doc), expected, `seed ${seed}`);
      if (step % 3 === 0) sync(pick(docs), doc);
      const [nodes, parents] = [snapshot(doc.list("nodes")), parentsIn(doc)];
      assert.equal(shown(parents).length, ids.length, `seed ${seed}`);
      lifted += nodes.ids.filter((node, index) => nodes[index].parent && parents.get(node) === null).length;
    }
    for (const to of [...docs, ...docs]) for (const from of docs) sync(from, to);
    for (const doc of docs) assert.deepEqual(shown(parentsIn(doc)), shown(parentsIn(docs[0])), `seed ${seed}`);
    for (const doc of docs) doc.free();
  }
  assert.ok(lifted > 100, `only ${lifted} cycles were seen`);
});
