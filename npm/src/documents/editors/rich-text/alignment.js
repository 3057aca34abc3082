// Finds what survives when blocks are replaced by others, as in `setContent`. It pairs blocks by their words, and then
// compares only within a pair, so a concurrent edit stays in its block or cell.

import { at } from "./data.js";
import { anchorsBetween, commonEnds, gapsAround, hunksOfStrings } from "./diff.js";
import { OBJECT, isContainer, isFenced } from "./encoding.js";

/** @import { Node } from "prosemirror-model" */
/** @import { Pair } from "./diff.js" */

/** @typedef {{ start: number, end: number, shift: number }} Survivor A range of the old document, and its move. */
/** @typedef {(word: string) => number} Rarity How much a word says about the identity of its block. */

/**
 * A textblock, leaf or fenced node. Other containers are skipped, because their lines outlast them.
 *
 * @typedef {{ node: Node, position: number, text: string, id?: unknown, words?: Set<string> }} Block
 */

/** A word or any other character. In scripts without spaces, each letter counts as a word. */
const WORD = /(?:(?![\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Thai}])[\p{L}\p{N}\p{M}])+|[^]/gu;
/** How many pairs of blocks may be compared for one changed passage. */
const COMPARISONS_MAX = 10_000;

/** The blocks that lie wholly within a range of a node's content. @param {Node} parent */
export function blocksIn(parent, from = 0, to = parent.content.size, start = 0) {
  /** @type {Block[]} */
  const blocks = [];
  parent.nodesBetween(from, to, (node, offset, container) => {
    const isWhole = node.isBlock && offset >= from && offset + node.nodeSize <= to;
    if (isContainer(node.type) && !(isWhole && isFenced(node))) return true;
    if (isWhole) blocks.push({ node, position: start + offset, text: textOf(node), id: idOf(node, container) });
    return false;
  });
  return blocks;
}

/** A block's attribute `id`, or that of the item which it starts. @param {Node} node @param {Node | null} [parent] */
export function idOf(node, parent) {
  return node.attrs.id ?? (parent?.firstChild === node ? parent.attrs.id : undefined);
}

/**
 * @param {Block[]} olds @param {Block[]} news
 * @param {Pair[]} [pairs]
 * @param {Pair[]} [columns] For rows, the pairs of their cells.
 * @returns {Survivor[]}
 */
export function alignBlocks(olds, news, pairs = pairsOf(olds, news), columns = undefined) {
  return pairs.flatMap(([one, other]) => {
    const [old, now] = [at(olds, one), at(news, other)];
    if (kindOf(old) !== kindOf(now)) return [];
    const { node, position } = old;
    if (node.content.eq(now.node.content)) return [survivor(position, now.position, node.nodeSize)];
    const start = survivor(position, now.position, 1);
    if (node.isTextblock) return [start, ...alignWords(old, now)];
    const end = survivor(position + node.nodeSize - 1, now.position + now.node.nodeSize - 1, 1);
    return [start, ...alignBlocks(childrenOf(old), childrenOf(now), columns, pairColumns(node, now.node)), end];
  });
}

/** Equal cells, such as empty ones, can be told apart only by their columns. @param {Node} old @param {Node} now */
function pairColumns(old, now) {
  const [olds, news] = [old, now].map(columnsOf);
  if (!olds || !news) return undefined;
  // A value that reappears in the next column has not moved there, unless its heading has too.
  const isInPlace = old.childCount === 1 || textOf(old.child(0)) === textOf(now.child(0));
  return olds.length === news.length && isInPlace ? pairInOrder(olds, news) : pairsOf(olds, news);
}

/** @param {Node} table @returns {Block[] | undefined} */
function columnsOf({ type, children: rows }) {
  const first = type.spec.tableRole === "table" && rows[0];
  if (!first || rows.some(({ childCount }) => childCount !== first.childCount)) return undefined;
  return first.children.map((node, index) => {
    const text = rows.map((row) => textOf(row.child(index))).join("\n");
    return { node, position: 0, text, id: idOf(node.firstChild ?? node, node) };
  });
}

/** @param {Block[]} olds @param {Block[]} news */
function pairsOf(olds, news) {
  // If every ID is new, as after `setContent` with HTML, they say nothing.
  const keepsIds = anchorsBetween(olds, news, idsOf).length > 0;
  return pairBlocks(olds, news, rarityIn(olds.concat(news))).filter(([one, other]) => {
    const [old, now] = [at(olds, one), at(news, other)];
    return !keepsIds || !old.id || !now.id || old.id === now.id || old.text === now.text;
  });
}

/** @param {Block} block */
function idsOf({ id }) {
  return id ? [JSON.stringify(id)] : [];
}

/** @param {Block} old @param {Block} now */
export function alignWords(old, now) {
  // Texts that share only spaces are compared whole.
  const isRelated = [...wordsOf(old)].some((word) => wordsOf(now).has(word));
  const split = (/** @type {Block} */ { text }) => (isRelated && text.match(WORD)) || [text];
  const [olds, news] = [split(old), split(now)];
  const survivors = [];
  let [source, target, done] = [old.position + 1, now.position + 1, 0];
  for (const { from, to, start, end } of hunksOfStrings(olds, news)) {
    const kept = olds.slice(done, from).join("").length;
    const [removed, added] = [olds.slice(from, to).join(""), news.slice(start, end).join("")];
    const { prefix, suffix } = commonEnds(removed, added, Object.is);
    // A word that only grows or shrinks keeps its letters. Any other is replaced whole, so that numbers do not mix.
    const isResized = prefix + suffix === Math.min(removed.length, added.length);
    survivors.push(survivor(source, target, isResized ? kept + prefix : kept));
    source += kept + removed.length;
    target += kept + added.length;
    if (isResized) survivors.push(survivor(source - suffix, target - suffix, suffix));
    done = to;
  }
  return [...survivors, survivor(source, target, olds.slice(done).join("").length)];
}

