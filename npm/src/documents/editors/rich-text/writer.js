// Turns an edit of a ProseMirror document into a delta: lists the tokens of the changed region before and after the
// edit, pairs the survivors, and writes the differences.

import { StepMap } from "prosemirror-transform";

import { locate } from "../../doc/container.js";
import { blocksIn } from "./alignment.js";
import { inlineChange, insertedInline, markerAttributes, structural } from "./attributes.js";
import { boxAt } from "./boxes.js";
import { amend, at, changeBetween, isEqual, search, unlessEmpty } from "./data.js";
import { commonEnds } from "./diff.js";
import { OBJECT, encodeAttrs, isContainer } from "./encoding.js";
import { isCell, runsOf } from "./lines.js";
import { matchBlocks, matchInline } from "./matching.js";
import { changeOf } from "./survivors.js";
import { Token, blockTokens, inlineTokens } from "./tokens.js";

/** @import { Node, Schema } from "prosemirror-model" */
/** @import { SharedText, TextDelta } from "../../doc/text.js" */
/** @import { Box } from "./boxes.js" */
/** @import { Fields } from "./data.js" */
/** @import { Marker } from "./lines.js" */
/** @import { Reader } from "./reader.js" */
/** @import { Change } from "./survivors.js" */
/** @import { Frame } from "./tokens.js" */

/** Makes a text's lines behave as blocks, and its marks expand as those of a schema do. @param {SharedText} text */
export function configureText(text, /** @type {Schema} */ schema) {
  const { session, address } = locate(text);
  session.transact(() => {
    session.state.configureBlocks(address);
    for (const { name, spec } of Object.values(schema.marks)) {
      session.state.configureMark(name, spec.inclusive !== false);
    }
  });
}

/** @param {Reader} reader @param {Node} doc @param {StepMap[]} maps They lead to it from the reader's document. */
export function deltaOfEdits(reader, doc, maps) {
  const change = changeOf(reader.root.node, doc, maps);
  if (!change) return [];
  const { from, to, growth, forward } = change;
  const { box, start } = boxAt(reader.root, from);
  const { size } = box.node.content;
  const block = start === 0 ? doc : doc.nodeAt(start - 1);
  const isInline = box.lines.length > 0 && to <= start + size && block?.content.size === size + growth;
  // An empty block exists only if its newline and fences are stored.
  if (!isInline || (block.childCount === 0 && start > 0)) return deltaOfBlocks(reader, doc, change);
  const olds = inlineTokens(box.node, box, start, from - 1, to + 1);
  const news = inlineTokens(block, undefined, start, from - 1, to + growth + 1);
  matchInline(olds, news, forward);
  return deltaOfTokens(olds, news, olds[0]?.index ?? reader.indexAt(from));
}

/** The deltas that make a text show a document. The reader is used up. @param {Reader} reader @param {Node} doc */
export function deltasToNode(reader, doc) {
  if (reader.length === 0) return [overwrite(reader, doc)];
  const old = reader.root.node;
  const delta = deltaOfEdits(reader, doc, [new StepMap([0, old.content.size, doc.content.size])]);
  reader.apply(delta);
  // An edit keeps what the schema does not show. An unrelated document must not inherit that.
  const texts = new Set(blocksIn(old).map(({ text }) => text));
  const isEdit = blocksIn(doc).some(({ text }) => text && texts.has(text));
  return isEdit && reader.root.node.eq(doc) ? [delta] : [delta, overwrite(reader, doc)];
}

/** Replaces everything, including what is hidden, but keeps equal characters at both ends. @param {Reader} reader */
function overwrite(reader, /** @type {Node} */ doc) {
  const { size } = doc.content;
  const news = doc.inlineContent ? inlineTokens(doc, undefined, 0, 0, size) : blockTokens(doc, undefined, 0, size);
  for (const token of news) if (token.kind !== "inline") token.shown = markerAttributes(token);
  setTopAttrs(news, encodeAttrs(doc));
  const runs = runsOf(reader.lines);
  const olds = runs.flatMap(({ insert, attributes }) => Array.from(insert, (string) => ({ string, attributes })));
  const { prefix, suffix } = commonEnds(olds, news, (old, token) => old.string === token.string);
  const delta = new DeltaBuilder();
  /** @param {Token[]} tokens @param {number} first */
  const keep = (tokens, first) =>
    tokens.forEach(({ string, shown }, i) => delta.keep(string, changeBetween(at(olds, first + i).attributes, shown)));
  keep(news.slice(0, prefix), 0);
  for (const { string } of olds.slice(prefix, olds.length - suffix)) delta.delete(string);
  for (const { string, shown } of news.slice(prefix, news.length - suffix)) delta.insert(string, shown);
  keep(news.slice(news.length - suffix), olds.length - suffix);
  return delta.finish();
}

