// Decides which stored attributes a node or mark may have. Any client can store anything, and the checks of a schema's
// parse rules never see it. So this checks each value, and also what `toDOM` makes of it.

import { isEqual, isRecord } from "./data.js";

/** @import { AttributeSpec, MarkType, NodeType } from "prosemirror-model" */
/** @import { Fields } from "./data.js" */

/** @typedef {[name: string, value: string]} Output An HTML attribute, or one of the next four. */
/** The `src` of an element that runs no script from its data, not even from SVG. */
const MEDIA_SOURCE = "<media source>";
const TAG = "<tag>";
const MALFORMED = "<malformed>";
/** Tiptap leaves out the `colgroup` of an empty table. So this is a fault only if a stored value causes it. */
const MISSING = "<missing>";

const SPAN_MAX = 100;
const URL_NAME = /(^|[ :])(href|src|url|action|formaction|poster)$/i;
const MEDIA_TAG = /^(img|audio|video|source)$/i;
const HARMLESS_TAG = /^(h[1-6]|p|div|span|a|img|[uo]l|li|t[dh]|col|su[bp]|pre|code|label|figure|figcaption)$/;

/**
 * Returns the attributes to show, with defaults in place of invalid values. Returns `undefined` if the node or mark
 * cannot be shown at all.
 *
 * @param {NodeType | MarkType} type
 * @param {unknown} stored
 */
export function validAttrs(type, stored) {
  const specs = Object.entries(type.spec.attrs ?? {});
  if (specs.length === 0) return {};
  /** @type {Fields} */
  let attrs = Object.fromEntries(specs.map(([name, spec]) => [name, "default" in spec ? spec.default : ""]));
  let outputs = render(type, attrs);
  for (const [name, spec] of specs) {
    const value = isRecord(stored) && Object.hasOwn(stored, name) ? stored[name] : undefined;
    if ("default" in spec && (value === undefined || isEqual(value, spec.default))) continue;
    if (value === undefined) return undefined;
    const candidate = { ...attrs, [name]: value };
    const isValid = hasType(spec, value) && isInRange(type, name, value);
    const next = isValid ? render(type, candidate) : undefined;
    const added = next?.filter((output) => !outputs?.some((old) => isEqual(old, output)));
    const isMedia = added?.some(([target]) => target === MEDIA_SOURCE);
    // A node view can use a URL that `toDOM` does not.
    if (URL_NAME.test(name) && !isSafeUrl(isMedia ? MEDIA_SOURCE : name, value)) return undefined;
    // If `toDOM` also throws without the value, it needs something else, such as a DOM.
    if (isValid && (added?.every((output) => isHarmless(type, output, name, value)) ?? !outputs)) {
      attrs = candidate;
      outputs = next;
    } else if (!("default" in spec)) return undefined;
  }
  return outputs?.some(([name]) => name === MALFORMED) ? undefined : attrs;
}

/** Without `validate`, the default tells the type. @param {AttributeSpec} spec @param {unknown} value */
function hasType({ validate, default: usual }, value) {
  if (typeof validate === "string") return validate.split("|").includes(value === null ? "null" : typeof value);
  try {
    validate?.(value);
  } catch {
    return false;
  }
  if (validate || usual === undefined || usual === null) return true;
  // Tiptap parses HTML attributes that look like numbers or booleans into those, and leaves others as strings.
  if (typeof usual !== "object") return value === null || typeof value !== "object";
  return value === null || (typeof value === typeof usual && Array.isArray(value) === Array.isArray(usual));
}

/** Limits that the common schemas assume but do not declare. @param {NodeType | MarkType} type */
function isInRange(type, /** @type {string} */ name, /** @type {any} */ value) {
  const isUpTo = (/** @type {number} */ most) => Number.isInteger(value) && value >= 1 && value <= most;
  if (type.name === "heading" && name === "level") return isUpTo(6);
  if (!type.spec.tableRole) return true;
  if (name === "colwidth") return Array.isArray(value) && value.every((width) => Number.isFinite(width ?? 0));
  if (name === "colspan") return isUpTo(SPAN_MAX);
  return name !== "rowspan" || isUpTo(Infinity);
}

/** @param {string} name @param {unknown} url */
function isSafeUrl(name, url) {
  if (typeof url !== "string") return url === null || typeof url !== "object";
  // Browsers skip spaces and control characters in and before a scheme.
  const visible = url.replace(/[^!-~]/g, "");
  if (name === MEDIA_SOURCE && /^data:(image\/|audio\/|video\/|application\/octet-stream)/i.test(visible)) return true;
  if (name === "src" && /^data:image\/(png|jpe?g|gif|webp|avif|bmp)[;,]/i.test(visible)) return true;
  return !/^(javascript|vbscript|data):/i.test(visible);
}

/**
 * Judges an output that the attribute `name` caused.
 *
 * @param {NodeType | MarkType} type @param {Output} output @param {string} name @param {unknown} value
 */
function isHarmless(type, [target, text], name, value) {
  if (target === TAG) {
    const source = JSON.stringify(value)
      .toLowerCase()
      .replace(/["[\]]/g, "");
    const comesFromValue = source.includes(text) || text.includes(source) || !/^[\w:/. -]+$/.test(text);
    const isParsed = type.spec.parseDOM?.some(({ tag }) => tag?.match(/[\w-]+/g)?.includes(text));
    return !comesFromValue || isParsed || HARMLESS_TAG.test(text);
  }
  if (target === "style") {
    // A value must not load anything, cover the page, or end its declaration and start another.
    // An escape could hide that, unless it stands for a letter beyond ASCII, as in the names of Chinese fonts.
    const source = JSON.stringify(value).replace(/\\"|\\\\[1-9a-f][\da-f]{3}/gi, "");
    return (
      !/\\|\/\*|(url|image-set|expression)\(|position\s*:/i.test(source) && (name === "style" || !/;/.test(source))
    );
  }
  if (URL_NAME.test(target) || target === "data" || target === MEDIA_SOURCE) return isSafeUrl(target, text);
  return /^(?!on|srcdoc)[a-z_][\w:.-]*$/.test(target.slice(target.indexOf(" ") + 1));
}

/** Lists what `toDOM` returns, unless it throws. @param {NodeType | MarkType} type @param {Fields} attrs */
function render(type, attrs) {
  /** @type {Output[]} */
  const outputs = [];
  /** @param {any} spec */
  const visit = (spec) => {
    if (spec === 0 || typeof spec === "string") return;
    if (spec === undefined) return void outputs.push([MISSING, ""]);
    // A stored array would be taken for an element, with any tag and attributes.
    if (!spec || typeof spec !== "object" || contains(attrs, spec)) return void outputs.push([MALFORMED, ""]);
    if (!Array.isArray(spec)) return;
    const [tag, ...children] = spec;
    outputs.push([TAG, tag.toLowerCase()]);
    const hasAttributes = isRecord(children[0]) && children[0].nodeType === undefined;
    for (const [name, value] of Object.entries(hasAttributes ? children.shift() : {})) {
      outputs.push([name === "src" && MEDIA_TAG.test(tag) ? MEDIA_SOURCE : name.toLowerCase(), `${value}`]);
    }
    children.forEach(visit);
  };
  try {
    visit(type.spec.toDOM?.(/** @type {any} */ (type.create(attrs)), true) ?? "");
    return outputs;
  } catch {
    return undefined;
  }
}

/** @param {unknown} value @param {object} part @returns {boolean} */
function contains(value, part) {
  if (!value || typeof value !== "object") return false;
  return value === part || Object.values(value).some((inner) => contains(inner, part));
}