/** The text of a textblock has one code unit for each position. @param {Node} node @returns {string} */
export function textOf(node) {
  if (node.isInline) return node.text ?? OBJECT.repeat(node.nodeSize);
  return node.isLeaf ? JSON.stringify(node) : node.children.map(textOf).join(node.inlineContent ? "" : "\n");
}

/**
 * IDs and unchanged blocks divide the work. In a long changed passage, unique words do.
 *
 * @param {Block[]} olds @param {Block[]} news @param {Rarity} rarity
 * @returns {Pair[]}
 */
function pairBlocks(olds, news, rarity) {
  if (olds.length * news.length <= 1) return pairInOrder(olds, news);
  const { prefix, suffix } = commonEnds(olds, news, (old, now) => old.node.eq(now.node));
  const isLong = olds.length * news.length > COMPARISONS_MAX;
  const keys = (/** @type {Block} */ block) => (block.text.trim() ? [kindOf(block) + block.text] : []);
  let anchors = anchorsBetween(olds, news, idsOf);
  if (anchors.length === 0) anchors = anchorsBetween(olds, news, keys);
  if (anchors.length === 0 && !isLong) return pairBySimilarity(olds, news, rarity);
  if (anchors.length === 0) anchors = anchorsBetween(olds, news, wordsOf);
  if (anchors.length === 0) {
    for (let index = 0; index < prefix; index++) anchors.push([index, index]);
    for (let back = suffix; back > 0; back--) anchors.push([olds.length - back, news.length - back]);
  }
  if (anchors.length === 0) return pairInOrder(olds, news);
  return gapsAround(anchors, olds.length, news.length).flatMap(({ from, to, start, end }, index) => {
    const inner = pairBlocks(olds.slice(from, to), news.slice(start, end), rarity);
    /** @type {Pair[]} */
    const pairs = inner.map(([one, other]) => [from + one, start + other]);
    return pairs.concat(anchors.slice(index, index + 1));
  });
}

/** @param {Block[]} olds @param {Block[]} news @returns {Pair[]} */
function pairInOrder(olds, news) {
  return olds.slice(0, news.length).map((_, index) => [index, index]);
}

/** The ascending pairs with the greatest total similarity. @param {Block[]} olds @param {Block[]} news */
function pairBySimilarity(olds, news, /** @type {Rarity} */ rarity) {
  /** @typedef {{ score: number, pair?: Pair, previous?: Choice }} Choice */
  /** For each number of new blocks, the best choice among the old blocks so far. @type {Choice[]} */
  let best = Array(news.length + 1).fill({ score: 0 });
  olds.forEach((old, one) => {
    const above = best;
    best = above.slice(0, 1);
    news.forEach((now, other) => {
      const previous = at(above, other);
      /** @type {Choice} */
      const paired = { score: previous.score + similarity(old, now, rarity), pair: [one, other], previous };
      best.push([at(above, other + 1), at(best, other), paired].reduce((a, b) => (b.score > a.score ? b : a)));
    });
  });
  const pairs = [];
  for (let choice = best.at(-1); choice?.pair; choice = choice.previous) pairs.push(choice.pair);
  return pairs.reverse();
}

/** Mainly the share of common words. Types and attributes break ties. @param {Block} old @param {Block} now */
function similarity(old, now, /** @type {Rarity} */ rarity) {
  if (kindOf(old) !== kindOf(now)) return 0;
  const [own, others] = [wordsOf(old), wordsOf(now)];
  let common = 0;
  let all = 0;
  for (const word of own) {
    if (others.has(word)) common += rarity(word);
    else all += rarity(word);
  }
  for (const word of others) all += rarity(word);
  const likeness = 1 + Number(old.node.sameMarkup(now.node)) + Number(old.text === now.text);
  return common / (all || 1) + likeness / 100;
}

/** @param {Block[]} blocks @returns {Rarity} */
function rarityIn(blocks) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  return (word) => {
    if (counts.size === 0) {
      for (const block of blocks) for (const each of wordsOf(block)) counts.set(each, (counts.get(each) ?? 0) + 1);
    }
    // A word of only one block says no more than one that a pair shares.
    return 1 / Math.max(2, counts.get(word) ?? 0);
  };
}

/** @param {Block} block */
function wordsOf(block) {
  return (block.words ??= new Set(block.text.match(WORD)?.filter((word) => word.trim())));
}

/** @param {Block} block */
function kindOf({ node }) {
  return node.isTextblock ? "" : (node.type.spec.tableRole?.replace("header_", "") ?? node.type.name);
}

/** @param {Block} block */
function childrenOf({ node, position }) {
  return blocksIn(node, 0, node.content.size, position + 1);
}

/** @param {number} start @param {number} target @param {number} size @returns {Survivor} */
function survivor(start, target, size) {
  return { start, end: start + size, shift: target - start };
}