/** @param {Reader} reader @param {Node} doc @param {Change} change */
function deltaOfBlocks(reader, doc, change) {
  const { root, lines } = reader;
  // The region includes the next block, which can gain or lose a `+` and the attributes of its parents.
  const before = anchor(root, 0, change.from, -1);
  const after = anchor(root, 0, change.to, 1);
  const from = before?.end ?? 0;
  const to = after?.end ?? root.node.content.size;
  const start = before ? before.marker.index + 1 : 0;
  const region = lines.slice(search(lines, start), after && search(lines, after.marker.index) + 1);
  const shown = blockTokens(root.node, root, from, to, change);
  const untouched = new Set(shown.filter((token) => isUntouched(token, change, doc)));
  const fillers = new Set([...untouched].filter(({ index }) => index < 0).map((old) => change.forward(old.position)));
  const wanted = blockTokens(doc, undefined, from, to + change.growth, { ...change, to: change.to + change.growth });
  const news = wanted.filter(({ position }) => !fillers.has(position));
  const olds = storedTokens(shown, region, doc);
  matchBlocks(olds, news, change.forward);

  let previous = before?.marker;
  for (const token of news.filter(({ kind }) => kind !== "inline")) {
    const old = token.partner;
    const staysAsStored = old && untouched.has(old) && isEqual(shapeOf(old), shapeOf(token));
    token.shown = staysAsStored ? structural(old.stored) : markerAttributes(token, previous);
    delete token.shown.$doc;
    previous = token.template?.marker ?? previous;
  }
  if (!before) setTopAttrs(news, amend(reader.topAttrs, encodeAttrs(root.node), encodeAttrs(doc)));
  // If two users each added the final newline that a plain text lacks, it would gain a paragraph.
  const last = news.at(-1);
  const isImplied = last && !last.partner && last.node.childCount > 0 && !unlessEmpty(last.shown ?? {});
  if (isImplied && region.at(-1)?.markers.at(-1)?.kind === "end") news.pop();
  return deltaOfTokens(olds, news, start);
}

/**
 * The nearest block before or after a position that is stored as it is shown. A region can end after such a block.
 *
 * @param {Box} box @param {number} start @param {number} position @param {1 | -1} direction
 * @returns {{ marker: Marker, end: number } | undefined}
 */
function anchor({ node, children }, start, position, direction) {
  const inner = Math.max(0, Math.min(position - start, node.content.size));
  const nearest = direction > 0 ? node.childAfter(inner) : node.childBefore(inner);
  let from = start + nearest.offset;
  for (let { index } = nearest, child; (child = children[index]); index += direction) {
    const end = from + child.node.nodeSize;
    if (isContainer(child.node.type)) {
      const found = !child.isFitted && anchor(child, from + 1, position, direction);
      if (found) return found;
    } else if (child.closer && !child.isFitted && (direction > 0 ? from >= position : end <= position)) {
      return { marker: child.closer, end };
    }
    from = direction > 0 ? end : from - (children[index - 1]?.node.nodeSize ?? 0);
  }
  return undefined;
}

/**
 * Whether a marker is too far from the edit to be stored as it was fitted. If two users stored the same padding of a
 * table, it would gain a column.
 *
 * @param {Token} token @param {Change} change @param {Node} doc The new document.
 */
function isUntouched({ frames, index }, { from, to, growth }, doc) {
  const isOutside = (/** @type {Frame} */ { position, node }) => position >= to || position + node.nodeSize <= from;
  // The cells of a revived column are stored together, or the rows would no longer line up.
  const revived = frames.findIndex(({ box }) => box?.isRevived);
  const table = frames.filter(({ node }, depth) => depth < revived && node.type.spec.tableRole === "table").at(-1);
  if (table) return isOutside(table) || isInStoredCell(table, from, to);
  return frames.some((frame, depth) => {
    const { box, node, position } = frame;
    if (depth > 0) {
      return isCell(node) && !box?.opener && !box?.first && (position >= to || isOutside(at(frames, depth - 1)));
    }
    // Without its `+` a container would merge with the previous one, and without its newline a line with the next.
    const needsPlus =
      position >= to && !node.isTextblock && doc.childBefore(position + growth).node?.type === node.type;
    const needsNewline = index < 0 && frames.at(-1)?.box?.lines.length;
    return box?.first && isOutside(frame) && !needsPlus && !needsNewline;
  });
}

/** @param {Frame} table @param {number} from @param {number} to */
function isInStoredCell({ node, box, position }, from, to) {
  if (from <= position || to >= position + node.nodeSize) return false;
  const $from = node.resolve(from - position - 1);
  return $from.sharedDepth(to - position - 1) >= 2 && box?.children[$from.index(0)]?.children[$from.index(1)]?.stored;
}

