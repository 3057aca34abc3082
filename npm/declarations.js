// A step of `cargo xtask pack`: writes the declarations of the scripts in `dist`. Its arguments go to `tsc`.
//
// It corrects the output of TypeScript 7 for JSDoc, which rejects `undefined` as the value of an option, drops the
// descriptions of types and overloads, and exposes internal types. `consumers/package/types` tests each correction.

import { execFileSync } from "node:child_process";
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";

const COMMENT = String.raw`/\*\*(?:(?!\*/)[^])*\*/`;
/** Text within a comment, up to its next tag or its end. */
const UNTAGGED = String.raw`(?:(?!\s@\w|\*/)[^])*`;

/** Matches every occurrence, with `^` at the start of each line. @param {string} source */
const pattern = (source) => new RegExp(source, "gm");

/**
 * Writes an optional field `{T} [name]` as `{T=} [name]`. It then accepts `undefined` even under
 * `exactOptionalPropertyTypes`.
 *
 * @param {string} script
 */
function allowUndefined(script) {
  const property = String.raw`@property \{${UNTAGGED}?(?=\} \[)`;
  const fieldOfParameter = String.raw`@param \{${UNTAGGED}?(?=\} \[\w+\.)`;
  return script.replace(pattern(`${property}|${fieldOfParameter}`), "$&=");
}

/**
 * Puts the description of each `@typedef` and `@callback` before its type.
 *
 * @param {string} declarations @param {string} script
 */
function describeTypes(declarations, script) {
  const descriptions = new Map();
  const definition = String.raw`@(?:typedef \{${UNTAGGED}?\}[\s*]+|callback )([A-Z]\w*)(${UNTAGGED})`;
  for (const [comment] of script.matchAll(pattern(COMMENT))) {
    const [beforeTags] = comment.slice("/**".length).match(UNTAGGED);
    for (const [, name, afterName] of comment.matchAll(pattern(definition))) {
      descriptions.set(name, (beforeTags + afterName).replace(/[\s*]+$/, ""));
    }
  }
  // The compiler copies these comments to places where they describe nothing.
  return declarations
    .replace(pattern(`^${COMMENT}\n`), (comment) => (/@(typedef|callback)\b/.test(comment) ? "" : comment))
    .replace(/^export type (\w+)/gm, (start, name) => {
      const description = descriptions.get(name);
      return description ? `/**${description} */\n${start}` : start;
    });
}

/**
 * Gives each overload of a method its own comment.
 *
 * @param {string} declaration Of one class. @param {string} source Of the same class.
 */
function describeOverloads(declaration, source) {
  const method = pattern(String.raw`((?:^ +${COMMENT}\n)*)^( +(?:static )?(?:async )?(\w+)[<(])`);
  const overloads = new Map();
  for (const [, comments, , name] of source.matchAll(method)) {
    const own = comments.match(pattern(COMMENT))?.filter((comment) => comment.includes("@overload"));
    if (own?.length) overloads.set(name, own);
  }
  return declaration.replace(method, (whole, _, start, name) => {
    const comment = overloads.get(name)?.shift();
    return comment ? `    ${comment.replace(/^.*@overload\n/m, "")}\n${start}` : whole;
  });
}

/**
 * Only the package calls these constructors, and the types of their parameters would need the DOM library.
 *
 * @param {string} declarations
 */
function hideProtectedConstructors(declarations) {
  return declarations.replace(/protected constructor\(.*\);/g, "protected constructor();");
}

/** Maps the name of each exported class to its text. @param {string} text */
function classesOf(text) {
  const classes = text.matchAll(/^export (?:declare )?class (\w+)[^]*?^\}$/gm);
  return new Map(classes.map(([whole, name]) => [name, whole]));
}

const declarationsOf = (script) => script.replace(/\.js$/, ".d.ts");

// The other scripts are generated, or have declarations that were written by hand.
const scripts = globSync("dist/*/**/*.js").filter((script) => !existsSync(declarationsOf(script)));
for (const script of scripts) writeFileSync(script, allowUndefined(readFileSync(script, "utf8")));

const command = ["node_modules/typescript/bin/tsc", "--project", ".", ...process.argv.slice(2)];
execFileSync(process.execPath, command, { stdio: "inherit" });

for (const script of scripts) {
  const source = readFileSync(script, "utf8");
  let declarations = describeTypes(readFileSync(declarationsOf(script), "utf8"), source);
  const sources = classesOf(source);
  for (const [name, declaration] of classesOf(declarations)) {
    declarations = declarations.replace(declaration, () => describeOverloads(declaration, sources.get(name) ?? ""));
  }
  writeFileSync(declarationsOf(script), hideProtectedConstructors(declarations));
}
