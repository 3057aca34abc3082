// Converts single nodes and marks to attributes of a text, and back. This is a stored format, which
// products/documents/core/TEXT-FORMAT.md describes.

import { Fragment, Mark } from "prosemirror-model";

import { isEqual, isRecord, pick, unlessEmpty } from "./data.js";
import { validAttrs } from "./validation.js";

/** @import { MarkType, Node, NodeType, Schema } from "prosemirror-model" */
/** @import { Fields } from "./data.js" */

/** @typedef {{ insert: string, attributes?: Fields | undefined }} Run Characters with equal attributes. */

/**
 * @typedef {object} Parent An item of `$parents`.
 * @property {unknown} stored
 * @property {string} name
 * @property {boolean} isNew Whether it has a `+`.
 * @property {NodeType | undefined} type Missing if the schema has no such container.
 * @property {unknown} [attrs]
 * @property {unknown} [marks]
 */

/** Stands for an inline node or a fence. */
export const OBJECT = "\ufffc";
/** A newline within a block. */
export const SOFT_BREAK = "\u2028";
export const BLOCK_ATTR = "$block:";

/** ProseMirror recurses through a document, so deeper nodes count as unknown. */
export const DEPTH_MAX = 64;
const CACHED_MAX = 1_000;
const CACHED_LENGTH_MAX = 1_000;

/** @type {WeakMap<NodeType | MarkType, Map<string, Node | Mark | undefined>>} */
const instances = new WeakMap();

/**
 * Returns a mark or an empty node with those of the stored attributes that are valid.
 *
 * @template {NodeType | MarkType} T
 * @param {T} type @param {unknown} [stored]
 * @returns {ReturnType<T["create"]> | undefined}
 */
export function instantiate(type, stored) {
  let cache = instances.get(type);
  if (!cache || cache.size > CACHED_MAX) instances.set(type, (cache = new Map()));
  const key = isRecord(stored) ? JSON.stringify(stored) : "";
  let instance = cache.get(key);
  if (!instance) {
    const attrs = validAttrs(type, stored);
    // A default need not pass the schema's own validation.
    instance = attrs && type.create(pick(attrs, (name, value) => value !== type.spec.attrs?.[name]?.default));
    if (key.length < CACHED_LENGTH_MAX) cache.set(key, instance);
  }
  return /** @type {any} */ (instance);
}

/** The type of a line without `$block`. @param {Schema} schema */
export function paragraphOf({ nodes }) {
  if (nodes.paragraph?.isTextblock) return nodes.paragraph;
  return Object.values(nodes).find((type) => type.isTextblock && !type.hasRequiredAttrs());
}

/** An empty container has no line that could name it, so it has fences too. @param {Node} node */
export function isFenced({ type, childCount }) {
  return isAlwaysFenced({ type }) || childCount === 0;
}

/** @param {Pick<Parent, "type">} node */
export function isAlwaysFenced({ type }) {
  return Boolean(type?.spec.isolating || type?.spec.tableRole);
}

/** @param {NodeType} type */
export function isContainer(type) {
  return type.isBlock && !type.isLeaf && !type.inlineContent;
}

/** @param {Run} run */
export function isFence({ insert, attributes }) {
  return insert === OBJECT && (attributes?.$fence === "open" || attributes?.$fence === "close");
}

/** The attributes that differ from their defaults. @param {Node} node */
export function encodeAttrs({ type, attrs }) {
  return toJson(pick(attrs, (name, value) => !isEqual(value, type.spec.attrs?.[name]?.default)));
}

/** @param {readonly Mark[]} marks */
export function encodeMarks(marks) {
  /** @type {Fields} */
  const attributes = {};
  for (const { type, attrs } of marks) {
    const value = unlessEmpty(toJson(attrs)) ?? true;
    attributes[type.excludes(type) ? type.name : `${type.name}:${hash(value)}`] = value;
  }
  return attributes;
}

/** @param {Schema} schema @param {string} name @param {unknown} value */
export function decodeMark({ marks }, name, value) {
  const type = marks[name] ?? marks[name.replace(/:.*/s, "")];
  if (!type || !value) return undefined;
  return value === true || isRecord(value) || !type.spec.attrs ? instantiate(type, value) : undefined;
}

/** @param {Schema} schema @param {unknown} attributes @param {NodeType} [parent] Hides the marks that it forbids. */
export function decodeMarks(schema, attributes, parent) {
  let marks = Mark.none;
  if (!isRecord(attributes)) return marks;
  // The order decides between marks that exclude each other, and ranks those of one type.
  for (const name of Object.keys(attributes).sort()) {
    const mark = decodeMark(schema, name, attributes[name]);
    if (mark && (!parent || parent.allowsMarkType(mark.type))) marks = mark.addToSet(marks);
  }
  return marks;
}

