// Decides whether `apply` gets the context.
//
// Version 0.2.0 passed only the command, so `apply(command, s = state)` relies on its default. Version 0.3.0 passed the
// context, which `apply(command, context = {})` relies on. Both have the length 1, so only their source differs.

/** @typedef {"context" | "own" | "unclear"} Use */

/** @type {WeakMap<Function, Use>} */
const uses = new WeakMap();

/** Returns what a function expects as its second argument. @param {Function} apply */
export function secondParameter(apply) {
  const use = uses.get(apply) ?? (apply.length > 1 ? "context" : classify(String(apply)));
  uses.set(apply, use);
  return use;
}

/** @param {string} source @returns {Use} */
function classify(source) {
  const [, name, initial = ""] = /^[^,]*,\s*([\w$]+)\s*=\s*([^,]*)/.exec(parameters(source)) ?? [];
  if (!name) return "context";
  const accesses = [...source.matchAll(/(?<![\w$.])([\w$]+)\??(?:\.([\w$]+)|\[)/g)].filter((it) => it[1] === name);
  const isOfContext = accesses.map((it) => ["index", "position", "time"].includes(it[2] ?? ""));
  if (isOfContext.includes(true)) return isOfContext.includes(false) ? "unclear" : "context";
  // A computed key may name a field of the context, and an object literal is the usual default for one.
  if (initial.startsWith("{") && accesses.some((it) => !it[2])) return "unclear";
  return accesses.length > 0 || /^(["'\d-]|true\b|false\b)/.test(initial) ? "own" : "unclear";
}

/** Returns the list of parameters, without the contents of brackets. @param {string} source */
function parameters(source) {
  let list = "";
  let depth = 0;
  for (const character of /^[\w$\s]*\((.*)/s.exec(source)?.[1] ?? "") {
    if (")]}".includes(character)) depth -= 1;
    if (depth < 0) break;
    if (depth === 0) list += character;
    if ("([{".includes(character)) depth += 1;
  }
  return list;
}