/** @param {Token} token */
function shapeOf(token) {
  return token.frames.map(({ node, isNew, opener }) => [
    node.type.name,
    opener === token,
    isContainer(node.type) && isNew,
  ]);
}

/**
 * The tokens that the edit may delete, in the order of the text. They include hidden markers, such as those of a
 * deleted row, which could otherwise split the new nodes.
 *
 * @param {Token[]} shown @param {Reader["lines"]} lines @param {Node} doc
 */
function storedTokens(shown, lines, doc) {
  const tokens = shown.filter(({ index }) => index >= 0);
  const used = new Set(tokens.map(({ marker }) => marker));
  for (const marker of lines.flatMap(({ markers }) => markers)) {
    if (used.has(marker) || marker.kind === "foreign" || marker.kind === "end") continue;
    tokens.push(new Token("hidden", OBJECT, doc, -1).storedAs(marker));
  }
  return tokens.sort((one, other) => one.index - other.index);
}

/** @param {Token[]} tokens @param {Fields} attrs */
function setTopAttrs(tokens, attrs) {
  const newline = tokens.find(({ string }) => string === "\n");
  if (newline && unlessEmpty(attrs)) newline.shown = { ...newline.shown, $doc: attrs };
}

/** @param {Token[]} olds @param {Token[]} news @param {number} start The index of the region. */
function deltaOfTokens(olds, news, start) {
  const delta = new DeltaBuilder();
  let next = 0;
  /** Deletes unpaired tokens, up to an index or the next survivor. @param {number} index */
  const advance = (index) => {
    for (let old; (old = olds[next]) && !old.partner && old.index < index; next++) {
      delta.skipTo(old.index);
      delta.delete(old.string);
    }
    if (index < Infinity) delta.skipTo(Math.min(index, olds[next]?.index ?? index));
  };
  delta.skipTo(start);
  /** @type {Token | undefined} */
  let previous;
  /** @type {Fields | undefined} */
  let attributes;
  for (const token of news) {
    const old = token.partner;
    const block = token.block ?? token;
    if (old) advance(old.index);
    // New text at the start of a block goes after the foreign fences of its line.
    else if (previous?.block !== block) advance(contentStart(block.template));
    if (token.kind !== "inline") {
      attributes = old ? changeBetween(structural(old.stored), token.shown) : token.shown;
    } else if (!previous || !continuesRun(previous, token)) {
      attributes = old ? inlineChange(old, token) : insertedInline(token, olds[next - 1], olds[next]);
    }
    if (old) delta.keep(at(olds, next++).string, attributes);
    else delta.insert(token.string, attributes);
    previous = token;
  }
  advance(Infinity);
  return delta.finish();
}

/** @param {Token | undefined} newline */
function contentStart(newline) {
  const fence = newline?.kind === "textblock" && newline.marker?.line.markers.at(-2);
  return fence && fence.kind === "foreign" ? fence.index + 1 : 0;
}

/** Whether a token needs the same attributes as the previous one. @param {Token} previous @param {Token} token */
function continuesRun({ node, partner }, token) {
  return node === token.node && partner?.node === token.partner?.node && partner?.stored === token.partner?.stored;
}

/** Collects a delta character by character. */
class DeltaBuilder {
  /** @type {TextDelta} */
  #parts = [];
  #index = 0;

  /** @param {number} index */
  skipTo(index) {
    if (index > this.#index) this.#retain(index - this.#index, undefined);
  }

  /** @param {string} string @param {Fields | undefined} attributes */
  keep(string, attributes) {
    this.#retain(string.length, attributes);
  }

  /** @param {string} string */
  delete({ length }) {
    const last = this.#parts.at(-1);
    if (last?.delete) last.delete += length;
    else this.#parts.push({ delete: length });
    this.#index += length;
  }

  /** Text never has the attributes of a marker, so those get parts and marks of their own. @param {string} insert */
  insert(insert, /** @type {Fields | undefined} */ fields) {
    const last = this.#parts.at(-1);
    const attributes = fields && unlessEmpty(fields);
    if (last?.insert && isEqual(last.attributes, attributes)) last.insert += insert;
    else this.#parts.push({ insert, attributes });
  }

  finish() {
    const last = this.#parts.at(-1);
    if (last?.retain && !last.attributes) this.#parts.pop();
    // The reader must get what the text stores.
    for (const part of this.#parts) part.insert &&= part.insert.replace(/\p{Surrogate}/gu, "\ufffd");
    return this.#parts;
  }

  /** @param {number} retain @param {Fields | undefined} attributes */
  #retain(retain, attributes) {
    const last = this.#parts.at(-1);
    if (last?.retain && isEqual(last.attributes, attributes)) last.retain += retain;
    else this.#parts.push({ retain, attributes });
    this.#index += retain;
  }
}
