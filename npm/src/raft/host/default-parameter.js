// Finds an `apply` for which it is unclear whether it wants the context.
//
// `apply(command, s = state)` relies on its default, and `apply(command, context = {})` on the context. Both have the
// length 1. A node that chose differently from its peers, or from its own earlier runs, would reach another state.

/**
 * Returns whether a parameter after the first may have a default value.
 *
 * It must find every function for which Quorate 0.7.0 could withhold the context, or a mixed group would diverge.
 *
 * @param {Function} apply
 */
export function hasDefaultParameter(apply) {
  if (apply.length > 1) return false;
  const source = String(apply);
  // A comment may have a comma or a bracket.
  const withoutComments = source.replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, "");
  return [source, withoutComments].some((text) => /,.*=/s.test(parameters(text)));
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
