// A production build of the Next.js application in `app`.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";

import next from "next";
import { chromium } from "playwright-core";

import { run } from "../run.js";

test("Next.js runs the package in server and client components", async (t) => {
  await run("next", "build");
  const app = next({ dev: false });
  await app.prepare();
  const server = createServer(app.getRequestHandler());
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  t.after(() => app.close());

  const browser = await chromium.launch({ executablePath: process.env.CHROME });
  t.after(() => browser.close());
  const page = await browser.newPage();
  const errors = [];
  page.on("pageerror", (error) => errors.push(error.message));
  await page.goto(`http://127.0.0.1:${server.address().port}/`);
  assert.equal(await page.textContent("h1"), "Hello, server");
  assert.equal(await page.textContent("output"), "Hello, client: closed");
  assert.deepEqual(errors, []);
});
