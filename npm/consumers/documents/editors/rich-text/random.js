// Seeded commands on editors. Each typed character is unique. The benchmark shares this file.

import * as base from "prosemirror-commands";
import { liftListItem, sinkListItem, splitListItem, wrapInList } from "prosemirror-schema-list";
import { TextSelection } from "prosemirror-state";
import * as tables from "prosemirror-tables";

import { command, doc, h2, li, quote, row, table, ul } from "./kit.js";

export const lettersOf = (node) => node.textContent.match(/[\u4e00-\u9fff]/g) ?? [];

export class Typist {
  typed = [];
  /** The characters that a command removed from its own editor. */
  deleted = new Set();
  #state;
  #hasObjects;

  constructor(seed, hasObjects) {
    this.#state = Math.imul(seed + 1, 0x9e3779b1);
    this.#hasObjects = hasObjects;
  }

  below(limit) {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((this.#state / 2 ** 32) * limit);
  }

  pick(items) {
    return items[this.below(items.length)];
  }

  word(length = 4) {
    for (let count = 0; count < length; count++) this.typed.push(String.fromCharCode(0x4e00 + this.typed.length));
    return this.typed.slice(-length).join("");
  }

  document() {
    const word = () => this.word();
    const grid = this.#hasObjects ? [table(row(word(), word()), row(word(), word()))] : [];
    return doc(h2(word()), word(), ul(li(word()), li(word())), ...grid, quote(word()), word());
  }

  /** Runs a command at a random selection. Returns the document that it would leave without a binding. */
  act(view) {
    const { doc, tr, schema } = view.state;
    const $from = doc.resolve(this.below(doc.content.size + 1));
    const $to = doc.resolve(Math.min(doc.content.size, $from.pos + this.pick([0, 0, 0, 2, 9])));
    view.dispatch(tr.setSelection(TextSelection.between($from, $to)));
    const commands = [...this.#textCommands(schema), ...(this.#hasObjects ? this.#objectCommands(schema) : [])];
    let transaction;
    let intended;
    try {
      this.pick(commands.filter(Boolean))(view.state, (result) => (transaction = result));
      intended = view.state.apply(transaction).doc;
      intended.check();
    } catch {
      // The command does not apply here, or ProseMirror itself fails.
      return view.state.doc;
    }
    for (const letter of lettersOf(doc)) if (!intended.textContent.includes(letter)) this.deleted.add(letter);
    view.dispatch(transaction);
    return intended;
  }

  /** The characters that a final document wrongly lacks or repeats. */
  judge(node) {
    const letters = lettersOf(node);
    return {
      lost: this.typed.filter((letter) => !this.deleted.has(letter) && !letters.includes(letter)),
      doubled: letters.filter((letter, index) => letters.indexOf(letter) !== index),
    };
  }

  #textCommands({ nodes, marks }) {
    const type = command((tr, { from }) => tr.insertText(this.word(2), from));
    const atStart = (then) => (state, dispatch) =>
      base.selectTextblockStart(state, (tr) => then(state.apply(tr), dispatch));
    return [
      ...[type, type, type, type, base.deleteSelection, base.splitBlock, base.lift, base.joinUp],
      ...[base.joinBackward, base.joinTextblockBackward].map(atStart),
      ...[splitListItem, sinkListItem, liftListItem].map((create) => create(nodes.list_item)),
      wrapInList(nodes.bullet_list),
      wrapInList(nodes.ordered_list, { order: 1 + this.below(2) }),
      nodes.blockquote && base.wrapIn(nodes.blockquote),
      nodes.heading && base.setBlockType(nodes.heading, { level: 1 + this.below(3) }),
      base.setBlockType(this.pick([nodes.paragraph, nodes.code_block])),
      base.toggleMark(marks.strong),
      base.toggleMark(marks.link, { href: `/${this.below(3)}` }),
    ];
  }

  #objectCommands({ nodes, marks }) {
    const insert = (node) => node && command((tr) => tr.replaceSelectionWith(node));
    const leaves = [nodes.image, nodes.hard_break, nodes.horizontal_rule].map((type) => type?.create({ src: "a" }));
    if (!nodes.table) return leaves.map(insert);
    return [
      ...[...leaves, table(row("", ""))].map(insert),
      command((tr, { from, to }) => tr.addMark(from, to, marks.comment.create({ id: this.below(4) }))),
      ...[tables.addRowAfter, tables.addRowBefore, tables.addColumnAfter, tables.addColumnBefore, tables.deleteRow],
      ...[tables.deleteColumn, tables.toggleHeaderRow, tables.splitCell, mergeBlank("horiz"), mergeBlank("vert")],
    ];
  }
}

/** Merging a cell that has text would move that text, which two users can double. */
function mergeBlank(axis) {
  return (state, dispatch) => {
    const $cell = tables.cellAround(state.selection.$from);
    const $next = $cell && tables.nextCell($cell, axis, 1);
    if (!$next || $next.nodeAfter.textContent) return;
    tables.mergeCells(state.apply(state.tr.setSelection(new tables.CellSelection($cell, $next))), dispatch);
  };
}
