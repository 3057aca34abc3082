// Decides whether `apply` gets the context, unless its machine says so with `usesContext`.
//
// Version 0.2.0 passed only the command, so `apply(command, s = state)` relies on its default. Version 0.3.0 passed the
// context, which `apply(command, context = {})` relies on. Both have the length 1, so only their source differs.

/** @typedef {{ apply: Function, usesContext?: boolean }} Machine */

const FIELDS = ["index", "position", "time"];

/** @type {WeakMap<Function, boolean>} */
const guesses = new WeakMap();

/** @param {Machine} machine */
export function getsContext({ apply, usesContext }) {
  if (typeof usesContext === "boolean") return usesContext;
  const guessed = guesses.get(apply) ?? (apply.length > 1 || guess(String(apply)));
  guesses.set(apply, guessed);
  return guessed;
}

/** Returns a warning if a default parameter leaves the choice to the source text. @param {Machine} machine */
export function warningAboutGuess(machine) {
  const { apply, usesContext } = machine;
  if (typeof usesContext === "boolean" || apply.length > 1) return undefined;
  // A comment may have a comma or a bracket.
  const sources = [String(apply), String(apply).replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, "")];
  if (!sources.some((source) => /,.*=/s.test(parameters(source)))) return undefined;
  const choice = getsContext(machine) ? "gets the context" : "keeps its default";
  return `the second parameter of \`apply\` ${choice}, which is a guess from its source: set \`machine.usesContext\``;
}

/** Nodes of earlier versions guess too, so a change here can make a group diverge. @param {string} source */
function guess(source) {
  const [, name, initial = ""] = /^[^,]*,\s*([\w$]+)\s*=\s*([^,]*)/.exec(parameters(source)) ?? [];
  if (!name || destructuresContext(source, name)) return true;
  const accesses = [...source.matchAll(/(?<![\w$.])([\w$]+)\??(?:\.([\w$]+)|\[)/g)].filter((it) => it[1] === name);
  if (accesses.some((it) => FIELDS.includes(it[2] ?? ""))) return true;
  // A computed key may name a field of the context, and an object literal is the usual default for one.
  if (initial.startsWith("{") && accesses.some((it) => !it[2])) return true;
  return accesses.length === 0 && !/^(["'\d-]|true\b|false\b)/.test(initial);
}

/** @param {string} source @param {string} name */
function destructuresContext(source, name) {
  const patterns = source.matchAll(/\{((?:[^{}]|\{[^{}]*\})*)\}\s*=\s*([\w$]+)(?![\w$.[(]|\?\.)/g);
  return [...patterns].some(([, pattern = "", from]) => {
    const keys = pattern.replace(/\{[^{}]*\}/g, "").matchAll(/(?:^|,|\*\/)\s*([\w$]+)/gm);
    return from === name && [...keys].some(([, key = ""]) => FIELDS.includes(key));
  });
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
