// Keeps a changed attribute of a container when someone else rewrites the same line's `$parents`.
//
// `$parents` is one value for all levels. So a change is also stored as an *override*, under a name of its own and with
// a revision. It applies unless `$parents` has that revision too. Version 0.4.0 ignores overrides but preserves the
// revisions, so its later changes are not overridden.

import { at, changeBetween, isRecord, pick } from "./data.js";
import { encodeParent } from "./encoding.js";

/** @import { AttributeSpec, NodeType } from "prosemirror-model" */
/** @import { Fields } from "./data.js" */
/** @import { Parent } from "./encoding.js" */
/** @import { Marker } from "./lines.js" */
/** @import { Frame, Token } from "./tokens.js" */

export const OVERRIDE = "$parent:";

/** The attributes that plugins fill in by themselves. @type {WeakSet<AttributeSpec>} */
export const generatedIds = new WeakSet();

/** Applies a marker's overrides to its container at a depth. @param {Parent} parent @param {Marker} marker */
export function readOverrides(parent, { attributes, knownParents }, /** @type {number} */ depth) {
  for (const key in attributes) {
    if (!key.startsWith(OVERRIDE) || !Array.isArray(attributes[key])) continue;
    const prefix = `${OVERRIDE}${parent.name}:`;
    if (!key.startsWith(prefix) || knownParents.slice(depth).some(({ type }) => type === parent.type)) continue;
    const name = key.slice(prefix.length);
    const [revision, value] = attributes[key];
    const attrs = isRecord(parent.attrs) ? parent.attrs : {};
    if (Number.isSafeInteger(revision) && revision > revisionOf(attrs, name)) {
      const changed = pick({ ...attrs, [name]: value, [`$${name}`]: revision }, (_, it) => it !== undefined);
      parent = { ...parent, attrs: changed };
    }
  }
  return parent;
}

/** Adds overrides and revisions to the attributes of a marker. @param {Token} token @param {Fields} attributes */
export function writeOverrides(token, attributes) {
  const old = token.partner;
  const parents = attributes.$parents ?? [];
  for (const frame of old ? token.frames : []) {
    const { type } = frame.node;
    const depth = parents.map(nameOf).lastIndexOf(type.name);
    if (!old || depth < 0 || !frame.origin || frame !== openedBy(token, type)) continue;
    const [label, wanted = {}, marks = {}] = [parents[depth]].flat();
    const prefix = `${OVERRIDE}${type.name}:`;
    const box = openedBy(old, type)?.box;
    const carried = isRecord(box?.stored?.attrs) ? box.stored.attrs : {};
    const isInPlace = box && box === frame.origin.box;
    const stored = isInPlace && !box.isFitted && [box.stored?.stored].flat();
    // Rewriting `$parents` without need could revert a concurrent change of the structure.
    const attrs = { ...(stored ? isRecord(stored[1]) && stored[1] : wanted) };
    if (isInPlace)
      Object.assign(
        attributes,
        pick(old.stored, (key) => key.startsWith(prefix)),
      );
    for (const name of Object.keys(changeBetween(carried, wanted) ?? {})) {
      const spec = type.spec.attrs?.[name];
      if (!spec) continue;
      const revision = revisionOf(carried, name) + 1;
      const value = name in wanted ? [wanted[name]] : [];
      if (stored && revision === 0 && generatedIds.has(spec)) {
        attributes[prefix + name] = [0, ...value];
        continue;
      }
      attrs[name] = wanted[name];
      attrs[`$${name}`] = Math.max(1, revision, revisionOf(wanted, name));
      attributes[prefix + name] = [attrs[`$${name}`], ...value];
    }
    parents[depth] = encodeParent(
      label,
      pick(attrs, (_, value) => value !== undefined),
      marks,
    );
  }
  return attributes;
}

/** @param {Fields} attrs @param {string} name @returns {number} */
function revisionOf(attrs, name) {
  const revision = attrs[`$${name}`];
  if (Number.isSafeInteger(revision)) return revision;
  return name in attrs ? 0 : -1;
}

/** The innermost container of a type, if it starts at this marker. @param {Token} token @param {NodeType} type */
function openedBy(token, type) {
  /** @type {Frame | undefined} */
  const frame = token.frames.filter(({ node }) => node.type === type).at(-1);
  return frame?.opener === token ? frame : undefined;
}

/** @param {unknown} parent An item of `$parents`. */
function nameOf(parent) {
  const label = at([parent].flat(), 0);
  return typeof label === "string" && label.replace(/^\+/, "");
}
