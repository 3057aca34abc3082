// ProseMirror in jsdom: schemas, builders of documents, and edits. The benchmark shares this file.

import { JSDOM } from "jsdom";
import { Schema } from "prosemirror-model";
import { schema as basic } from "prosemirror-schema-basic";
import { addListNodes } from "prosemirror-schema-list";
import { EditorState, TextSelection } from "prosemirror-state";
import { tableEditing, tableNodes } from "prosemirror-tables";
import { EditorView } from "prosemirror-view";

const { window } = new JSDOM("", { pretendToBeVisual: true });
for (const name of ["window", "document", "navigator", "getComputedStyle", "requestAnimationFrame"]) {
  globalThis[name] ??= window[name];
}

const nodes = addListNodes(basic.spec.nodes, "paragraph block*", "block");
const comment = { attrs: { id: {} }, excludes: "", inclusive: false, toDOM: () => ["mark", 0] };
export const schema = new Schema({
  nodes: nodes.append(tableNodes({ tableGroup: "block", cellContent: "block+" })),
  marks: basic.spec.marks.append({ comment }),
});

/** Lacks tables, quotes, headings, images, emphasis and comments. */
export const olderSchema = new Schema({
  nodes: nodes.subtract({ blockquote: {}, heading: {}, image: {} }),
  marks: basic.spec.marks.remove("em"),
});

/** Returns a function that builds a node. A string becomes text, in a paragraph if it needs one. */
export function builder(name, attrs) {
  const type = schema.nodes[name];
  const fromString = (string) => (type.inlineContent ? schema.text(string) : p(string));
  const toNode = (child) => (typeof child === "string" ? fromString(child) : child);
  return (...children) => type.createChecked(attrs, children.map(toNode));
}

export const doc = builder("doc");
export const p = builder("paragraph");
export const h2 = builder("heading", { level: 2 });
export const code = builder("code_block");
export const quote = builder("blockquote");
export const ul = builder("bullet_list");
export const ol = builder("ordered_list");
export const li = builder("list_item");
export const table = builder("table");
export const image = builder("image", { src: "a.png" });
export const rule = builder("horizontal_rule");
export const row = (...cells) => builder("table_row")(...cells.map((cell) => builder("table_cell")(cell || p())));
export const marked = (string, name = "strong", attrs = null) => schema.text(string, [schema.mark(name, attrs)]);

export function createView(schema, plugins, props) {
  const state = EditorState.create({ schema, plugins: schema.nodes.table ? [...plugins, tableEditing()] : plugins });
  // jsdom has no layout to scroll.
  return new EditorView(null, { state, handleScrollToSelection: () => true, ...props });
}

/** Drops transactions, as an application that delays them does. Returns a function that ends this. */
export function holdBack(view, isHeld) {
  view.setProps({ dispatchTransaction: (tr) => isHeld(tr) || view.updateState(view.state.apply(tr)) });
  return () => view.setProps({ dispatchTransaction: undefined });
}

/** Selects a string, or puts the caret at the `|` in it. */
export function select(view, pattern) {
  const { doc, tr } = view.state;
  const caret = pattern.indexOf("|");
  doc.descendants((node, position) => {
    const contents = node.isTextblock ? node.textBetween(0, node.content.size, "", "*") : "";
    const offset = contents.indexOf(pattern.replace("|", ""));
    const from = position + 1 + offset + Math.max(caret, 0);
    if (offset >= 0) tr.setSelection(TextSelection.create(doc, from, caret < 0 ? from + pattern.length : from));
  });
  if (!tr.selectionSet) throw new Error(`${doc} lacks ${pattern}`);
  view.dispatch(tr);
}

/** Selects, and then types the strings and runs the commands. */
export function edit(view, pattern, ...actions) {
  if (pattern) select(view, pattern);
  for (const action of actions) {
    if (typeof action === "string") for (const key of action) view.dispatch(view.state.tr.insertText(key));
    else if (action(view.state, view.dispatch) === false) throw new Error(`${action} does not apply`);
  }
}

/** Makes a command of a function that changes a transaction. */
export const command = (change) => (state, dispatch) => dispatch(change(state.tr, state.selection));

/** The nodes that pass a test, with their positions. */
export function find(root, test) {
  const found = [];
  root.descendants((node, position) => void (test(node) && found.push({ node, position })));
  return found;
}

export const linesOf = (root) => find(root, (node) => node.isTextblock).map(({ node }) => node.textContent);
