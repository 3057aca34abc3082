// Containers and fitted blocks keep their shape through concurrent edits, and through the edits that follow.

import assert from "node:assert/strict";
import { test } from "node:test";

import { lift, setBlockType, splitBlock } from "prosemirror-commands";
import { splitListItem, wrapInList } from "prosemirror-schema-list";
import { addRowAfter } from "prosemirror-tables";
import { readNode, undo } from "quorate/prosemirror";

import { builder, command, doc, edit, li, ol, p, quote, row, schema, table, ul } from "../rich-text/kit.js";
import { openPeers } from "../rich-text/peers.js";

function assertMerged({ sync, views, texts }, expected) {
  sync();
  for (const node of [...views.map(({ state }) => state.doc), readNode(texts[0], schema)]) {
    assert.deepEqual(node.toJSON(), expected.toJSON());
  }
}

const quoteTable = command((tr, { $from }) => {
  const range = tr.doc.resolve($from.before(-3)).blockRange(tr.doc.resolve($from.after(-3)));
  return tr.wrap(range, [{ type: schema.nodes.blockquote }]);
});

for (const [place, around] of Object.entries({ document: doc, cell: (node) => doc(table(row(node))) })) {
  test(`a table in a ${place} stays whole if it is wrapped or unwrapped while it gains a row`, async () => {
    const peers = await openPeers(around(table(row("a"), row("b"))));
    const [one, other] = peers.views;
    edit(one, "a|", quoteTable);
    edit(other, "a|", addRowAfter);
    assertMerged(peers, around(quote(table(row("a"), row(""), row("b")))));
    edit(one, "", undo);
    edit(other, "b|", addRowAfter);
    assertMerged(peers, around(table(row("a"), row(""), row("b"), row(""))));
  });
}

test("a container keeps its attributes if it concurrently gets a new first line", async () => {
  const fromFive = builder("ordered_list", { order: 5 });
  const startAt = (order) => command((tr) => tr.setNodeAttribute(0, "order", order));
  for (const [action, expected] of [
    [splitBlock, fromFive(li("a"), li("b", "c"))],
    [startAt(1), ol(li("a"), li("bc"))],
  ]) {
    const peers = await openPeers(doc(ol(li("abc"))));
    edit(peers.views[0], "", startAt(5));
    edit(peers.views[1], "a|bc", splitListItem(schema.nodes.list_item));
    assertMerged(peers, doc(fromFive(li("a"), li("bc"))));
    edit(peers.views[1], "b|c", action);
    assertMerged(peers, doc(expected));
  }
});

test("a demoted block stays as the user saw it when they lift it", async () => {
  const peers = await openPeers(doc("a"));
  edit(peers.views[0], "a|", wrapInList(schema.nodes.bullet_list));
  edit(peers.views[1], "a|", setBlockType(schema.nodes.heading, { level: 2 }));
  assertMerged(peers, doc(ul(li("a"))));
  edit(peers.views[0], "a|", lift);
  assertMerged(peers, doc(p("a")));
  assert.deepEqual(peers.texts[0].toDelta(), [{ insert: "a\n" }]);
});
