// Selections follow their blocks, and cursors keep their places.

import assert from "node:assert/strict";
import { test } from "node:test";

import { splitBlock } from "prosemirror-commands";
import { NodeSelection, Plugin } from "prosemirror-state";
import { readNode, toCursor, toPosition } from "quorate/prosemirror";

import { command, doc, edit, find, h2, li, p, row, rule, schema, table, ul } from "../rich-text/kit.js";
import { openPeers } from "../rich-text/peers.js";
import { Typist } from "../rich-text/random.js";

const moveDown = command((tr) => tr.insert(tr.doc.content.size, tr.doc.firstChild).delete(0, tr.doc.child(0).nodeSize));
const moveUp = command((tr) => {
  const { lastChild, content } = tr.doc;
  return tr.delete(content.size - lastChild.nodeSize, content.size).insert(0, lastChild);
});

test("a selection follows its block, also among equal ones", async () => {
  for (const block of [p("ab"), ul(li("ab"), li("ab")), table(row("ab", "ab")), rule()]) {
    for (const pattern of ["|ab", "ab|", "b", undefined]) {
      const { views, sync, close } = await openPeers(doc(block, h2("other"), "end"));
      const [view, other] = views;
      if (pattern && block.textContent) edit(view, pattern);
      else view.dispatch(view.state.tr.setSelection(NodeSelection.create(view.state.doc, 0)));
      const { from, to, constructor } = view.state.selection;
      for (const move of [moveDown, moveUp]) {
        edit(other, "", move);
        sync();
        const [now, shift] = [view.state.selection, move === moveDown ? 12 : 0];
        assert.deepEqual([now.from, now.to, now.constructor], [from + shift, to + shift, constructor], `${block}`);
      }
      close();
    }
  }
});

test("a drag carries nothing once its block was deleted", async () => {
  const { views, sync } = await openPeers(doc("a", rule(), "b"));
  const node = NodeSelection.create(views[0].state.doc, 0);
  views[0].dragging = { slice: node.content(), move: true, node };
  views[1].dispatch(views[1].state.tr.delete(0, 3));
  sync();
  assert.equal(views[0].dragging.slice.size, 0);
});

test("cursors stay around their character in other editors and on a server", async () => {
  for (let seed = 0; seed < 4; seed++) {
    const typist = new Typist(seed, true);
    const { views, texts, docs, sync, close } = await openPeers(typist.document(), { seed });
    const start = views[0].state.doc;
    const anchors = find(start, (node) => node.isText).map(({ node, position }) => ({
      letter: node.text[0],
      cursors: [toCursor(texts[0], start, position), toCursor(texts[0], start, position + 1, "left")],
    }));
    for (let step = 0; step < 60; step++) typist.act(typist.pick(views));
    sync();
    docs[1].prune();
    views[1].destroy();
    await null;
    for (const [peer, node] of [views[0].state.doc, readNode(texts[1], schema)].entries()) {
      for (const { letter, cursors } of anchors) {
        const range = cursors.map((cursor) => toPosition(texts[peer], node, cursor));
        assert.equal(node.textBetween(...range), typist.deleted.has(letter) ? "" : letter);
      }
    }
    assert.throws(() => toCursor(texts[0], start, -1), { code: "bad-argument" });
    close();
  }
});

test("a plugin resolves cursors in a state that the text lacks, without reading the text again", async (t) => {
  const { views, texts, sync } = await openPeers(doc("aaa"));
  const [{ state }, [text]] = [views[0], texts];
  const cursors = ["left", "right"].map((stick) => toCursor(text, state.doc, 2, stick));
  const resolve = (node) => cursors.map((cursor) => toPosition(text, node, cursor));
  const plugin = new Plugin({ state: { init: () => [], apply: (tr) => resolve(tr.doc) } });
  views[0].updateState(state.reconfigure({ plugins: [plugin, ...state.plugins] }));
  const reads = t.mock.method(text, "toDelta").mock;
  edit(views[0], "a|aa", "a");
  assert.deepEqual(plugin.getState(views[0].state), [2, 3]);
  edit(views[1], "|aaa", splitBlock);
  sync();
  assert.deepEqual([plugin.getState(views[0].state), reads.callCount()], [[4, 5], 0]);
});
