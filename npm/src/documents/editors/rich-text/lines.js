// Splits a formatted text into lines, and finds the lines that a delta replaces.

import { at, isEqual, search } from "./data.js";
import { applyToRuns, changesOf } from "./deltas.js";
import { DEPTH_MAX, OBJECT, decodeParents, isAlwaysFenced, isFence } from "./encoding.js";

/** @import { Schema } from "prosemirror-model" */
/** @import { TextDelta } from "../../doc/text.js" */
/** @import { Box } from "./boxes.js" */
/** @import { Fields } from "./data.js" */
/** @import { Parent, Run } from "./encoding.js" */
/** @import { Group } from "./reader.js" */

/**
 * The characters up to and including a newline. The last line has no newline, and is usually empty.
 *
 * Text before a fence is *stray*: it was typed in a block that someone else deleted. It is a line of its own.
 *
 * @typedef {{ start: number, length: number, runs: Run[], markers: Marker[], followsStray?: boolean }} Line
 */

/** A fence or the end of a line. The markers alone determine the structure of a document. */
export class Marker {
  /** @type {Marker | undefined} */
  next;
  /** The innermost container that it was read into. @type {Group | undefined} */
  group;
  /** What its line was read as. @type {Box[] | undefined} */
  boxes;
  #storedParents;

  /**
   * @param {Schema} schema @param {Line} line @param {Run} [run] Missing at the end of a line without a newline.
   * @param {Parent[]} [parents]
   */
  constructor(schema, line, run, parents = decodeParents(schema, run?.attributes?.$parents)) {
    this.line = line;
    this.offset = line.length;
    /** @type {Fields | undefined} */
    this.attributes = run?.attributes;
    this.#storedParents = parents;
    /** @type {Parent[]} */
    this.parents = this.#storedParents;
    this.knownParents = this.parents.filter(({ type }) => type);
    /** A fence is foreign if the schema lacks its node. @type {"newline" | "end" | "open" | "close" | "foreign"} */
    this.kind = run ? "newline" : "end";
    if (run?.insert === OBJECT) this.kind = this.parents.at(-1)?.type ? this.attributes?.$fence : "foreign";
  }

  get index() {
    return this.line.start + this.offset;
  }

