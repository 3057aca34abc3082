// Chromium, and a server for the page and the package.

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { after } from "node:test";

import { chromium } from "playwright-core";

const PAGE = '<!doctype html><script type="module" src="/page/main.js"></script>';

/** The paths that the browser has downloaded. */
export const downloads = new Set();

const server = createServer(async ({ url }, response) => {
  if (url === "/") return void response.setHeader("Content-Type", "text/html").end(PAGE);
  downloads.add(url);
  const bytes = await readFile(new URL(`.${url}`, import.meta.url)).catch(() => undefined);
  const type = url.endsWith(".wasm") ? "application/wasm" : "text/javascript";
  response.writeHead(bytes ? 200 : 404, { "Content-Type": type, "Cache-Control": "max-age=3600" }).end(bytes);
});
await once(server.listen(0, "127.0.0.1"), "listening");
const browser = await chromium.launch({ executablePath: process.env.CHROME });
after(async () => {
  await browser.close();
  server.close().closeAllConnections();
});

/** Returns a function that opens a tab of a new profile. Its `tags` are open, and `heard` has what they announce. */
export async function profile(t) {
  const context = await browser.newContext();
  t.after(() => context.close());
  return async () => {
    const page = await context.newPage();
    await page.goto(`http://127.0.0.1:${server.address().port}/`);
    await page.evaluate(() => globalThis.opened);
    return page;
  };
}
