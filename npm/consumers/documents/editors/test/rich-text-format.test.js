// How documents are stored in a text, and how a text is read that is invalid, hostile or of another schema.

import assert from "node:assert/strict";
import { test } from "node:test";

import { getSchema } from "@tiptap/core";
import Image from "@tiptap/extension-image";
import { TableKit } from "@tiptap/extension-table";
import TextAlign from "@tiptap/extension-text-align";
import { TextStyleKit } from "@tiptap/extension-text-style";
import StarterKit from "@tiptap/starter-kit";
import { splitBlock } from "prosemirror-commands";
import { Schema } from "prosemirror-model";
import { Doc } from "quorate";
import { collaborate, readNode, writeNode } from "quorate/prosemirror";

import { builder, code, command, createView, doc, edit, h2, image, li, marked, olderSchema } from "../rich-text/kit.js";
import { p, quote, row, rule, schema, table, ul } from "../rich-text/kit.js";
import { openPeers } from "../rich-text/peers.js";
import { Typist, lettersOf } from "../rich-text/random.js";

const OBJECT = "\ufffc";
const deltaOf = (parts) =>
  parts.map((part) =>
    part.at(1)?.constructor === Object ? { insert: part[0], attributes: part[1] } : { insert: part },
  );
const extended = (nodes) => new Schema({ ...schema.spec, nodes: schema.spec.nodes.append(nodes) });

/** Each part is a string, or a string with its attributes. */
function textOf(...parts) {
  const text = new Doc().text("body");
  text.applyDelta(deltaOf(parts));
  return text;
}

async function open(text, schema) {
  return createView(schema, [collaborate(text)]);
}

test("the stored format", () => {
  const list = builder("ordered_list", { order: 3 })(li("c"), li("d"));
  const inline = [marked("a"), marked("b", "comment", { id: 1 }), image()];
  const node = doc(h2(...inline), list, ul(li("e")), ul(li("f")), code("g\nh"), rule(), table(row("i")), "j");
  const text = textOf(["old", { unknown: 1 }], "\n");
  writeNode(text, node);
  const fence = ($fence, ...$parents) => [OBJECT, { $fence, $parents }];
  const expected = deltaOf([
    ["a", { strong: true }],
    ["b", { "comment:38o0c92n1a463": { id: 1 } }],
    [OBJECT, { $embed: { type: "image", attrs: { src: "a.png", alt: null, title: null } } }],
    ["\n", { $block: "heading", "$block:level": [2] }],
    ...["c", ["\n", { $parents: [["ordered_list", { order: 3 }], "+list_item"] }]],
    ...["d", ["\n", { $parents: ["ordered_list", "+list_item"] }]],
    ...["e", ["\n", { $parents: ["bullet_list", "+list_item"] }]],
    ...["f", ["\n", { $parents: ["+bullet_list", "+list_item"] }]],
    ...["g\u2028h", ["\n", { $block: "code_block" }]],
    ["\n", { $block: "horizontal_rule" }],
    fence("open", "+table"),
    fence("open", "table", "+table_row"),
    fence("open", "table", "table_row", "+table_cell"),
    ...["i", ["\n", { $parents: ["table", "table_row", "table_cell"] }]],
    fence("close", "table", "table_row", "table_cell"),
    fence("close", "table", "table_row"),
    fence("close", "table"),
    "j\n",
  ]);
  assert.deepEqual(text.toDelta(), expected);
  assert.ok(readNode(text, schema).eq(node));
});

test("plain text is a document, and stays plain", async () => {
  const text = textOf("ab\n\ncd");
  writeNode(text, doc("ab", p(), "cd"));
  edit(await open(text, schema), "c|d", "😀", splitBlock);
  assert.deepEqual(text.toDelta(), [{ insert: "ab\n\nc😀\nd" }]);
  for (const call of [() => readNode(text), () => writeNode(text, p()), () => collaborate("body")]) {
    assert.throws(call, { code: "bad-argument" });
  }
});

test("a fitted structure is stored only when the user edits it", async () => {
  const text = textOf("ab\ncd", ["\n", { $parents: ["list_item"], $block: "heading" }]);
  const view = await open(text, schema);
  edit(view, "a|b", splitBlock);
  assert.equal(`${view.state.doc.lastChild}`, 'ordered_list(list_item(paragraph("cd")))');
  assert.deepEqual(text.toDelta().at(-1).attributes.$parents, ["list_item"]);
  edit(view, "c|d", splitBlock);
  assert.deepEqual(text.toDelta().at(-1).attributes.$parents, ["ordered_list", "list_item"]);
});

