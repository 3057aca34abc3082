// Typing stays in its own line and cell. Every word names the line that it was typed in.

import assert from "node:assert/strict";
import { mock, test } from "node:test";

import { splitBlock } from "prosemirror-commands";
import { splitListItem } from "prosemirror-schema-list";
import { TextSelection } from "prosemirror-state";
import { addColumnAfter, addRowAfter, deleteColumn, deleteRow } from "prosemirror-tables";
import { readNode, redo, undo, writeNode } from "quorate/prosemirror";

import { command, doc, edit, find, h2, li, linesOf, marked, p, row, schema, table, ul } from "../rich-text/kit.js";
import { openPeers } from "../rich-text/peers.js";
import { Typist } from "../rich-text/random.js";

const SEEDS = Number(process.env.QUORATE_EFFORT ?? 5);
const options = () => ({ groupWithin: 0 });
const insert = (string) => command((tr) => tr.insertText(string));
const caretAt = (position) => command((tr) => tr.setSelection(TextSelection.create(tr.doc, position)));
const blocksOf = (root) => find(root, (node) => node.isTextblock);
const namesIn = (node) => new Set(node.textContent.match(/\w+(?=:)/g));
const enter = (...all) => splitListItem(schema.nodes.list_item)(...all) || splitBlock(...all);

mock.timers.enable({ apis: ["Date"], now: Date.UTC(2026, 0) });

function assertMerged({ sync, views, texts }, expected) {
  sync();
  for (const node of [...views.map(({ state }) => state.doc), readNode(texts[0], schema)]) {
    assert.equal(`${node}`, `${expected}`);
  }
}

/** Types a word at the start or the end of a line that has a name, and returns it. */
function typeWord(view, random) {
  const { node, position } = random.pick(blocksOf(view.state.doc).filter((it) => it.node.textContent));
  const word = `${[...namesIn(node)][0]}:${random.word(1)} `;
  edit(view, "", caretAt(position + 1 + random.pick([0, 0, node.content.size])), random.pick([word, insert(word)]));
  return word;
}

