// Concurrent edits of rich text in jsdom: the scenarios, and seeded commands on three editors.

import assert from "node:assert/strict";
import { mock, test } from "node:test";

import { fixTables } from "prosemirror-tables";
import { isRemote, readNode, redo, undo } from "quorate/prosemirror";

import { holdBack, olderSchema, schema } from "../rich-text/kit.js";
import { openPeers } from "../rich-text/peers.js";
import { Typist, lettersOf } from "../rich-text/random.js";
import { SCENARIOS, play } from "../rich-text/scenarios.js";

const SEEDS = Math.ceil(0.4 * Number(process.env.QUORATE_EFFORT ?? 5));

// The time takes part in ordering concurrent edits, so a seed needs a fixed clock.
mock.timers.enable({ apis: ["Date"], now: Date.UTC(2026, 0) });

for (const [title, scenario] of Object.entries(SCENARIOS)) {
  test(title, async () => {
    const [, , , right, limits = [], otherSchema] = scenario;
    for (let seed = 0; seed < 6; seed++) {
      const [one, other] = await play(openPeers, scenario, seed);
      assert.ok(otherSchema || one.eq(other));
      assert.ok([...right, ...limits].some(one.eq, one), `${one}`);
    }
  });
}

/** Leaves out what an edit may change in passing: hidden marks and embeds, demoted blocks, and the padding of rows. */
function outline(node) {
  if (node.isTextblock) return `"${lettersOf(node).join("")}"`;
  return `${node.type.name}(${node.children.map(outline)})`.replace(/(,?table_(cell|header)\(""\))+\)$/, ")");
}

async function run(seed, { hasObjects, hasUndo, lags, third = schema }, prunes) {
  const typist = new Typist(seed, hasObjects);
  const settings = { schemas: [schema, schema, third], seed, options: () => ({ groupWithin: 0 }) };
  const { docs, texts, views, send, sync, close } = await openPeers(typist.document(), settings);
  const check = (peer) => {
    const { state } = views[peer];
    state.doc.check();
    assert.deepEqual(state.doc.toJSON(), readNode(texts[peer], state.schema).toJSON());
    assert.equal(fixTables(state), undefined);
  };
  for (let step = 0; step < 120; step++) {
    const peer = typist.below(3);
    const view = views[peer];
    const before = view.state.doc;
    const action = typist.below(6);
    if (action === 0) send((peer + 1 + typist.below(2)) % 3, peer);
    else if (lags) {
      const { plugins } = view.state;
      const release = holdBack(view, isRemote);
      send((peer + 1) % 3, peer);
      typist.act(view);
      typist.act(view);
      release();
      view.updateState(view.state.reconfigure({ plugins }));
      await null;
    } else if (hasUndo && action === 1) {
      typist.pick([undo, undo, redo])(view.state, view.dispatch);
      for (const letter of lettersOf(before)) if (!`${texts[peer]}`.includes(letter)) typist.deleted.add(letter);
    } else {
      const intended = typist.act(view);
      // Unknown parents can separate what an older editor joins.
      const describe = view.state.schema === schema ? outline : lettersOf;
      assert.deepEqual(describe(view.state.doc), describe(intended));
    }
    if (prunes) docs[peer].prune();
    check(peer);
  }
  sync();
  for (const [peer, { state }] of views.entries()) {
    check(peer);
    assert.deepEqual(texts[peer].toDelta(), texts[0].toDelta());
    assert.deepEqual(typist.judge(state.doc), { lost: [], doubled: [] });
  }
  const result = texts[0].toDelta();
  close();
  return result;
}

const KINDS = {
  "text and lists": {},
  "tables and embeds": { hasObjects: true },
  undo: { hasObjects: true, hasUndo: true },
  "views that lag": { hasObjects: true, lags: true },
  "an older schema": { hasObjects: true, third: olderSchema },
};

for (const [title, kind] of Object.entries(KINDS)) {
  for (let seed = 0; seed < SEEDS; seed++) {
    test(`random commands with ${title}, seed ${seed}`, async () => {
      assert.deepEqual(await run(seed, kind, true), await run(seed, kind, false));
    });
  }
}

test("an edit beside a deleted row that holds typing and a new cell adds no column", () => run(27, KINDS.undo, true));
