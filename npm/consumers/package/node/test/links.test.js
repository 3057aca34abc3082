// The manual of the installed package leads only to files of that package.

import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, sep } from "node:path";
import { test } from "node:test";

const PACKAGE = dirname(createRequire(import.meta.url).resolve("quorate/package.json"));

function deadLinks(page) {
  const prose = readFileSync(join(PACKAGE, page), "utf8").replaceAll(/^```.*?^```|`[^`\n]+`/gms, "");
  const targets = [...prose.matchAll(/\]\((?!https?:)([^)#]+)/g)].map(([, target]) => target);
  const isPacked = (path) => path.startsWith(PACKAGE + sep) && existsSync(path);
  return targets.filter((it) => !isPacked(join(PACKAGE, dirname(page), it))).map((it) => `${page}: ${it}`);
}

test("no page of the package has a dead link", () => {
  const pages = readdirSync(PACKAGE, { recursive: true }).filter((name) => name.endsWith(".md"));
  for (const page of ["README.md", "CHANGELOG.md", join("docs", "README.md")]) assert.ok(pages.includes(page), page);
  assert.deepEqual(pages.flatMap(deadLinks), []);
});