for (let seed = 0; seed < SEEDS; seed++) {
  test(`lines that are added and undone, seed ${seed}`, async () => {
    const random = new Typist(seed);
    const start = doc(h2("a: "), ul(li("b: ")), "c: ", table(row("d: ")), "e: ");
    const { views, docs, send, sync, close } = await openPeers(start, {
      schemas: Array(3).fill(schema),
      seed,
      options,
    });
    const typed = [];
    for (let step = 0; step < 80; step++) {
      const peer = random.below(3);
      const [view, other] = [views[peer], views[(peer + 1) % 3]];
      const { node, position } = random.pick(blocksOf(view.state.doc));
      const end = caretAt(position + 1 + node.content.size);
      const name = `n${step}: `;
      const action = random.below(12);
      if (action < 3) send(peer, (peer + 1 + random.below(2)) % 3);
      else if (action < 8) typed.push(typeWord(view, random));
      else if (action < 10) edit(view, "", end, enter, name);
      else if (action < 11) view.dispatch(view.state.tr.insert(position, p(name)));
      else {
        edit(view, "", end, enter);
        sync();
        edit(other, "", caretAt(view.state.selection.head), name);
        edit(view, "", insert(name));
        sync();
        const before = view.state.doc.textContent;
        // An Enter that has to stay is skipped, so the second undo also reverts an earlier edit.
        edit(view, "", undo);
        if (undo(view.state, view.dispatch)) edit(view, "", redo);
        assert.equal(view.state.doc.textContent, before.replace(name, ""));
      }
      docs[peer].prune();
    }
    sync();
    const names = blocksOf(views[0].state.doc).map(({ node }) => [...namesIn(node)]);
    for (const line of names) assert.equal(line.length, 1, `${names.join(" | ")}`);
    assert.equal(new Set(names.flat()).size, names.length);
    for (const word of typed) assert.ok(views[0].state.doc.textContent.includes(word), word);
    close();
  });

  test(`rows and columns that are deleted, seed ${seed}`, async () => {
    const random = new Typist(seed);
    const rows = [..."01234"].map((number) => row(...[..."abcde"].map((column) => `${column}${number}: `)));
    const { views, texts, sync, close } = await openPeers(doc("above: ", table(...rows), "below: "), { seed });
    const cellsOf = (root) => find(root, (node) => node.type === schema.nodes.table_cell);
    for (let round = 0; round < 3; round++) {
      const [deleter, typist] = round % 2 ? views : views.toReversed();
      const { position } = random.pick(cellsOf(deleter.state.doc));
      edit(deleter, "", caretAt(position + 2), random.pick([deleteRow, deleteColumn]));
      const typed = Array.from({ length: 6 }, () => typeWord(typist, random));
      const remaining = deleter.state.doc.textContent.match(/\w+: /g);
      const expected = linesOf(typist.state.doc).filter((line) => remaining.some((it) => line.includes(it)));
      sync();
      const merged = views[0].state.doc;
      assert.ok(merged.eq(views[1].state.doc) && merged.eq(readNode(texts[0], schema)));
      const shown = [merged.firstChild, merged.lastChild, ...cellsOf(merged).map(({ node }) => node)];
      for (const line of expected)
        assert.ok(
          shown.some(({ textContent }) => textContent === line),
          `${line}: ${merged}`,
        );
      for (const word of typed) assert.ok(merged.textContent.includes(word), word);
      const columns = {};
      for (const { node, position } of cellsOf(merged)) {
        const [, column] = node.textContent.match(/([a-e])\d: /) ?? [];
        const index = merged.resolve(position).index();
        if (column) assert.equal((columns[column] ??= index), index, `${merged}`);
      }
    }
    close();
  });

  test(`whole documents that are written, seed ${seed}`, async () => {
    const random = new Typist(seed);
    const length = seed % 5 ? 12 : 450;
    const lines = Array.from({ length }, (_, line) => `l${line}: the same old words `);
    const build = ([a, b, c, d, e, ...rest]) => doc(h2(a), table(row(b, c), row(d, e)), ul(li(...rest)));
    const { views, texts, sync, close } = await openPeers(build(lines), { seed });
    const edited = lines.flatMap((line, index) => [
      ...(index > 4 && random.below(4) === 0 ? [`n${index}: the same old words `] : []),
      line.replace("old", random.pick(["new", "older", seed % 5 ? "old" : "", "quite different"])),
    ]);
    const target = build(edited);
    if (seed % 2) writeNode(texts[0], target);
    else views[0].dispatch(views[0].state.tr.replaceWith(0, views[0].state.doc.content.size, target.content));
    const typed = Array.from({ length: 10 }, () => typeWord(views[1], random));
    sync();
    const merged = views[0].state.doc;
    for (const { node } of blocksOf(merged)) assert.equal(namesIn(node).size, 1, node.textContent);
    for (const word of typed) assert.ok(merged.textContent.includes(word));
    assert.equal(`${merged}`.replace(/\w+:\S /g, ""), `${target}`);
    close();
  });

  test(`any document can replace any other, seed ${seed}`, async () => {
    const random = new Typist(seed, true);
    const { views, texts, close } = await openPeers(random.document(), { schemas: Array(3).fill(schema), seed });
    for (let round = 0; round < 6; round++) {
      for (let step = 0; step < 15; step++) random.act(random.pick(views));
      const target = views[2].state.doc;
      writeNode(texts[0], target, { overwrite: true });
      views[1].dispatch(views[1].state.tr.replaceWith(0, views[1].state.doc.content.size, target.content));
      for (const text of texts) assert.deepEqual(readNode(text, schema).toJSON(), target.toJSON());
    }
    close();
  });
}