/** @param {Node} node @returns {Run} */
export function encodeInline(node) {
  const attributes = encodeMarks(node.marks);
  if (node.text) return { insert: node.text.replaceAll("\n", SOFT_BREAK), attributes: unlessEmpty(attributes) };
  attributes.$embed = { type: node.type.name, attrs: toJson(node.attrs) };
  if (node.childCount > 0) attributes.$embed.content = toJson(node.children.map(encodeInline));
  return { insert: OBJECT, attributes };
}

/**
 * Returns a copy of a node with the runs as its inline content, unless they do not fit.
 *
 * @param {Node} parent @param {Run[]} runs
 * @returns {Node | undefined}
 */
export function withInline(parent, runs, depth = 0) {
  const { schema } = parent.type;
  const nodes = [];
  let match = parent.type.contentMatch;
  for (const { insert, attributes } of runs) {
    const marks = decodeMarks(schema, attributes, parent.type);
    let node = insert === OBJECT ? decodeEmbed(schema, attributes?.$embed, depth)?.mark(marks) : undefined;
    if (!node || !match.matchType(node.type)) {
      node = schema.text(node?.type.spec.linebreakReplacement ? "\n" : insert.replaceAll(SOFT_BREAK, "\n"), marks);
    }
    match = match.matchType(node.type) ?? match;
    nodes.push(node);
  }
  const content = Fragment.fromArray(nodes);
  return parent.type.validContent(content) ? parent.copy(content) : undefined;
}

/** @param {Schema} schema @param {any} embed @param {number} depth */
function decodeEmbed(schema, embed, depth) {
  const type = typeNamed(schema, embed?.type);
  const node = type?.isInline && !type.isText && depth < DEPTH_MAX ? instantiate(type, embed.attrs) : undefined;
  if (!node || node.isLeaf) return node;
  const runs = [embed.content].flat().filter((run) => run?.insert && typeof run.insert === "string");
  return withInline(node, runs, depth + 1);
}

/** The attributes of a block's newline, apart from its parents. @param {Node} node */
export function encodeBlock(node) {
  /** @type {Fields} */
  const attributes = node.type === paragraphOf(node.type.schema) ? {} : { $block: node.type.name };
  // The array tells a value of `null` from a removal.
  for (const [name, value] of Object.entries(encodeAttrs(node))) attributes[BLOCK_ATTR + name] = [value];
  if (node.marks.length > 0) attributes.$marks = encodeMarks(node.marks);
  return attributes;
}

/** Returns an empty block. @param {NodeType | undefined} type @param {Fields} [attributes] Those of its newline. */
export function decodeBlock(type, attributes) {
  if (!type?.isBlock || isContainer(type)) return undefined;
  if (!attributes) return instantiate(type);
  /** @type {Fields} */
  const attrs = {};
  for (const name in type.spec.attrs) {
    if (Array.isArray(attributes[BLOCK_ATTR + name])) attrs[name] = attributes[BLOCK_ATTR + name][0];
  }
  return instantiate(type, attrs)?.mark(decodeMarks(type.schema, attributes.$marks));
}

/** @param {string} name @param {Fields} attrs @param {Fields} marks */
export function encodeParent(name, attrs, marks) {
  if (unlessEmpty(marks)) return [name, attrs, marks];
  return unlessEmpty(attrs) ? [name, attrs] : name;
}

/** @param {Schema} schema @param {unknown} parents @returns {Parent[]} */
export function decodeParents(schema, parents) {
  if (!Array.isArray(parents)) return [];
  return parents.map((stored, depth) => {
    const [label, attrs, marks] = Array.isArray(stored) ? stored : [stored];
    const name = typeof label === "string" ? label.replace(/^\+/, "") : "";
    const type = depth < DEPTH_MAX ? schema.nodes[name] : undefined;
    return { stored, name, isNew: name !== label, type: type && isContainer(type) ? type : undefined, attrs, marks };
  });
}

/** @param {Schema} schema @param {unknown} name */
export function typeNamed(schema, name) {
  return typeof name === "string" ? schema.nodes[name] : undefined;
}

/** @param {object} value @returns {Fields} */
function toJson(value) {
  return JSON.parse(JSON.stringify(value));
}

/** The 64-bit FNV-1a hash of JSON with sorted keys. @param {unknown} value */
function hash(value) {
  const json = JSON.stringify(value, (_, part) =>
    isRecord(part) ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))) : part,
  );
  let state = 0xcbf29ce484222325n;
  for (let index = 0; index < json.length; index++) {
    state = BigInt.asUintN(64, (state ^ BigInt(json.charCodeAt(index))) * 0x100000001b3n);
  }
  return state.toString(36);
}
