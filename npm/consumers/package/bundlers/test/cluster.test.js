// The example with five workers, built as its README says, and used through its buttons.

import assert from "node:assert/strict";
import { cp, readFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { after, test } from "node:test";

import { chromium } from "playwright-core";
import { build } from "vite";

import { serve } from "../browser.js";

const SOURCE = join(process.env.QUORATE_ROOT, "npm/examples/cluster");
await cp(SOURCE, "cluster", { recursive: true, filter: (path) => !["node_modules", "dist"].includes(basename(path)) });
await build({ root: "cluster", logLevel: "warn" });
const browser = await chromium.launch({ executablePath: process.env.CHROME });
after(() => browser.close());

async function open(t) {
  const [url, page] = await Promise.all([serve(t, "cluster/dist"), browser.newPage()]);
  t.after(() => page.close());
  page.setDefaultTimeout(120_000);
  await page.goto(url);
  return page;
}

test("no saved edit is lost when workers are terminated at random moments, or the page is reloaded", async (t) => {
  const page = await open(t);
  const [running, ended] = [new Set(), new Set()];
  for (const seed of [1, 2]) {
    const { lines, clicked } = await page.evaluate(async (seed) => {
      let state = seed;
      const pick = (list) => list[((state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0) >>> 8) % list.length];
      const all = (selector) => [...document.querySelectorAll(selector)];
      const clicked = [];
      for (let stops = 0; stops < 12; ) {
        await new Promise((resolve) => setTimeout(resolve, pick([0, 1, 3, 10, 30])));
        for (const button of all(".power")) if (button.textContent === "Start") button.click();
        const card = pick(all("section:has(fieldset:enabled)"));
        const job = card && pick([undefined, undefined, pick([...card.querySelectorAll(".jobs button")])]);
        if (job) clicked.push(job.textContent);
        (job ?? card?.querySelector(".add"))?.click();
        if (!card || pick([...Array(8).keys()]) > 0) continue;
        await new Promise((resolve) => setTimeout(resolve, pick([0, 2, 5, 20])));
        card.querySelector(".power").click();
        stops += 1;
      }
      return { lines: all("#log li").map((line) => line.textContent), clicked };
    }, seed);
    await page.reload();
    for (const line of lines) (line.endsWith("started.") ? running : ended).add(/job-\w+/.exec(line)[0]);
    for (const job of clicked) running.delete(job);
  }
  assert.ok(running.size > 10 && ended.size > 0, `${running.size} running, ${ended.size} ended`);
  const agreed = await page.waitForFunction(() => {
    const texts = (selector) => [...document.querySelectorAll(selector)].map((element) => element.textContent);
    const isPruned = texts(".tombstones").every((text) => text === "Tombstones: 0");
    const hasLeader = texts(".role").some((text) => text.startsWith("leader"));
    return isPruned && hasLeader && new Set(texts(".jobs")).size === 1 && texts("section:first-child .jobs button");
  });
  const jobs = await agreed.jsonValue();
  assert.deepEqual([...running].filter((job) => !jobs.includes(job)), []);
  assert.deepEqual(jobs.filter((job) => ended.has(job)), []);
});

test("the next leader continues the cooldown of one that was terminated", async (t) => {
  // This cooldown outlasts the test, however slow the machine is.
  const page = await browser.newPage();
  t.after(() => page.close());
  page.setDefaultTimeout(120_000);
  await page.route("**/member-*.js", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: (await response.text()).replace("15e6", "3600e6") });
  });
  await page.goto(await serve(t, "cluster/dist"));
  const [pool, leader] = [page.locator("#pool"), page.locator("section", { hasText: /leader in term/ })];
  await pool.filter({ hasText: /pool: 1\./ }).waitFor();
  await leader.locator(".power").click();
  for (let job = 0; job < 4; job++) await page.locator("fieldset:enabled .add").first().click();
  await pool.filter({ hasText: /CPU is at 100%/ }).waitFor();
  assert.match(await pool.textContent(), /pool: 1\..*cooldown/);
  await page.reload();
  await pool.filter({ hasText: /CPU is at 100%/ }).waitFor();
  assert.match(await pool.textContent(), /pool: 1\..*cooldown/);
});

test("the blocks of the tutorial are the example's worker", async () => {
  const tutorial = await readFile(join(process.env.QUORATE_ROOT, "docs/tutorials/five-workers.md"), "utf8");
  const blocks = Array.from(tutorial.matchAll(/^```js example\n(.*?)^```/gms), ([, code]) => code);
  assert.equal(blocks.join("\n"), await readFile(join(SOURCE, "member.js"), "utf8"));
});
