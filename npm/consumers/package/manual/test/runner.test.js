// The sample runner fails on a page that is wrong.

import assert from "node:assert/strict";
import test from "node:test";

import { readBuild } from "../build.js";
import { runSteps } from "../folder.js";
import { firstMissing, stepsOf } from "../page.js";

const build = await readBuild(process.env.QUORATE_BUILD);
const block = (info, text) => `\`\`\`${info}\n${text}\n\`\`\`\n\n`;
const run = async (...blocks) => runSteps(stepsOf(blocks.join("")), build);

test("expected lines must appear whole and in order", () => {
  assert.equal(firstMissing(["a  1", "…", "c … 3"], "a 1\nb\nc is 3"), undefined);
  assert.equal(firstMissing(["b", "a"], "a\nb"), "a");
  assert.equal(firstMissing(["1.5"], "1x5\n1.55"), "1.5");
});

test("a continued program shares its variables, and its output is compared", async () => {
  const program = block("js", "const n = 2;") + block("js continued", "console.log(n);");
  await run(program, block("text output", "2"));
  await assert.rejects(run(program, block("text output", "3")), /line 1: the output lacks the line "3"/);
});

test("a sample that fails is reported with its line", async () => {
  await assert.rejects(run(block("text", "a"), block("js", "missing();")), /line 5: .*missing is not defined/s);
  await assert.rejects(run(block("js browser", "missing();")), /missing is not defined/);
  await assert.rejects(run(block("rust", 'fn main() { panic!("no") }')), /ended with 101/);
  await assert.rejects(run(block("console", "$ quorate no-such-command")), /ended with 2/);
  await assert.rejects(run(block("console fails", "$ true")), /ended with 0/);
});

test("a block that nothing would check is refused", async () => {
  await assert.rejects(run(block("json", "{}")), /is not run/);
  await assert.rejects(run(block("json file=a.json", "{}")), /no later sample uses a.json/);
  await assert.rejects(run(block("sh", "quorate run five-nodes")), /not a setup command/);
  await assert.rejects(run(block("sh", "kubectl apply -f - <<'END'\nkind: Pod\nEND\nls")), /"ls" is not a setup/);
});
