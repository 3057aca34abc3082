// Writes the types of a scenario and of a policy for TypeScript, out of their JSON Schema.
//
// Usage: node types.js <schema> <file to write>

import { readFile, writeFile } from "node:fs/promises";
import { argv } from "node:process";
import { compile } from "json-schema-to-typescript";

const [, , source, target] = argv;
const schema = JSON.parse(await readFile(source, "utf8"));

/** What stands in the schema for what the types call `Micros`. */
const isTime = (part) => part.format === "micros";

/** The same schema in words that the compiler of types understands. */
function simplified(part, key = "") {
  if (Array.isArray(part)) {
    return part.map((item) => simplified(item));
  }
  if (typeof part !== "object" || part === null) {
    return part;
  }
  const { description, default: usual } = part;
  const says = [description, usual !== undefined && `@default ${JSON.stringify(usual)}`].filter(Boolean);
  const about = says.length > 0 ? { description: says.join("\n\n") } : {};
  if (part.$ref) {
    return { ...about, tsType: part.$ref.split("/").at(-1) };
  }
  const types = [part.type].flat();
  const scalar = types.find((type) => ["integer", "number", "string"].includes(type));
  if (scalar && !part.const && !part.enum) {
    // A setting of a policy, whose name ends in `_micros`, also takes text with a unit.
    const time = key.endsWith("_micros") ? "Duration" : "Micros";
    const type = scalar === "string" ? "string" : isTime(part) ? time : "number";
    // Without a default `null` says no more than leaving the field out, and readers need not expect it.
    return { ...about, tsType: types.includes("null") && usual !== undefined ? `${type} | null` : type };
  }
  // With limits, a list would become a tuple, and a choice of types an object.
  const dropped = ["minItems", "maxItems", "minimum", "maximum", "default"];
  const kept = Object.entries(part).filter(([name]) => !dropped.includes(name));
  const simple = Object.fromEntries(kept.map(([name, value]) => [name, simplified(value, name)]));
  if (simple.properties) {
    simple.additionalProperties = false;
  }
  return { ...simple, ...about };
}

const { $defs: definitions, ...scenario } = schema;
// An action by itself is one without a time.
const { TimedAction: action, ...others } = definitions;
for (const variant of action.oneOf) {
  delete variant.properties.at;
  variant.required = variant.required.filter((name) => name !== "at");
}
scenario.properties.actions = { ...scenario.properties.actions, tsType: "({ at: Micros } & Action)[]" };
const types = Object.entries({ ...others, Action: action, Scenario: scenario });
const named = types.map(([name, type]) => [name, { ...simplified(type), title: name }]);

const text = await compile(
  {
    title: "Unused",
    type: "object",
    additionalProperties: false,
    $defs: Object.fromEntries(named),
  },
  "Unused",
  { unreachableDefinitions: true, bannerComment: "", format: true, style: { printWidth: 110 } },
);
const head = `// Written by \`npm/types.js\` out of \`docs/scenario.schema.json\`.

import type { Duration, Micros } from "./shared/types.js";
`;
const declarations = text
  .replace("export interface Unused {}\n", "")
  // The compiler says where it found a type; a comment of one line takes one.
  .replaceAll(/( \*\n)? \* This \w+ was referenced by `Unused`.*\n \* via the `definition` "\w+"\.\n/g, "")
  .replaceAll(/\/\*\*\n *\* (.*)\n *\*\//g, "/** $1 */");
await writeFile(target, `${head}\n${declarations}`);