test("an older schema keeps what it cannot show, also where it edits", async () => {
  const start = doc(h2("ab"), quote(p(marked("cd", "em"), image())), quote("ef"), table(row("gh", "ij")));
  const { views, sync } = await openPeers(start, { schemas: [schema, olderSchema] });
  for (const place of ["a|b", "c|d", "e|f", "gh|", "|ij"]) edit(views[1], place, "X", splitBlock);
  edit(views[1], "|gh", splitBlock);
  sync();
  const cells = [builder("table_cell")(p(), "ghX", p()), builder("table_cell")("X", "ij")];
  const quotes = [quote(p(marked("cX", "em")), p(marked("d", "em"), image())), quote("eX", "f")];
  const expected = doc(h2("aX"), h2("b"), ...quotes, table(builder("table_row")(...cells)));
  assert.deepEqual(views[0].state.doc.toJSON(), expected.toJSON());
});

test("attributes of the top node, marks on blocks, inline nodes with content and empty containers", async () => {
  const rich = extended({
    doc: { content: "block+", marks: "_", attrs: { lang: { default: "en" } } },
    note: { inline: true, group: "inline", content: "text*", toDOM: () => ["span", 0] },
    slot: { group: "block", content: "block*", toDOM: () => ["div", 0] },
  });
  const { views, sync } = await openPeers(doc("ab", quote("cd")), { schemas: [rich, rich] });
  for (const change of [
    (tr) => tr.setDocAttribute("lang", "nb"),
    (tr) => tr.addNodeMark(0, rich.mark("em")).addNodeMark(4, rich.mark("comment", { id: 1 })),
    (tr) => tr.insert(2, rich.node("note", null, rich.text("n"))),
    (tr) => tr.insertText("o", 4),
    (tr) => tr.insert(0, rich.node("slot")),
    (tr) => tr.insert(1, rich.node("paragraph")),
    (tr) => tr.removeNodeMark(4, rich.mark("em")),
  ]) {
    const transaction = change(views[0].state.tr);
    views[0].dispatch(transaction);
    sync();
    for (const view of views) assert.deepEqual(view.state.doc.toJSON(), transaction.doc.toJSON());
  }
});

test("a top node with no room left shows all text", async () => {
  for (const content of ["paragraph", "text*", "heading paragraph"]) {
    const text = textOf("a\nb\nc\n");
    const view = await open(text, extended({ doc: { content } }));
    view.dispatch(view.state.tr.insertText("X", view.state.doc.content.size - Number(content !== "text*")));
    assert.deepEqual([view.state.doc.textContent, `${text}`], ["abcX", "a\nb\ncX\n"]);
  }
});

test("any markers give a valid document with all text, which follows deltas and can be edited", async () => {
  const strict = extended({
    doc: { content: "heading block+" },
    blockquote: { ...schema.nodes.blockquote.spec, content: "horizontal_rule code_block" },
  });
  const names = [...Object.keys(schema.nodes), "table", "table_row", "table_cell", "__proto__", 7, [], {}];
  for (let seed = 0; seed < 2 * (process.env.QUORATE_EFFORT ?? 5); seed++) {
    const typist = new Typist(seed, seed % 2 === 0);
    const text = textOf();
    const view = await open(text, seed % 2 ? strict : schema);
    const parent = () => [typist.pick(["", "+"]) + typist.pick(names), { colspan: 2, rowspan: typist.below(4) }];
    for (let step = 0; step < 30; step++) {
      const attributes = {
        $block: typist.pick(names),
        $embed: { type: typist.pick(names), attrs: typist.pick(names) },
        $fence: typist.pick(["open", "close", 1]),
        $parents: Array.from({ length: typist.below(5) }, parent),
      };
      text.insert(typist.below(text.length + 1), typist.word(1) + typist.pick(["\n", OBJECT]), attributes);
      if (step > 20) typist.act(view);
      view.state.doc.check();
      assert.deepEqual(view.state.doc.toJSON(), readNode(text, view.state.schema).toJSON(), `seed ${seed}`);
      assert.deepEqual(lettersOf(view.state.doc), lettersOf({ textContent: `${text}` }), `seed ${seed}`);
    }
  }
});