test("writing a document keeps concurrent edits through splits, wraps and deleted columns", async () => {
  for (const [start, target, place, expected] of [
    [doc("one two three"), doc("one two", "three"), "th|ree", doc("one two", "thXree")],
    [doc("one two", "three"), doc("one two three"), "th|ree", doc("one two thXree")],
    [doc("a", "one", "b"), doc("c", ul(li(p(marked("one")))), "d"), "o|ne", doc("c", ul(li(p(marked("oXne")))), "d")],
    [
      doc(table(row("a", "0", "0"), row("b", "1", "0"))),
      doc(table(row("0", "0"), row("1", "0"))),
      "1|",
      doc(table(row("0", "0"), row("1X", "0"))),
    ],
    [
      doc(table(row("Cost", "Due"), row("0", "0"))),
      doc(table(row("Due"), row("0"))),
      "0|",
      doc(table(row("Due"), row("0X"))),
    ],
    [doc(table(row("5", "6", "7"))), doc(table(row("6", "7", "8"))), "6|", doc(table(row("6", "7X", "8")))],
    [doc(table(row("5", ""))), doc(table(row("", "5"))), "5|", doc(table(row("X", "5")))],
  ]) {
    const peers = await openPeers(start);
    writeNode(peers.texts[0], target);
    edit(peers.views[1], place, "X");
    assertMerged(peers, expected);
  }
});

test("writing a document costs its difference, and keeps marks that the schema lacks", async () => {
  const lines = Array.from({ length: 500 }, (_, line) => `line ${line}`);
  const { docs, texts } = await openPeers(doc("first", ...lines, "last"));
  texts[0].format(10, 3, { unknown: true });
  const version = docs[0].version();
  writeNode(texts[0], doc("one", ...lines, "two"));
  assert.ok(docs[0].deltaSince(version).length < 200);
  assert.deepEqual(texts[0].toDelta()[1].attributes, { unknown: true });
});

test("a revived column can be edited, deleted and restored", async () => {
  for (const [actions, ...expected] of [
    [["X|", "Y"], row("a", "", "c"), row("d", "XY", "f")],
    [["", caretAt(9), "Y"], row("a", "Y", "c"), row("d", "X", "f")],
    [["a", addRowAfter], row("a", "", "c"), row("", "", ""), row("d", "X", "f")],
    [["X", deleteColumn], row("a", "c"), row("d", "f")],
    [["X", insert("")], row("a", "", "c"), row("d", "", "f")],
    [["", undo], row("a", "b", "c"), row("d", "eX", "f")],
  ]) {
    const peers = await openPeers(doc(table(row("a", "b", "c"), row("d", "e", "f"))), { options });
    edit(peers.views[0], "b", deleteColumn);
    edit(peers.views[1], "e|", "X");
    peers.sync();
    assert.equal(peers.views[1].state.selection.$head.nodeBefore.text, "X");
    edit(peers.views[0], ...actions);
    assertMerged(peers, doc(table(...expected)));
  }
});

test("undo keeps a block or column that has someone else's text, but joins a split block", async () => {
  const addTable = command((tr) => tr.insert(4, table(row("", "own"))));
  for (const [start, actions, position, expected] of [
    [doc("ab", h2("c")), ["ab|", enter], 5, doc("ab", "X", h2("c"))],
    [doc(ul(li("ab")), "c"), ["ab|", enter], 9, doc(ul(li("ab"), li("X")), "c")],
    [doc("ab", "c"), ["", addTable], 8, doc("ab", table(row("X", "")), "c")],
    [doc(table(row("a"), row("b"))), ["a", addColumnAfter], 9, doc(table(row("a", "X"), row("b", "")))],
    [doc("ab"), ["a|b", enter], 2, doc("aXb")],
  ]) {
    const peers = await openPeers(start, { options });
    edit(peers.views[0], ...actions);
    peers.sync();
    edit(peers.views[1], "", caretAt(position), "X");
    peers.sync();
    undo(peers.views[0].state, peers.views[0].dispatch);
    assertMerged(peers, expected);
  }
});

test("positions do not grow with the number of lines that are appended or prepended", async () => {
  for (const actions of [
    ["ab", enter],
    [caretAt(1), "ab", enter],
    [caretAt(1), enter, caretAt(1), "ab"],
    [caretAt(1), "a"],
  ]) {
    for (const start of [doc(p()), doc("end")]) {
      const { views, texts } = await openPeers(start);
      for (let line = 0; line < 60; line++) edit(views[0], "", ...actions);
      for (let index = 0; index < texts[0].length; index++) assert.ok(texts[0].cursor(index).length < 80);
    }
  }
});
