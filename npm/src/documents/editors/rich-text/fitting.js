// Makes valid nodes of whatever concurrent edits and other schemas have stored, and keeps their text visible.

import { Fragment } from "prosemirror-model";

import { Box } from "./boxes.js";
import { at } from "./data.js";
import { decodeBlock, isContainer, paragraphOf, typeNamed, withInline } from "./encoding.js";
import { isContent, runsOf } from "./lines.js";
import { fitRows, reviveColumns } from "./tables.js";

/** @import { Node, NodeType, Schema } from "prosemirror-model" */
/** @import { Line, Marker } from "./lines.js" */

/** Reads the block that a marker ends. @param {Schema} schema @param {Marker} marker @returns {Box[]} */
export function readLine(schema, marker) {
  const { line, attributes } = marker;
  const declared = decodeBlock(typeNamed(schema, attributes?.$block), attributes);
  const closer = marker.kind === "newline" ? marker : undefined;
  if (!declared?.isLeaf) {
    const paragraph = () => decodeBlock(paragraphOf(schema), attributes);
    const box = textblock(declared, [line], closer) ?? textblock(paragraph(), [line], closer);
    return box ? [box] : [];
  }
  const leaf = Object.assign(new Box(declared), { first: line, closer });
  const stray = line.runs.some(isContent) && textblock(decodeBlock(paragraphOf(schema)), [line]);
  return stray ? [stray, leaf] : [leaf];
}

/** @param {Node | undefined} markup @param {Line[]} lines @param {Marker} [closer] */
export function textblock(markup, lines, closer) {
  const node = markup && withInline(markup, runsOf(lines).filter(isContent));
  if (!node) return undefined;
  const box = new Box(node);
  box.lines = lines;
  box.first = lines[0] ?? closer?.line;
  box.closer = closer;
  return box;
}

/**
 * Puts boxes into an empty container. Returns it, followed by the boxes that must go into its parent instead.
 *
 * @param {Box} container @param {Box[]} boxes
 * @returns {Box[]}
 */
export function fit(container, boxes) {
  const { type } = container.node;
  const content = new Content(type);
  for (const box of boxes) content.add(box);
  if (!content.finish()) return boxes.map((box) => box.fitted());
  const children = type.spec.tableRole === "table" ? fitRows(reviveColumns(content.children)) : content.children;
  if (!children) return boxes.flatMap(blocksOf);
  return [container.withChildren(children), ...content.overflow];
}

/** The children of one container, while they are added. */
class Content {
  /** @type {Box[]} */
  children = [];
  /** @type {Box[]} */
  overflow = [];
  /** Containers of one type that wait for a common wrapper, such as items without a list. @type {Box[]} */
  #orphans = [];
  #type;
  #match;

  /** @param {NodeType} type */
  constructor(type) {
    this.#type = type;
    this.#match = type.contentMatch;
  }

  /** @param {Box} box */
  add(box) {
    const { type } = box.node;
    if (this.#orphans[0]?.node.type === type) return void this.#orphans.push(box);
    this.#wrapOrphans();
    // The order of the text must be kept.
    if (this.overflow.length > 0) return void this.overflow.push(box.fitted());
    if (this.#append(box) || (type.isTextblock && this.#demote(box)) || this.#fillBefore(box)) return;
    if (!isContainer(type)) this.#addMisplacedBlock(box);
    else if (this.#match.findWrapping(type)) this.#orphans.push(box);
    else for (const child of box.children) this.add(child.fitted());
  }

  /** Adds the required last nodes, and returns whether the content is valid. */
  finish() {
    this.#wrapOrphans();
    if (!this.#match.validEnd) this.#fill(this.#match.fillBefore(Fragment.empty, true));
    return this.#match.validEnd;
  }

  /** @param {Box} box */
  #addMisplacedBlock(box) {
    const { schema, spec } = this.#type;
    const paragraph = retype(box, paragraphOf(schema));
    // In a list, a heading becomes a paragraph before it gets an item.
    if (this.#wrap([box]) || this.#demote(box)) return;
    if (paragraph && (this.#fillBefore(paragraph) || this.#wrap([paragraph]))) return;
    const joined = (this.#type === schema.topNodeType || spec.isolating) && joinToLast(this.children, box);
    if (joined) this.children = joined;
    else this.overflow.push(box.fitted());
  }

  /** @param {Box} box */
  #append(box) {
    const { node } = box;
    const match = this.#match.matchType(node.type);
    if (!match) return false;
    const marks = this.#type.allowedMarks(node.marks);
    this.#match = match;
    this.children.push(marks === node.marks ? box : box.fitted({ node: node.mark(marks) }));
    return true;
  }

  /** @param {Box} box */
  #demote(box) {
    const allowed = Array.from({ length: this.#match.edgeCount }, (_, edge) => this.#match.edge(edge).type);
    return [paragraphOf(this.#type.schema), ...allowed].some((type) => {
      const demoted = retype(box, type);
      return demoted && this.#append(demoted);
    });
  }

  /** @param {Box} box */
  #fillBefore(box) {
    this.#fill(this.#match.fillBefore(Fragment.from(box.node)));
    return this.#append(box);
  }

  /** @param {Fragment | null} fillers */
  #fill(fillers) {
    fillers?.forEach((node) => this.#append(Box.filler(node)));
  }

  /** @param {Box[]} boxes */
  #wrap(boxes) {
    const wrappers = this.#match.findWrapping(at(boxes, 0).node.type) ?? [];
    const [first, ...rest] = wrappers.reduceRight((inner, type) => fit(new Box(type.create()).fitted(), inner), boxes);
    if (!first || first.node.type !== wrappers[0]) return false;
    this.#append(first);
    for (const box of rest) this.add(box);
    return true;
  }

  #wrapOrphans() {
    while (this.#orphans.length > 0) {
      const orphans = this.#orphans.splice(0);
      if (!this.#wrap(orphans)) for (const box of orphans.flatMap(blocksOf)) this.add(box);
    }
  }
}

/** @param {Box} box @param {NodeType | undefined} type */
function retype({ lines, closer }, type) {
  return type?.isTextblock ? textblock(decodeBlock(type, closer?.attributes), lines, closer)?.fitted() : undefined;
}

/** Adds a block's text to the last textblock. @param {Box[]} boxes @param {Box} block @returns {Box[] | undefined} */
function joinToLast(boxes, block) {
  const last = boxes.at(-1);
  if (!last || last.node.isLeaf) return undefined;
  const children = joinToLast(last.children, block);
  const lines = [...last.lines, ...block.lines];
  const joined = children ? last.withChildren(children) : textblock(last.node, lines, block.closer);
  return joined && [...boxes.slice(0, -1), joined.fitted()];
}

/** The stored blocks in a box, without their containers. @param {Box} box @returns {Box[]} */
function blocksOf(box) {
  if (!box.first) return [];
  return isContainer(box.node.type) ? box.children.flatMap(blocksOf) : [box.fitted()];
}
