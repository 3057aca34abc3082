// Runs the samples of every Markdown file, and the Rust samples of the home page. `PAGES`, a list of paths separated by
// spaces, selects some of them.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { readBuild } from "../build.js";
import { runSteps } from "../folder.js";
import { stepsOf } from "../page.js";

const root = process.env.QUORATE_ROOT;
const build = await readBuild(process.env.QUORATE_BUILD);
const listing = ["ls-files", "--cached", "--others", "--exclude-standard", "*.md", "index.html"];
const pages = process.env.PAGES ?? execFileSync("git", listing, { cwd: root, encoding: "utf8" });

/** Rewrites the home page's Rust samples as Markdown. The consumer `types` runs those in JavaScript. */
function rustSamples(html) {
  const textOf = (markup) =>
    markup.replaceAll(/<[^>]*>/g, "").replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&");
  const block = (info, markup) => `\`\`\`${info}\n${textOf(markup)}\n\`\`\`\n\n`;
  const samples = [...html.matchAll(/<div class="for-rust">.*?<code>(.*?)<\/code>.*?<samp>(.*?)<\/samp>/gs)];
  assert.equal(samples.length, 3);
  return samples.map(([, code, output]) => block("rust", code) + block("text output", output)).join("");
}

for (const page of pages.trim().split(/\s+/)) {
  const text = readFileSync(join(root, page), "utf8");
  const markdown = page === "index.html" ? rustSamples(text) : text;
  if (markdown.includes("```")) test(page, () => runSteps(stepsOf(markdown), build));
}