const tiptap = getSchema([StarterKit, Image, TableKit, TextStyleKit, TextAlign.configure({ types: ["paragraph"] })]);
const careless = extended({
  heading: { ...schema.nodes.heading.spec, attrs: { level: {} }, toDOM: ({ attrs }) => [`h${attrs.level}`, 0] },
  widget: {
    group: "block",
    attrs: {
      tag: { default: "div" },
      html: { default: {} },
      label: {},
      to: { default: null },
      color: { default: "red" },
    },
    toDOM: ({ attrs }) => [
      attrs.tag,
      attrs.html,
      ["a", { href: attrs.to, style: `color: ${attrs.color}` }, attrs.label],
    ],
  },
});
const URLS = ["javascript:evil", " \u0001JaVa\tScri\npt:evil", "data:text/html,evil", ["javascript:evil"]];
const widget = (name, value) => ["\n", { $block: "widget", "$block:label": ["x"], [`$block:${name}`]: [value] }];
const HOSTILE = [
  ...URLS.flatMap((url) => [
    ["x", { link: { href: url } }],
    [OBJECT, { $embed: { type: "image", attrs: { src: url } } }],
    ["\n", { $block: "image", "$block:src": [url] }],
    widget("to", url),
  ]),
  ...["1 evil", "999", 999, 1.999, ["evil"]].map((level) => ["\n", { $block: "heading", "$block:level": [level] }]),
  ["x", { link: { href: "/", title: { toString: "evil" } } }],
  ["x", { textStyle: { color: "red; font-family: evil" } }],
  ["\n", { "$block:textAlign": ["url(evil)"] }],
  widget("label", ["script", "evil"]),
  widget("label", 999),
  widget("color", "red; z-index: 999"),
  widget("tag", "script"),
  widget("html", { onclick: "evil" }),
  ["\n", { $parents: ["table", "table_row", ["table_cell", { colspan: 999e6, rowspan: 999e6 }]] }],
  ["\n", { $parents: ["table", "tableRow", ["tableCell", { colspan: -999, colwidth: ["evil"] }]] }],
  ["\n", { $parents: Array(10_000).fill("blockquote") }],
];

for (const [name, each] of Object.entries({ basic: schema, tiptap, careless })) {
  test(`hostile attributes are neither shown nor deleted, with the ${name} schema`, async () => {
    for (const part of HOSTILE) {
      const text = textOf("ab", part);
      const view = await open(text, each);
      view.state.doc.check();
      assert.doesNotMatch(view.dom.innerHTML, /evil|script|999/);
      assert.doesNotMatch(JSON.stringify(view.state.doc), /script|999/);
      edit(view, "a|b", "X");
      assert.deepEqual(text.toDelta(), deltaOf(["aXb", part]));
      view.destroy();
    }
  });
}

test("ordinary attributes pass", async () => {
  const view = await open(textOf("ab\n"), tiptap);
  const marks = [
    tiptap.mark("link", { href: "mailto:a@example.com", target: null, title: "data: a; b" }),
    tiptap.mark("textStyle", { color: "rgb(1, 2, 3)", fontFamily: '"Fira Sans", serif' }),
  ];
  const picture = tiptap.node("image", { src: "data:image/png;base64,AA==", width: 3 });
  const blocks = [tiptap.node("paragraph", { textAlign: "center" }, tiptap.text("x", marks)), picture];
  edit(
    view,
    "",
    command((tr) => tr.replaceWith(0, 4, blocks)),
  );
  assert.deepEqual(view.state.doc.children, blocks);
});

test("an image can hold data of any image format, but a frame cannot", async () => {
  const framed = extended({ image: { ...schema.nodes.image.spec, toDOM: ({ attrs }) => ["iframe", attrs] } });
  for (const type of ["image/svg+xml", "image/x-icon", "application/octet-stream"]) {
    const text = textOf();
    const view = await open(text, schema);
    const picture = schema.node("image", { src: `data:${type};base64,AA==` });
    view.dispatch(view.state.tr.replaceSelectionWith(picture));
    assert.deepEqual(view.state.doc.toJSON(), doc(p(picture)).toJSON());
    assert.equal(readNode(text, framed).textContent, OBJECT);
  }
});
