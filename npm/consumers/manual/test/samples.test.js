// Runs the samples of every Markdown file. `PAGES`, a list of paths separated by spaces, selects some of them.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { readBuild } from "../build.js";
import { runSteps } from "../folder.js";
import { stepsOf } from "../page.js";

const root = process.env.QUORATE_ROOT;
const build = await readBuild(process.env.QUORATE_BUILD);
const listing = ["ls-files", "--cached", "--others", "--exclude-standard", "*.md"];
const pages = process.env.PAGES ?? execFileSync("git", listing, { cwd: root, encoding: "utf8" });

for (const page of pages.trim().split(/\s+/)) {
  const markdown = readFileSync(join(root, page), "utf8");
  if (markdown.includes("```")) test(page, () => runSteps(stepsOf(markdown), build));
}
