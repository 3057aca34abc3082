// Decides which characters survive an edit. Text that is deleted and inserted again loses concurrent edits, so inline
// tokens are paired first, and newlines and fences only where they fit between those.

import { idOf } from "./alignment.js";
import { at } from "./data.js";
import { commonEnds } from "./diff.js";
import { isCell } from "./lines.js";

/** @import { Forward } from "./survivors.js" */
/** @import { Token } from "./tokens.js" */

/** Pairs characters and inline nodes. @param {Token[]} olds @param {Token[]} news @param {Forward} forward */
export function matchInline(olds, news, forward) {
  let next = 0;
  for (const old of olds) {
    const position = forward(old.position);
    while (next < news.length && at(news, next).position < position) next++;
    if (news[next]?.position === position && isAlike(old, at(news, next))) pair(old, at(news, next));
  }
  // Some commands replace content by a copy, as in merging cells. But a word that the user types over another is
  // new, even if some letters agree.
  for (const { removed, added } of gaps(olds, news)) {
    // Text that moves to another cell must not take the fences of its own along.
    const source = cellOf(at(removed, 0));
    if (source && ![-1, cellOf(at(added, 0))?.position].includes(forward(source.position))) continue;
    // A split or a join can also drop or add a space.
    const [core, copy] = [trimmed(removed), trimmed(added)];
    if (isCopy(removed, added)) pairEnds(removed, added);
    else if (isCopy(core, copy)) pairEnds(core, copy);
    else if (removed.every(({ block }) => block && forward(startOf(block)) < 0)) pairEnds(removed, added, isRelated);
  }
}

/**
 * Pairs all tokens, and sets the templates of the new ones and the origins of their frames.
 *
 * @param {Token[]} olds In the order of the text. @param {Token[]} news @param {Forward} forward
 */
export function matchBlocks(olds, news, forward) {
  matchInline(olds.filter(isInline), news.filter(isInline), forward);
  const markers = news.filter(isMarker);
  const byPosition = new Map(markers.map((token) => [token.position, token]));
  const byStart = new Map(markers.filter(({ kind }) => kind === "textblock").map((token) => [startOf(token), token]));
  /** For each old textblock, the new one that has its last character, or else its start. */
  const heirs = new Map();
  for (const old of olds) {
    const heir = old.kind === "textblock" && byStart.get(forward(startOf(old)));
    if (heir) heirs.set((heir.template = old), heir);
  }
  for (const { block, partner } of olds) {
    if (!partner?.block) continue;
    heirs.set(block, partner.block);
    partner.block.template ??= block;
  }
  // A newline stays with the last character of its line, so Enter at the end inserts after it. Otherwise text that is
  // appended concurrently could land in the new block.
  pairInGaps(olds, news, (old) => {
    const mapped = byPosition.get(forward(old.position));
    return mapped && (heirs.get(old) ?? mapped);
  });
  // A change of type or attributes replaces both ends of a node.
  pairInGaps(olds, news, (old) => heirs.get(old));
  for (const { removed, added } of gaps(olds, news)) {
    pairEnds(removed.filter(isMarker), added.filter(isMarker), isRelated);
  }

  const moved = new Map(olds.flatMap(({ frames }) => frames).map((frame) => [forward(frame.position), frame]));
  for (const token of markers) {
    token.template ??= token.partner;
    token.frames.forEach((frame, depth) => {
      const former = token.template?.frames[depth];
      frame.origin ??= moved.get(frame.position) ?? (former?.node.type === frame.node.type ? former : undefined);
    });
  }
}

/** @param {Token[]} olds @param {Token[]} news */
function isCopy(olds, news) {
  return olds.length === news.length && olds.every((old, index) => isAlike(old, at(news, index)));
}

/** @param {Token} token */
function cellOf({ block }) {
  return block?.frames.filter(({ node }) => isCell(node)).at(-1);
}

/** @param {Token[]} tokens */
function trimmed(tokens) {
  return tokens.slice(Number(tokens[0]?.string === " "), tokens.length - Number(tokens.at(-1)?.string === " "));
}

/** Pairs the tokens that are alike at both ends of two lists. @param {Token[]} olds @param {Token[]} news */
function pairEnds(olds, news, matches = isAlike) {
  const { prefix, suffix } = commonEnds(olds, news, matches);
  for (let index = 0; index < prefix; index++) pair(at(olds, index), at(news, index));
  for (let back = 1; back <= suffix; back++) pair(at(olds, olds.length - back), at(news, news.length - back));
}

/** Concurrent edits must not carry over to a block with another ID and another text. @param {Token} old */
function isRelated(old, /** @type {Token} */ token) {
  const [one, other] = [old.block ?? old, token.block ?? token];
  const [id, otherId] = [one, other].map(({ node, frames }) => idOf(node, frames.at(-2)?.node));
  const hasText = one.kind === "textblock" && one.node.childCount > 0 && other.node.childCount > 0;
  const isOther = hasText && id && otherId && id !== otherId && !one.node.content.eq(other.node.content);
  return isAlike(old, token) && !isOther;
}

/** The unpaired tokens between each two pairs. @param {Token[]} olds @param {Token[]} news */
function gaps(olds, news) {
  const found = [];
  for (let old = 0, now = 0; old < olds.length && now < news.length; old++, now++) {
    const oldStart = old;
    const newStart = now;
    while (old < olds.length && !at(olds, old).partner) old++;
    while (now < news.length && !at(news, now).partner) now++;
    if (old === oldStart || now === newStart) continue;
    found.push({ removed: olds.slice(oldStart, old), added: news.slice(newStart, now) });
  }
  return found;
}

/** Accepts the proposals that keep the order. @param {Token[]} olds @param {Token[]} news */
function pairInGaps(olds, news, /** @type {(old: Token) => Token | undefined} */ propose) {
  for (const { removed, added } of gaps(olds, news)) {
    let from = at(added, 0).position;
    const to = at(added, added.length - 1).position;
    for (const old of removed) {
      const token = isMarker(old) && propose(old);
      if (!token || token.position < from || token.position > to || !isAlike(old, token)) continue;
      pair(old, token);
      from = token.position + 1;
    }
  }
}

/** @param {Token} old @param {Token} token */
function pair(old, token) {
  old.partner = token;
  token.partner = old;
}

/** @param {Token} old @param {Token} token */
function isAlike(old, token) {
  if (old.kind !== token.kind || old.string !== token.string) return false;
  return !isInline(old) || old.node.type === token.node.type;
}

/** @param {Token} token */
const isInline = ({ kind }) => kind === "inline";

/** @param {Token} token */
const isMarker = ({ kind }) => kind !== "inline" && kind !== "hidden";

/** @param {Token} newline */
const startOf = ({ position, node }) => position + 1 - node.nodeSize;
