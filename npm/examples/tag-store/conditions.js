// Translates the conditions of `TagClient` into SQL. Names and values reach the database only as parameters.

import { checkText, invalid, toJson } from "./values.js";

/** @import { Condition } from "quorate/tags" */
/** @typedef {(value: unknown) => string} Bind Adds a parameter to a statement, and returns its placeholder. */

/** A label is stored as a tag with this prefix, and with the value `true`. */
export const LABEL = "label:";

const OPERATORS = { gt: ">", gte: ">=", lt: "<", lte: "<=" };

/** @type {(name: string) => string} */
export function checkName(name) {
  if (!/^[^:]+:./s.test(checkText(name)) || name.startsWith(LABEL)) {
    throw invalid(`a tag's name has the form namespace:name, outside the namespace "label", but got "${name}"`);
  }
  return name;
}

/** @type {(label: string) => string} */
export function labelName(label) {
  if (checkText(label) === "") throw invalid("a label cannot be empty");
  return LABEL + label;
}

/** @type {(condition: Condition, bind: Bind) => string} */
export function sqlOf(condition, bind) {
  const { tag, ...rest } = /** @type {Record<string, any>} */ (condition);
  if (tag !== undefined) return tagSql(checkName(tag), rest, bind);
  const [[kind, operand] = [], ...others] = Object.entries(rest);
  const parts = () => operand.map((/** @type {Condition} */ part) => sqlOf(part, bind));
  if (others.length === 0) {
    if (kind === "label") return contains(labelName(operand), "true", bind);
    if (kind === "all") return `(${parts().join(" AND ") || "true"})`;
    if (kind === "any") return `(${parts().join(" OR ") || "false"})`;
    if (kind === "not") return `NOT ${sqlOf(operand, bind)}`;
  }
  throw invalid("a condition needs exactly one of `tag`, `label`, `all`, `any` and `not`");
}

/** @type {(name: string, comparisons: Record<string, any>, bind: Bind) => string} */
function tagSql(name, comparisons, bind) {
  const operators = Object.keys(comparisons);
  if (operators.length === 0) return `tags ? ${bind(name)}`;
  if (operators.join() !== "eq") return rangeSql(name, comparisons, bind);
  const json = toJson(comparisons.eq);
  // Containment ignores the order of a list, so it only narrows the search by the index.
  if (Array.isArray(comparisons.eq)) return `(${contains(name, json, bind)} AND tags -> ${bind(name)} = ${bind(json)})`;
  return `(${contains(name, json, bind)} OR ${contains(name, `[${json}]`, bind)})`;
}

/** @type {(name: string, bounds: Record<string, any>, bind: Bind) => string} */
function rangeSql(name, bounds, bind) {
  const tests = [];
  const variables = [];
  for (const [operator, value] of Object.entries(bounds)) {
    if (!Object.hasOwn(OPERATORS, operator) || Array.isArray(value)) {
      throw invalid("use `eq` alone, or bounds that are not lists: `gt`, `gte`, `lt` and `lte`");
    }
    const json = toJson(value);
    const member = json.startsWith('{"time"') ? ".time" : json.startsWith('{"bytes"') ? ".bytes" : "";
    tests.push(`@${member} ${OPERATORS[/** @type {keyof OPERATORS} */ (operator)]} $${operator}${member}`);
    variables.push(`"${operator}":${json}`);
  }
  // A JSON path looks into lists, and compares only values of one type.
  const path = `'$[*] ? (${tests.join(" && ")})'`;
  // Without the tag, the test is NULL, and so would be its negation.
  return `coalesce(jsonb_path_exists(tags -> ${bind(name)}, ${path}, ${bind(`{${variables}}`)}), false)`;
}

/** @type {(name: string, json: string, bind: Bind) => string} This is the only test that the index serves. */
const contains = (name, json, bind) => `tags @> ${bind(`{${JSON.stringify(name)}:${json}}`)}`;