  /** Adapts its parents to the marker before it. Returns whether they may have changed. @param {Marker} [previous] */
  follow(previous) {
    const open = previous?.kind === "close" ? previous.parents.slice(0, -1) : previous?.parents;
    const rewrapped = rewrap(this.#storedParents, open ?? []);
    const parents = rewrapped.length <= DEPTH_MAX ? rewrapped : this.#storedParents;
    if (parents === this.parents) return false;
    this.parents = parents;
    this.knownParents = parents.filter(({ type }) => type);
    return true;
  }
}

/**
 * Gives the fenced nodes that a marker continues the wrappers that they were opened in. Otherwise a row that was added
 * while its table was wrapped or lifted would split the table. Returns the same array if the wrappers agree.
 *
 * @param {Parent[]} parents @param {Parent[]} open Those that the previous marker leaves open.
 */
function rewrap(parents, open) {
  for (let start = 0; ;) {
    const isNextFenced = (/** @type {Parent} */ parent, /** @type {number} */ depth) =>
      depth >= start && isAlwaysFenced(parent);
    const own = parents.findIndex(isNextFenced);
    const other = open.findIndex(isNextFenced);
    if (other < 0 || !continues(parents[own], at(open, other))) return parents;
    const wrappers = open.slice(start, other);
    if (own !== other || !wrappers.every((wrapper, index) => continues(parents[start + index], wrapper))) {
      const continued = wrappers.map(({ name, type }) => ({ stored: name, name, type, isNew: false }));
      parents = [...parents.slice(0, start), ...continued, ...parents.slice(own)];
    }
    start = other + 1;
  }
}

/** Whether the parents of consecutive markers are one node. @param {Parent | undefined} later */
function continues(later, /** @type {Parent} */ earlier) {
  if (!later || later.isNew) return false;
  // A line that was added while its cell became a header cell stays in that cell.
  return later.name === earlier.name || (isCell(later) && isCell(earlier));
}

/** Whether a run is a part of its block's content. @param {Run} run */
export function isContent(run) {
  return run.insert !== "\n" && !isFence(run);
}

/** @param {Line[]} lines */
export function runsOf(lines) {
  return lines.length === 1 ? at(lines, 0).runs : lines.flatMap(({ runs }) => runs);
}

/** Gives each newline and U+FFFC a run of its own. @param {Schema} schema @param {Run[]} runs */
export function splitLines(schema, runs) {
  /** @type {Line} */
  let line = { start: 0, length: 0, runs: [], markers: [] };
  const lines = [line];
  for (const { insert: string, attributes } of runs) {
    for (const insert of string.match(/[^\n\ufffc]+|[^]/g) ?? []) {
      const run = { insert, attributes };
      const fence = isFence(run) && line.runs.length > line.markers.length && new Marker(schema, line, run);
      if (fence && fence.kind !== "foreign") {
        line.markers.push(new Marker(schema, line, undefined, parentsBefore(fence)));
        lines.push((line = { start: 0, length: 0, runs: [], markers: [], followsStray: true }));
      }
      const last = line.runs.at(-1);
      const isText = insert !== "\n" && insert !== OBJECT;
      if (isText && last && last.insert !== OBJECT && isEqual(last.attributes, attributes)) last.insert += insert;
      else line.runs.push(run);
      if (!isContent(run)) line.markers.push(new Marker(schema, line, run));
      line.length += insert.length;
      if (insert === "\n") lines.push((line = { start: 0, length: 0, runs: [], markers: [] }));
    }
  }
  if (line.runs.some(isContent)) line.markers.push(new Marker(schema, line));
  return lines;
}

/** The containers that are already open before a fence. @param {Marker} fence */
function parentsBefore({ parents, kind }) {
  const opened = parents.findIndex(({ isNew }, depth) => isNew || (kind === "open" && depth === parents.length - 1));
  return opened < 0 ? parents : parents.slice(0, opened);
}

/** The ascending ranges of lines that a delta changes, with their new lines. @param {Schema} schema */
export function replacements(schema, /** @type {Line[]} */ lines, /** @type {TextDelta} */ delta) {
  /** @type {{ from: number, to: number, index: number, parts: TextDelta }[]} */
  const ranges = [];
  for (const { from, to, part } of changesOf(delta)) {
    let first = search(lines, from);
    // Stray text depends on the fence after it, so both are read together.
    while (at(lines, first).followsStray) first--;
    let range = ranges.at(-1);
    if (!range || first >= range.to) {
      ranges.push((range = { from: first, to: first, index: at(lines, first).start, parts: [] }));
    }
    range.parts.push({ retain: from - range.index }, part);
    range.index = to;
    // Deleting a newline also changes the line after it.
    range.to = search(lines, part.retain ? to - 1 : to) + 1;
    while (lines[range.to]?.followsStray) range.to++;
  }
  return ranges.map(({ from, to, parts }) => {
    const oldRuns = runsOf(lines.slice(from, to));
    const added = splitLines(schema, applyToRuns(oldRuns, parts));
    if (to < lines.length) added.pop();
    return { from, to, added, oldRuns };
  });
}

/** How many known parents a marker shares with the next. @param {Marker} marker */
export function sharedDepth({ parents, next, kind }) {
  const stillOpen = parents.length - Number(kind === "close");
  let depth = 0;
  for (let level = 0; level < stillOpen; level++) {
    const own = at(parents, level);
    if (!continues(next?.parents[level], own)) break;
    if (own.type) depth++;
  }
  return depth;
}

/** @param {Pick<Parent, "type">} node */
export function isCell({ type }) {
  return type?.spec.tableRole === "cell" || type?.spec.tableRole === "header_cell";
}
