// Lists a range of a ProseMirror document as the characters that encode it.

import { isHigh, isLow } from "../edits.js";
import { at, search } from "./data.js";
import { OBJECT, encodeInline, isContainer, isFenced } from "./encoding.js";

/** @import { Node } from "prosemirror-model" */
/** @import { Box } from "./boxes.js" */
/** @import { Fields } from "./data.js" */
/** @import { Marker } from "./lines.js" */

/**
 * @typedef {object} Frame A block or container. Only those of the old document have boxes.
 * @property {Node} node
 * @property {number} position
 * @property {Box | undefined} box
 * @property {boolean} isNew Whether its name needs a `+`.
 * @property {Token} [opener] Its first newline or fence, if that is in the range.
 * @property {Frame} [origin] What it was in the old document.
 */

/** @type {Frame[]} */
const NO_FRAMES = [];

/** One code point of the text. */
export class Token {
  /** Its index in the text, or -1 if it is not stored. */
  index = -1;
  /** Its attributes in the text. @type {Fields | undefined} */
  stored;
  /** The attributes that encode an inline token. @type {Fields | undefined} */
  shown;
  /** The same character in the other document. @type {Token | undefined} */
  partner;
  /** The newline of an inline token. @type {Token | undefined} */
  block;
  /** The frames of a newline or fence, from the outermost to its own. */
  frames = NO_FRAMES;
  /** The old newline or fence whose hidden attributes a new one takes. @type {Token | undefined} */
  template;
  /** @type {Marker | undefined} */
  marker;

  /**
   * @param {"inline" | "textblock" | "leaf" | "open" | "close" | "hidden"} kind
   * @param {string} string @param {Node} node
   * @param {number} position That of a textblock's newline is the end of its content.
   */
  constructor(kind, string, node, position) {
    this.kind = kind;
    this.string = string;
    this.node = node;
    this.position = position;
  }

  /** @param {Marker | undefined} marker */
  storedAs(marker) {
    this.marker = marker;
    this.index = marker?.index ?? -1;
    this.stored = marker?.attributes;
    return this;
  }
}

/**
 * The tokens between two positions outside textblocks.
 *
 * @param {Node} doc @param {Box | undefined} root @param {number} from @param {number} to
 * @param {{ from: number, to: number }} [changed] Away from this range, a textblock lists only its first and last
 *   inline tokens. They are enough to place the markers.
 */
export function blockTokens(doc, root, from, to, changed = { from, to }) {
  /** @type {Token[]} */
  const tokens = [];
  /** @param {Token} token @param {Frame[]} frames */
  const add = (token, frames) => {
    if (token.position < from || token.position >= to) return;
    token.frames = frames;
    for (const frame of frames) if (frame.position >= from) frame.opener ??= token;
    tokens.push(token);
  };
  /** @param {Node} parent @param {Box | undefined} parentBox @param {number} start @param {Frame[]} outer */
  const visit = (parent, parentBox, start, outer) => {
    parent.nodesBetween(Math.max(0, from - start), Math.min(parent.content.size, to - start), (node, offset, _, i) => {
      const position = start + offset;
      const last = position + node.nodeSize - 1;
      const box = parentBox?.children[i];
      const couldMerge = i > 0 ? parent.child(i - 1).type === node.type : outer.length > 0 && !isFenced(parent);
      const frames = [...outer, { node, position, box, isNew: couldMerge || isFenced(node) }];
      if (isContainer(node.type)) {
        const fence = box?.hasOpeningFence ? box.opener : undefined;
        if (isFenced(node)) add(new Token("open", OBJECT, node, position).storedAs(fence), frames);
        visit(node, box, position + 1, frames);
        if (isFenced(node)) add(new Token("close", OBJECT, node, last).storedAs(box?.closer), frames);
      } else {
        const newline = new Token(node.isLeaf ? "leaf" : "textblock", "\n", node, last).storedAs(box?.closer);
        const near = (/** @type {number} */ low, high = low) =>
          inlineTokens(node, box, position + 1, low - 1, high + 1);
        for (const token of near(position + 1).concat(near(changed.from, changed.to), near(last))) {
          if (token.position <= (tokens.at(-1)?.position ?? -1)) continue;
          token.block = newline;
          tokens.push(token);
        }
        add(newline, frames);
      }
      return false;
    });
  };
  visit(doc, root, 0, []);
  return tokens;
}

/**
 * The tokens of a textblock that overlap a range.
 *
 * @param {Node} block @param {Box | undefined} box
 * @param {number} start Where its content starts. @param {number} from @param {number} to
 */
export function inlineTokens(block, box, start, from, to) {
  /** @type {Token[]} */
  const tokens = [];
  const pieces = box?.pieces() ?? [];
  block.forEach((node, offset) => {
    if (start + offset >= to || start + offset + node.nodeSize <= from) return;
    const { insert, attributes } = encodeInline(node);
    let skipped = node.isText ? Math.max(0, from - start - offset) : 0;
    if (isLow(insert[skipped]) && isHigh(insert[skipped - 1])) skipped--;
    let position = start + offset + skipped;
    for (const string of insert.slice(skipped)) {
      if (position >= to) break;
      const token = new Token("inline", string, node, position);
      token.shown = attributes;
      if (pieces.length > 0) {
        const piece = at(pieces, search(pieces, position - start));
        token.index = piece.index + position - start - piece.start;
        token.stored = piece.run.attributes;
      }
      tokens.push(token);
      position += string.length;
    }
  });
  return tokens;
}
