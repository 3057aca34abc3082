// Changes an editor's document into another by small steps, so that decorations and node views stay where they are.

import { Fragment, Mark, Slice } from "prosemirror-model";
import { AddMarkStep, RemoveMarkStep, ReplaceStep, StepMap } from "prosemirror-transform";

import { isEqual } from "./data.js";
import { hunksBetween, moveHunk } from "./diff.js";

/** @import { Node } from "prosemirror-model" */
/** @import { Transform } from "prosemirror-transform" */

/** @typedef {string | Node | null} Item What fills one position: a code unit, the start of a node, or its end. */

/** @param {Transform} transform @param {Node} target */
export function changeTo(transform, target) {
  for (const [name, value] of Object.entries(target.attrs)) {
    if (!isEqual(value, transform.doc.attrs[name])) transform.setDocAttribute(name, value);
  }
  changeContent(transform, transform.doc, target, 0);
  // A small step fails if the schema forbids the document halfway through the change.
  if (!transform.doc.eq(target)) replaceAll(transform, target);
}

/** @param {Transform} transform @param {Node} target */
export function replaceAll(transform, target) {
  transform.step(new ReplaceStep(0, transform.doc.content.size, new Slice(target.content, 0, 0)));
}

/**
 * Works from left to right, so everything before a change already has the target's positions.
 *
 * @param {Transform} transform @param {Node} old @param {Node} now @param {number} start Where their content starts.
 * @returns {boolean} Whether all steps applied.
 */
function changeContent(transform, old, now, start) {
  if (old.inlineContent) return changeInline(transform, old, now, start);
  let position = start;
  let index = 0;
  return hunksBetween(old.children, now.children, (one, other) => one.eq(other)).every((hunk) => {
    while (index < hunk.start) position += now.child(index++).nodeSize;
    const removed = old.children.slice(hunk.from, hunk.to);
    const added = now.children.slice(hunk.start, hunk.end);
    if (removed.length !== added.length || !removed.every((node, i) => node.sameMarkup(now.child(index + i)))) {
      return restructure(transform, Fragment.from(removed), now.copy(Fragment.from(added)), position);
    }
    return removed.every((node) => {
      const target = now.child(index++);
      const inside = position + 1;
      position += target.nodeSize;
      return changeContent(transform, node, target, inside);
    });
  });
}

/** @param {Transform} transform @param {Node} old @param {Node} now @param {number} start */
function changeInline(transform, old, now, start) {
  // Mark steps skip inline nodes that have content.
  if ([...old.children, ...now.children].some((node) => !node.isLeaf)) {
    return restructure(transform, old.content, now, start);
  }
  for (const hunk of difference(old.content, now.content).hunks) {
    const from = start + hunk.start;
    const step = new ReplaceStep(from, from + hunk.to - hunk.from, now.slice(hunk.start, hunk.end));
    if (transform.maybeStep(step).failed) return false;
  }
  const current = transform.doc.resolve(start).parent;
  if (current.eq(now)) return true;
  now.forEach(({ marks, nodeSize }, offset) => {
    current.nodesBetween(offset, offset + nodeSize, (node, position) => {
      if (Mark.sameSet(node.marks, marks)) return;
      const from = start + Math.max(offset, position);
      const to = start + Math.min(offset + nodeSize, position + node.nodeSize);
      // Marks of one type are ordered as they were added.
      const rank = (/** @type {Mark} */ { type }, set = marks) => set.filter((other) => other.type === type);
      const differs = (/** @type {Mark} */ mark) => !Mark.sameSet(rank(mark), rank(mark, node.marks));
      for (const mark of node.marks.filter(differs)) transform.maybeStep(new RemoveMarkStep(from, to, mark));
      for (const mark of marks.filter(differs)) transform.maybeStep(new AddMarkStep(from, to, mark));
    });
  });
  return true;
}

/** Replaces siblings by the children of `now`. @param {Transform} transform @param {Fragment} old @param {Node} now */
function restructure(transform, old, now, /** @type {number} */ start) {
  const { from, to, end, hunks } = difference(old, now.content);
  const map = new StepMap(hunks.flatMap((hunk) => [start + hunk.from, hunk.to - hunk.from, hunk.end - hunk.start]));
  return [
    new RestructureStep(start + from, start + to, now.slice(from, end), map),
    // An open slice cannot join nodes whose content is incompatible.
    new RestructureStep(start, start + old.size, new Slice(now.content, 0, 0), map),
  ].some((step) => !transform.maybeStep(step).failed);
}

/** A replacement whose map keeps the positions in the text that it only splits, joins, wraps or lifts. */
class RestructureStep extends ReplaceStep {
  #map;

  /** @param {number} from @param {number} to @param {Slice} slice @param {StepMap} map */
  constructor(from, to, slice, map) {
    super(from, to, slice);
    this.#map = map;
  }

  /** @override */
  getMap() {
    return this.#map;
  }
}

/** The range in which fragments differ, and the hunks in it that differ by more than marks. @param {Fragment} old */
function difference(old, /** @type {Fragment} */ now) {
  const from = old.findDiffStart(now) ?? old.size;
  const { a, b } = old.findDiffEnd(now) ?? { a: 0, b: 0 };
  const overlap = Math.max(0, from - Math.min(a, b));
  const to = a + overlap;
  const end = b + overlap;
  if (to === from || end === from) return { from, to, end, hunks: [{ from, to, start: from, end }] };
  const hunks = hunksBetween(itemsOf(old, from, to), itemsOf(now, from, end), isSameItem);
  return { from, to, end, hunks: hunks.map((hunk) => moveHunk(hunk, from, from)) };
}

/** @param {Fragment} fragment @param {number} from @param {number} to */
function itemsOf(fragment, from, to) {
  /** @type {Item[]} */
  const items = new Array(to - from).fill(null);
  fragment.nodesBetween(from, to, (node, start) => {
    const end = Math.min(to, start + (node.text?.length ?? 1));
    for (let position = Math.max(from, start); position < end; position++) {
      items[position - from] = node.text?.[position - start] ?? node;
    }
  });
  return items;
}

/** @param {Item} one @param {Item} other */
function isSameItem(one, other) {
  if (!one || !other || typeof one === "string" || typeof other === "string") return one === other;
  return one.hasMarkup(other.type, other.attrs, one.marks);
}
