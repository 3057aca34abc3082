// Reads a formatted text as a ProseMirror document, and follows its deltas.
//
// The document depends only on the text and the schema. After a delta, only the changed lines are read again. If their
// markers changed, the containers around them are also fitted again, from the boxes that their other children have.

import { Box, blockOf, indexAt } from "./boxes.js";
import { at, isEqual } from "./data.js";
import { decodeMarks, instantiate, isFenced } from "./encoding.js";
import { fit, readLine, textblock } from "./fitting.js";
import { replacements, sharedDepth, splitLines } from "./lines.js";
import { readOverrides } from "./overrides.js";
import { hasRevived, isDeletedRow } from "./tables.js";

/** @import { Schema } from "prosemirror-model" */
/** @import { TextDelta } from "../../doc/text.js" */
/** @import { Parent, Run } from "./encoding.js" */
/** @import { Line, Marker } from "./lines.js" */

/**
 * @typedef {object} Group Consecutive markers that share their first `depth` known parents.
 * @property {number} depth
 * @property {Marker} first
 * @property {Marker} last
 * @property {Group | undefined} parent
 * @property {Box[] | undefined} boxes What they were read as, unless they have changed since.
 */

export class Reader {
  /** @type {Box | undefined} */
  #root;

  /** @param {Schema} schema @param {Run[]} runs */
  constructor(schema, runs) {
    this.schema = schema;
    this.lines = splitLines(schema, runs);
    link(this.lines);
    this.#renumber(0);
  }

  get root() {
    return (this.#root ??= this.#readRoot());
  }

  get length() {
    const { start, length } = at(this.lines, this.lines.length - 1);
    return start + length;
  }

  /** The stored attributes of the top node. @returns {unknown} */
  get topAttrs() {
    const first = this.lines.find((_, number) => !this.lines[number + 1]?.followsStray);
    return first?.markers.at(-1)?.attributes?.$doc;
  }

  /** @param {number} position */
  indexAt(position) {
    return indexAt(this.root, position) ?? this.length;
  }

  /** Follows a change of the text, and returns the delta that reverts it. @param {TextDelta} delta */
  apply(delta) {
    const changes = replacements(this.schema, this.lines, delta);
    /** @type {TextDelta} */
    const inverse = [];
    changes.forEach(({ from, added, oldRuns }, index) => {
      const previous = index > 0 ? at(changes, index - 1).to : 0;
      inverse.push({ retain: at(this.lines, from).start - at(this.lines, previous).start });
      for (const { length } of added) inverse.push({ delete: length });
      for (const run of oldRuns) inverse.push(run);
    });
    for (const { from, to, added } of changes.reverse()) {
      const isOneLine = changes.length === 1 && to - from === 1 && added.length === 1;
      if (!isOneLine || !this.#replaceContent(at(this.lines, from), at(added, 0))) this.#replace(from, to, added);
    }
    this.#renumber(changes.at(-1)?.from ?? this.lines.length);
    return inverse;
  }

  /** Updates a line in place, if that cannot change the structure. @param {Line} line @param {Line} now */
  #replaceContent(line, now) {
    const isSame = (/** @type {Marker} */ { kind, attributes }, /** @type {number} */ index) =>
      kind === line.markers[index]?.kind && isEqual(attributes, line.markers[index].attributes);
    const end = now.markers.at(-1);
    if (!this.#root || !end || now.markers.length !== line.markers.length || !now.markers.every(isSame)) return false;
    const { box, path } = blockOf(this.#root, line.start);
    const node = readLine(this.schema, end)[0]?.node;
    // A block that becomes empty can disappear with its row.
    if (box.lines.length !== 1 || box.first !== line || !node?.childCount || !node.sameMarkup(box.node)) return false;
    line.runs = now.runs;
    line.length = now.length;
    line.markers.forEach((marker, index) => {
      marker.offset = at(now.markers, index).offset;
      // The tree can hold fitted copies of the cached boxes, and only the tree is updated.
      marker.boxes = undefined;
      invalidate(marker);
    });
    box.node = node;
    for (const { parent, child } of path.reverse()) {
      parent.node = parent.node.copy(parent.node.content.replaceChild(child, at(parent.children, child).node));
    }
    return true;
  }

  /** @param {number} from @param {number} to @param {Line[]} added */
  #replace(from, to, added) {
    const { lines } = this;
    // The containers of the previous line may now end elsewhere.
    const previous = Math.max(0, from - 1);
    for (const { markers } of lines.slice(previous, to)) markers.forEach(invalidate);
    this.lines = lines.slice(0, from).concat(added, lines.slice(to));
    link(added, lines[from - 1]?.markers.at(-1), lines[to]?.markers[0]);
    this.#root = undefined;
  }

  /** @param {number} from */
  #renumber(from) {
    const { lines } = this;
    let start = from > 0 ? at(lines, from - 1).start + at(lines, from - 1).length : 0;
    for (let number = from; number < lines.length; number++) {
      const line = /** @type {Line} */ (lines[number]);
      line.start = start;
      start += line.length;
    }
  }

  #readRoot() {
    const type = this.schema.topNodeType;
    const top = instantiate(type, this.topAttrs) ?? type.create();
    const first = this.lines[0]?.markers[0];
    const root = type.inlineContent
      ? textblock(top, this.lines)
      : fit(new Box(top), first ? this.#readChildren(first) : [])[0];
    return root?.node.type === type ? root : Box.filler(type.createAndFill(top.attrs) ?? top);
  }

  /** Reads to the end of a group, or of the text. @param {Marker} first @param {Group} [group] */
  #readChildren(first, group) {
    const depth = group?.depth ?? 0;
    const boxes = [];
    for (let marker = first; ; marker = marker.next) {
      if (marker.knownParents.length > depth) {
        const inner = this.#readGroup(marker, depth + 1);
        inner.parent = group;
        for (const box of inner.boxes ?? []) boxes.push(box);
        marker = inner.last;
      } else {
        marker.group = group;
        const isBlock = marker.kind === "newline" || marker.kind === "end";
        if (isBlock) for (const box of (marker.boxes ??= readLine(this.schema, marker))) boxes.push(box);
      }
      if (group) group.last = marker;
      if (!marker.next || (group && sharedDepth(marker) < depth)) return boxes;
    }
  }

