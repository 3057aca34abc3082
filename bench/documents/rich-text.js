// Compares `quorate/prosemirror` with y-prosemirror: `node rich-text.js [merges] [costs] [year]`.

import { register } from "node:module";

// The linked package and the scenarios of its tests must use this folder's copy of ProseMirror.
const hook = `export const resolve = (name, context, next) =>
  next(name, /^(prosemirror-|jsdom|quorate)/.test(name) ? { parentURL: "${import.meta.url}" } : context);`;
register(`data:text/javascript,${encodeURIComponent(hook)}`);

const workloads = await import("./rich-text-workloads.js");
const { LIBRARIES } = await import("./rich-text-libraries.js");

for (const name of process.argv.length > 2 ? process.argv.slice(2) : ["merges", "costs", "year"]) {
  console.log(`\n| ${name} | ${Object.keys(LIBRARIES).join(" | ")} |\n|---|---|---|`);
  const columns = await workloads[name](Object.values(LIBRARIES));
  for (const row in columns[0]) console.log(`| ${row} | ${columns.map((column) => column[row]).join(" | ")} |`);
}
