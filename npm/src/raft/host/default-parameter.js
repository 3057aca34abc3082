// Finds an `apply` for which it is unclear whether it wants the context.
//
// `apply(command, s = state)` relies on its default, and `apply(command, context = {})` on the context. Both have the
// length 1. With a context in place of `state`, the first would acknowledge writes and lose them.

/** Returns whether the source shows a default value for a parameter after the first. @param {Function} apply */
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