  /** @param {Marker} first @param {number} depth @returns {Group} */
  #readGroup(first, depth) {
    let cached = first.group;
    while (cached && cached.depth > depth) cached = cached.parent;
    if (cached?.boxes && cached.first === first) return cached;
    /** @type {Group} */
    const group = { depth, first, last: first, parent: undefined, boxes: undefined };
    group.boxes = enclose(group, this.#readChildren(first, group));
    return group;
  }
}

/** Puts the children of a group into its container. @param {Group} group @param {Box[]} children */
function enclose(group, children) {
  const { first, last, depth } = group;
  const hasOpeningFence = first.kind === "open" && first.knownParents.length === depth;
  const carrier = hasOpeningFence ? first : attributeCarrier(group);
  const carried = readOverrides(at(carrier.knownParents, depth - 1), carrier, depth);
  const stored = hasOpeningFence ? carried : withLaterOverrides(carried, group);
  const node = stored.type && instantiate(stored.type, stored.attrs);
  if (!node) return children.map((child) => child.fitted());
  const container = new Box(node.mark(decodeMarks(node.type.schema, stored.marks)));
  container.stored = stored;
  container.opener = first;
  container.hasOpeningFence = hasOpeningFence;
  // The writer must move the attributes to the first line when it rewrites their carrier.
  container.isFitted = carrier !== first || stored !== carried;
  if (last.kind === "close" && last.knownParents.length === depth) container.closer = last;
  // Two users who store the same revived cell both open it.
  const isRepeated = !container.closer && last.next?.kind === "open";
  if ((children.length === 0 && (!hasOpeningFence || isRepeated)) || isDeletedRow(container, children)) return [];
  const boxes = fit(container, children);
  const [box] = boxes;
  if (box?.stored === stored && isFenced(box.node)) {
    box.isFitted = !box.hasOpeningFence || !box.closer || hasRevived(box);
  }
  return boxes;
}

/** The first marker with its container's attributes. Concurrent edits can put lines before it. @param {Group} group */
function attributeCarrier({ first, last, depth }) {
  for (let marker = first; ; marker = marker.next) {
    if (at(marker.knownParents, depth - 1).attrs) return marker;
    if (marker === last || !marker.next) return first;
  }
}

/** A list's attribute can change while it gets a new first item. @param {Parent} parent @param {Group} group */
function withLaterOverrides(parent, { first, last, depth }) {
  for (let marker = first; parent.type?.spec.attrs && marker !== last && marker.next;) {
    marker = marker.next;
    if (marker.knownParents.length > depth) parent = readOverrides(parent, marker, depth);
  }
  return parent;
}

/** @param {Marker} marker */
function invalidate(marker) {
  for (let { group } = marker; group; group = group.parent) group.boxes = undefined;
}

/** Puts new lines between two markers. @param {Line[]} lines @param {Marker} [previous] @param {Marker} [following] */
function link(lines, previous, following) {
  for (const marker of lines.flatMap(({ markers }) => markers)) {
    if (previous) previous.next = marker;
    marker.follow(previous);
    previous = marker;
  }
  if (previous) previous.next = following;
  // Within a fenced node, a marker's parents depend on those of the previous one.
  for (let marker = following; marker?.follow(previous); marker = marker.next) {
    invalidate(marker);
    previous = marker;
  }
}
