// The attributes that the writer gives to tokens. What the editor does not show, it keeps.

import { amend, at, changeBetween, isEqual, isRecord, pick, unlessEmpty } from "./data.js";
import {
  BLOCK_ATTR,
  OBJECT,
  decodeBlock,
  decodeMark,
  encodeAttrs,
  encodeBlock,
  encodeMarks,
  encodeParent,
  instantiate,
  paragraphOf,
  typeNamed,
} from "./encoding.js";
import { OVERRIDE, writeOverrides } from "./overrides.js";

/** @import { Fields } from "./data.js" */
/** @import { Marker } from "./lines.js" */
/** @import { Frame, Token } from "./tokens.js" */

/** The change to an inline token that survives. @param {Token} old @param {Token} token */
export function inlineChange({ shown, stored = {}, node }, token) {
  const change = changeBetween(shown, token.shown);
  if (!change) return undefined;
  for (const [name, value] of Object.entries(stored)) {
    const mark = decodeMark(node.type.schema, name, value);
    if (name === "$embed" && change.$embed) {
      change.$embed = { ...change.$embed, attrs: amend(value.attrs, shown?.$embed.attrs, change.$embed.attrs) };
    } else if (isRecord(change[name]) && isRecord(shown?.[name])) {
      change[name] = amend(value, shown[name], change[name]);
    } else if (mark && !mark.isInSet(token.node.marks)) {
      // The stored name can have any suffix. A hidden mark must not displace one that the user has just added.
      const displaces = token.node.marks.some((added) => !added.isInSet(node.marks) && mark.type.excludes(added.type));
      if (mark.isInSet(node.marks) || displaces || mark.type.name in change) change[name] ??= null;
    }
  }
  return change;
}

/**
 * The attributes of a new inline token. It continues the marks of its old neighbours as they are stored, and the hidden
 * marks that both have, so typing splits no mark.
 *
 * @param {Token} token @param {Token | undefined} left @param {Token | undefined} right
 */
export function insertedInline({ shown, node }, left, right) {
  if (left?.kind !== "inline" || isEqual(left.stored, left.shown)) return shown;
  const attributes = { ...shown };
  const continued = pick(left.stored, (name, value) => {
    const mark = decodeMark(node.type.schema, name, value);
    if (!mark?.isInSet(left.node.marks)) return !name.startsWith("$") && isEqual(value, right?.stored?.[name]);
    for (const usual of Object.keys(mark.isInSet(node.marks) ? encodeMarks([mark]) : {})) delete attributes[usual];
    return mark.isInSet(node.marks);
  });
  return unlessEmpty({ ...continued, ...attributes });
}

/** The attributes that describe structure. A concurrent mark can also cover a newline. @param {Fields} [stored] */
export function structural(stored) {
  return pick(stored, (name) => name.startsWith("$"));
}

/**
 * All structural attributes of a newline or fence, apart from those of the top node.
 *
 * @param {Token} token
 * @param {Marker} [previous] The template of the previous marker. A new line stays within its unknown parents.
 */
export function markerAttributes(token, previous) {
  const { template, node, kind } = token;
  const isFence = token.string === OBJECT;
  const attributes = isFence
    ? { ...structural(template?.stored), $fence: kind }
    : blockAttributes(template, encodeBlock(node), node.type);
  const frames = isFence ? token.frames : token.frames.slice(0, -1);
  const marker = template?.marker ?? previous;
  const parents = marker?.parents.some(({ type }) => !type)
    ? amidUnknown(token, frames, marker, marker !== previous)
    : frames.map((frame) => parentOf(token, frame));
  const own = pick(attributes, (name) => {
    if (!name.startsWith(OVERRIDE)) return name !== "$parents" && name !== "$doc";
    return !typeNamed(node.type.schema, name.split(":")[1]);
  });
  return parents.length > 0 ? writeOverrides(token, { ...own, $parents: parents }) : own;
}

/** @param {Token | undefined} template @param {Fields} wanted @param {Token["node"]["type"]} type */
function blockAttributes(template, wanted, type) {
  // The newline of joined lines says nothing about the block that shows them.
  if (!template || (template.frames.at(-1)?.box?.lines.length ?? 0) > 1) return wanted;
  const old = beforeDemotion(template);
  const shown = encodeBlock(old);
  const attributes = amend(structural(template.stored), shown, wanted);
  const marks = unlessEmpty(amend(template.stored?.$marks, shown.$marks, wanted.$marks));
  if (marks) attributes.$marks = marks;
  if (old.type === type) return attributes;
  // A value that the old type hid must not appear in the new one.
  for (const name in type.spec.attrs) delete attributes[BLOCK_ATTR + name];
  return { ...wanted, ...attributes };
}

/**
 * A newline's block with its stored type, if the schema has that. An edit must overwrite the type of a demoted block,
 * which would otherwise reappear where it fits.
 *
 * @param {Token} newline
 */
function beforeDemotion({ node, stored }) {
  const { schema } = node.type;
  const type = stored?.$block ? typeNamed(schema, stored.$block) : paragraphOf(schema);
  return decodeBlock(type, stored)?.mark(node.marks) ?? node;
}

/** An item of `$parents`. @param {Token} token @param {Frame} frame */
function parentOf(token, { node, opener, isNew, origin }) {
  if (opener !== token) return node.type.name;
  const stored = origin?.box?.stored;
  const read = stored?.type && instantiate(stored.type, stored.attrs);
  const attrs = amend(stored?.attrs, read && encodeAttrs(read), encodeAttrs(node));
  const marks = amend(stored?.marks, origin && encodeMarks(origin.node.marks), encodeMarks(node.marks));
  return encodeParent((isNew ? "+" : "") + node.type.name, attrs, marks);
}

/**
 * Merges a token's parents with the unknown ones of a stored marker. New wrappers go inside those.
 *
 * @param {Token} token @param {Frame[]} frames @param {Marker} marker
 * @param {boolean} isFirst Whether the token takes the marker's place, and does not merely follow it.
 */
function amidUnknown(token, frames, { parents, knownParents }, isFirst) {
  // A wrapper that the reader added stands in for an unknown parent.
  const waiting = frames.filter(({ origin }) => !origin || origin.box?.stored);
  const keepsDepth = waiting.length === knownParents.length;
  const merged = [];
  for (const { type, name, stored } of parents) {
    if (!type) merged.push(isFirst ? stored : name);
    else if (keepsDepth || waiting[0]?.node.type === type) {
      const frame = at(waiting.splice(0, 1), 0);
      // If a foreign fence starts the node, a second `+` would cut that fence off.
      merged.push(frame.origin?.box?.opener?.kind === "foreign" ? name : parentOf(token, frame));
    }
  }
  return [...merged, ...waiting.map((frame) => parentOf(token, frame))];
}
