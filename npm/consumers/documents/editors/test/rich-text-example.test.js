// The rich text example, built as its README says, and the editor of docs/guides/rich-text.md.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cp, mkdtemp, readFile, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";
import { after, test } from "node:test";

import { chromium } from "playwright-core";
import { serveDocuments } from "quorate/server";

import { launch } from "../browser.js";

const ROOT = process.env.QUORATE_ROOT;
const cwd = await mkdtemp("example-");
after(() => rm(cwd, { recursive: true }));

async function serve(port) {
  const env = { ...process.env, TOKEN: "sixteen letters!", PORT: `${port}` };
  const stdio = ["ignore", "pipe", "inherit"];
  const child = spawn(process.execPath, ["server.js"], { cwd, env, stdio, timeout: 300_000 });
  const exited = once(child, "exit");
  const [line] = await Promise.race([once(createInterface(child.stdout), "line"), exited]);
  return { url: new URL(line), stop: () => child.kill("SIGKILL") && exited };
}

test("the example loads without its server, and merges typing with restyling", async (t) => {
  const filter = (path) => !["node_modules", "dist", "documents"].includes(basename(path));
  await cp(join(ROOT, "npm/examples/rich-text"), cwd, { recursive: true, filter });
  execFileSync("npm", ["run", "build"], { cwd });
  let server = await serve(0);
  const browser = await chromium.launch({ executablePath: process.env.CHROME });
  t.after(() => Promise.all([browser.close(), server.stop()]));
  const errors = [];
  const pages = [await browser.newPage(), await browser.newPage()];
  const [one, other] = pages;
  for (const page of pages) {
    await page.on("pageerror", (error) => errors.push(error)).goto(server.url.href);
    await page.getByText("Connected").waitFor();
    await page.evaluate(() => navigator.serviceWorker.ready);
  }
  await other.getByLabel("Sync").uncheck();
  await other.getByText("Working offline").waitFor();
  await server.stop();
  await one.reload();
  await one.locator("h1").click();
  await one.keyboard.type(" offline");
  await other.getByRole("button", { name: "Quote" }).click();
  server = await serve(server.url.port);
  await other.getByLabel("Sync").check();
  for (const page of pages) await page.locator("blockquote h1", { hasText: "together offline" }).waitFor();

  await other.getByRole("button", { name: "Undo" }).click();
  await one.locator(".tiptap > h1", { hasText: "together offline" }).waitFor();
  await one.locator("mark").click();
  await one.getByRole("button", { name: "Resolve" }).click();
  await other.locator("mark").waitFor({ state: "detached" });
  assert.deepEqual(errors, []);
});

test("two browsers share the guide's editor", async (t) => {
  const guide = await readFile(join(ROOT, "docs/guides/rich-text.md"), "utf8");
  const [, sample] = guide.match(/```js file=editor.js\n(.*?)\n```/s);
  const server = await serveDocuments({ dir: join(cwd, "guide"), token: "replace-this-with-a-secret", port: 0 });
  const site = await launch(sample.replace(/ws:\/\/[^/]+/, `ws://127.0.0.1:${server.port}`));
  t.after(() => Promise.all([site.close(), server.close()]));
  const one = await site.open();
  const other = await site.open();
  await one.locator(".tiptap").pressSequentially("- milk");
  await other.locator("li", { hasText: "milk" }).getByText("Ada").waitFor();
});
