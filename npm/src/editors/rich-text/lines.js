// Splits a formatted text into lines, and finds the lines that a delta replaces.

import { at, isEqual, search } from "./data.js";
import { applyToRuns, changesOf } from "./deltas.js";
import { OBJECT, decodeParents, isFence } from "./encoding.js";

/** @import { Schema } from "prosemirror-model" */
/** @import { TextDelta } from "../../doc/text.js" */
/** @import { Box } from "./boxes.js" */
/** @import { Fields } from "./data.js" */
/** @import { Parent, Run } from "./encoding.js" */
/** @import { Group } from "./reader.js" */

/**
 * The characters up to and including a newline. The last line has no newline, and is usually empty. All text of a line
 * belongs to its block, even if concurrent edits have left some before a fence.
 *
 * @typedef {{ start: number, length: number, runs: Run[], markers: Marker[] }} Line
 */

/** A fence or the end of a line. The markers alone determine the structure of a document. */
export class Marker {
  /** @type {Marker | undefined} */
  next;
  /** The innermost container that it was read into. @type {Group | undefined} */
  group;
  /** What its line was read as. @type {Box[] | undefined} */
  boxes;

  /** @param {Schema} schema @param {Line} line @param {Run} [run] Missing at the end of the text. */
  constructor(schema, line, run) {
    this.line = line;
    this.offset = line.length;
    /** @type {Fields | undefined} */
    this.attributes = run?.attributes;
    /** @type {Parent[]} */
    this.parents = decodeParents(schema, this.attributes?.$parents);
    this.knownParents = this.parents.filter(({ type }) => type);
    /** A fence is foreign if the schema lacks its node. @type {"newline" | "end" | "open" | "close" | "foreign"} */
    this.kind = run ? "newline" : "end";
    if (run?.insert === OBJECT) this.kind = this.parents.at(-1)?.type ? this.attributes?.$fence : "foreign";
  }

  get index() {
    return this.line.start + this.offset;
  }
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

/** The ascending ranges of lines that a delta changes, with their new lines. @param {Schema} schema */
export function replacements(schema, /** @type {Line[]} */ lines, /** @type {TextDelta} */ delta) {
  /** @type {{ from: number, to: number, index: number, parts: TextDelta }[]} */
  const ranges = [];
  for (const { from, to, part } of changesOf(delta)) {
    const first = search(lines, from);
    let range = ranges.at(-1);
    if (!range || first >= range.to) {
      ranges.push((range = { from: first, to: first, index: at(lines, first).start, parts: [] }));
    }
    range.parts.push({ retain: from - range.index }, part);
    range.index = to;
    // Deleting a newline also changes the line after it.
    range.to = search(lines, part.retain ? to - 1 : to) + 1;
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
    const other = next?.parents[level];
    // A line that was added while its cell became a header cell stays in that cell.
    if (!other || other.isNew || (own.name !== other.name && !(isCell(own) && isCell(other)))) break;
    if (own.type) depth++;
  }
  return depth;
}

/** @param {Pick<Parent, "type">} node */
export function isCell({ type }) {
  return type?.spec.tableRole === "cell" || type?.spec.tableRole === "header_cell";
}
