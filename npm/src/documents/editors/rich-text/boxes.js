// A tree beside the ProseMirror document that says which characters each block came from. It converts between
// positions in the document and indices in the text.

import { Fragment } from "prosemirror-model";

import { at } from "./data.js";
import { OBJECT, isContainer } from "./encoding.js";
import { isContent } from "./lines.js";

/** @import { Node } from "prosemirror-model" */
/** @import { Parent } from "./encoding.js" */
/** @import { Line, Marker } from "./lines.js" */

export class Box {
  /** Those of a container. @type {Box[]} */
  children = [];
  /** The text of a textblock. It has several lines only if the schema had no room for them. @type {Line[]} */
  lines = [];
  /** The line of its first block. A filler, which only the schema requires, has none. @type {Line | undefined} */
  first;
  /** The first marker of a stored container, which is its opening fence if it has one. @type {Marker | undefined} */
  opener;
  /** The newline or the closing fence. @type {Marker | undefined} */
  closer;
  /** The item of `$parents` that a container was read from. @type {Parent | undefined} */
  stored;
  hasOpeningFence = false;
  /** Whether its place or shape differs from what the text says. */
  isFitted = false;
  /** Whether it is a deleted row, or a cell of a deleted column, that is shown because someone typed there. */
  isRevived = false;

  /** @param {Node} node */
  constructor(node) {
    this.node = node;
  }

  /** @param {Node} node @returns {Box} */
  static filler(node) {
    const box = new Box(node);
    if (isContainer(node.type)) box.children = node.children.map(Box.filler);
    return box;
  }

  /** @param {Partial<Box>} [changes] @returns {Box} */
  fitted(changes) {
    return Object.assign(new Box(this.node), this, changes, { isFitted: true });
  }

  /** @param {Box[]} children */
  withChildren(children) {
    const box = new Box(this.node.copy(Fragment.fromArray(children.map(({ node }) => node))));
    box.children = children;
    box.first = children.find(({ first }) => first)?.first;
    box.opener = this.opener;
    box.closer = this.closer;
    box.stored = this.stored;
    box.hasOpeningFence = this.hasOpeningFence;
    box.isFitted = this.isFitted;
    box.isRevived = this.isRevived;
    return box;
  }

  /** Takes the editor's copy of an equal node, so that later comparisons end at once. @param {Node} node */
  adopt(node) {
    if (this.node === node) return;
    this.node = node;
    const { children } = node;
    let index = 0;
    for (const child of this.children) child.adopt(/** @type {Node} */ (children[index++]));
  }

  /** The runs of a textblock, with their indices in the text and their offsets and sizes in the node. */
  pieces() {
    const pieces = [];
    let start = 0;
    for (const line of this.lines) {
      let index = line.start;
      for (const run of line.runs) {
        if (isContent(run)) {
          const embed = run.insert === OBJECT && this.node.childAfter(start).node;
          const size = embed && !embed.isText ? embed.nodeSize : run.insert.length;
          pieces.push({ run, index, start, size });
          start += size;
        }
        index += run.insert.length;
      }
    }
    return pieces;
  }
}

/**
 * The innermost box around a position, where its content starts, and the first line after the position's block.
 *
 * @param {Box} root @param {number} position
 */
export function boxAt(root, position) {
  let box = root;
  let start = 0;
  /** @type {Line | undefined} */
  let following;
  while (box.children.length > 0) {
    const { index, offset } = box.node.childAfter(Math.min(position - start, box.node.content.size));
    const isInside = index < box.children.length && start + offset < position;
    let next = index + Number(isInside);
    while (next < box.children.length && !at(box.children, next).first) next++;
    following = box.children[next]?.first ?? following;
    if (!isInside) break;
    box = at(box.children, index);
    start += offset + 1;
  }
  return { box, start, following };
}

/** The block that shows an index, where its content starts, and the way to it. @param {Box} root */
export function blockOf(root, /** @type {number} */ index) {
  const path = [];
  let box = root;
  let start = 0;
  while (box.children.length > 0) {
    const { children } = box;
    let found = 0;
    let position = start;
    /** @type {Line | undefined} */
    let line;
    for (let child = 0; child < children.length; child++) {
      const { first, node } = at(children, child);
      // Text before a leaf block shares its line, and gets the caret.
      if (first && line && index < first.start + (first === line ? line.length : 0)) break;
      // So does stray text, which has no newline.
      if (first?.followsStray && line && index === first.start) break;
      if (first) {
        found = child;
        line = first;
        start = position;
      }
      position += node.nodeSize;
    }
    path.push({ parent: box, child: found });
    box = at(children, found);
    start++;
  }
  return { box, start, path };
}

/** Returns `undefined` after the last stored block. @param {Box} root @param {number} position */
export function indexAt(root, position) {
  const { box, start, following } = boxAt(root, position);
  const offset = position - start;
  const piece = box.pieces().find((piece) => offset <= piece.start + piece.size);
  if (piece) return piece.index + Math.min(offset - piece.start, piece.run.insert.length);
  return box.lines[0]?.markers.at(-1)?.index ?? following?.start;
}

/** @param {Box} root @param {number} index */
export function positionAt(root, index) {
  const { box, start } = blockOf(root, index);
  if (box.node.isLeaf) return index > (box.closer?.index ?? index) ? start : start - 1;
  const piece = box.pieces().find((piece) => index < piece.index + piece.run.insert.length);
  return start + (piece ? piece.start + Math.max(0, index - piece.index) : box.node.content.size);
}
