// Pairs of concurrent edits. The benchmark shares this file.

import { joinBackward, setBlockType, splitBlock, toggleMark, wrapIn } from "prosemirror-commands";
import { sinkListItem, splitListItem, wrapInList } from "prosemirror-schema-list";
import { addColumnAfter, addRowAfter, deleteColumn, deleteRow } from "prosemirror-tables";

import { code, command, doc, edit, h2, image, li, marked, ol, olderSchema, p, quote, row } from "./kit.js";
import { schema, table, ul } from "./kit.js";

const { nodes, marks } = schema;
const bold = toggleMark(marks.strong);
const heading = setBlockType(nodes.heading, { level: 2 });
const list = wrapInList(nodes.bullet_list);
const number = command((tr) => tr.setNodeMarkup(0, nodes.ordered_list));
const remove = command((tr, { $from }) => tr.delete($from.before(), $from.after()));
const drag = command((tr, { $from }) => tr.insert(tr.doc.content.size, $from.parent).delete(0, $from.after()));

const ONE = doc("ab cd");
const TWO = doc("ab", "cd");
const LIST = doc(ul(li("ab"), li("cd")));
const TABLE = doc(table(row("a", "b"), row("c", "d")));
const newer = (last) => doc(h2("ab"), quote(p(marked("cd", "em"), image())), table(row("e")), last);

/** Each has a document, two edits, the right results, and the results that are documented limits. */
export const SCENARIOS = {
  "Split; type after it": [ONE, ["ab| ", splitBlock], ["c|d", "X"], [doc("ab", " cXd")]],
  "Split; bold after it": [ONE, ["ab| ", splitBlock], ["cd", bold], [doc("ab", p(" ", marked("cd")))]],
  "Join; type": [TWO, ["|cd", joinBackward], ["c|d", "X"], [doc("abcXd")]],
  "Heading; type": [TWO, ["cd", heading], ["c|d", "X"], [doc("ab", h2("cXd"))]],
  "List; type": [TWO, ["cd", list], ["c|d", "X"], [doc("ab", ul(li("cXd")))]],
  "Indent; type": [LIST, ["cd", sinkListItem(nodes.list_item)], ["c|d", "X"], [doc(ul(li("ab", ul(li("cXd")))))]],
  "Both split": [ONE, ["a|b", splitBlock], ["c|d", splitBlock], [doc("a", "b c", "d")]],
  "Both join": [TWO, ["|cd", joinBackward], ["|cd", joinBackward], [doc("abcd")]],
  "Both make a list": [TWO, ["cd", list], ["cd", list], [doc("ab", ul(li("cd")))]],
  "Heading; quote": [TWO, ["cd", heading], ["cd", wrapIn(nodes.blockquote)], [doc("ab", quote(h2("cd")))]],
  "Code block; bold": [TWO, ["cd", setBlockType(nodes.code_block)], ["cd", bold], [doc("ab", code("cd"))]],
  "Delete a paragraph; type in it": [TWO, ["ab", remove], ["a|b", "X"], [doc("X", "cd")], [doc("Xcd")]],
  "New paragraph; append to the previous": [TWO, ["ab|", splitBlock, "Y"], ["ab|", "X"], [doc("abX", "Y", "cd")]],
  "New paragraph; prepend to the next": [TWO, ["ab|", splitBlock, "Y"], ["|cd", "X"], [doc("ab", "Y", "Xcd")]],
  "Number a list; add an item": [
    LIST,
    ["ab", number],
    ["ab|", splitListItem(nodes.list_item), "X"],
    [doc(ol(li("ab"), li("X"), li("cd")))],
    [doc(ol(li("ab")), ul(li("X")), ol(li("cd")))],
  ],
  "Drag a block; type in it": [TWO, ["ab", drag], ["a|b", "X"], [doc("cd", "aXb")], [doc("Xcd", "ab")]],
  "Both drag it": [TWO, ["ab", drag], ["ab", drag], [doc("cd", "ab")], [doc("cd", "ab", "ab")]],
  "Both type in an empty document": [
    doc(p()),
    ["", "X"],
    ["", "Y"],
    [doc("XY"), doc("YX")],
    [doc("X", "Y"), doc("Y", "X")],
  ],
  "Add a row; add a column": [
    TABLE,
    ["b", addRowAfter, command((tr) => tr.insertText("X", tr.selection.$from.after(2) + 7))],
    ["a", addColumnAfter],
    [doc(table(row("a", "", "b"), row("", "", "X"), row("c", "", "d")))],
    [doc(table(row("a", "", "b"), row("", "X", ""), row("c", "", "d")))],
  ],
  "Delete a row; add a column": [TABLE, ["a", deleteRow], ["a", addColumnAfter], [doc(table(row("c", "", "d")))]],
  "Delete a row; type in it": [TABLE, ["a", deleteRow], ["a|", "X"], [doc(table(row("X", ""), row("c", "d")))]],
  "Delete a column; type in it": [TABLE, ["a", deleteColumn], ["c|", "X"], [doc(table(row("", "b"), row("X", "d")))]],
  "Replace the contents; type": [
    doc("ab", "cd", "ef"),
    ["", command((tr) => tr.replaceWith(0, tr.doc.content.size, doc("gh", "cd", "ij").content))],
    ["c|d", "X"],
    [doc("gh", "cXd", "ij")],
  ],
  "Edit with an older schema": [newer("fg"), [], ["f|g", "X"], [newer("fXg")], [], olderSchema],
};

/** Returns the documents of both editors after a scenario. */
export async function play(openPeers, [start, one, other, , , second = schema], seed) {
  const { views, sync, close } = await openPeers(start, { schemas: [schema, second], seed });
  edit(views[0], ...one);
  edit(views[1], ...other);
  sync();
  const results = views.map(({ state }) => state.doc);
  close();
  return results;
}
