// Chromium, and a server for the page and the package.

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { after } from "node:test";

import { chromium } from "playwright-core";

export const LIMIT = { timeout: 120_000 };
const PAGE = '<!doctype html><script type="module" src="/page/main.js"></script>';

const server = createServer(async ({ url }, response) => {
  const { pathname } = new URL(url, "http://localhost");
  if (pathname === "/") return void response.setHeader("Content-Type", "text/html").end(PAGE);
  const bytes = await readFile(new URL(`.${pathname}`, import.meta.url)).catch(() => undefined);
  const type = pathname.endsWith(".wasm") ? "application/wasm" : "text/javascript";
  response.writeHead(bytes ? 200 : 404, { "Content-Type": type }).end(bytes);
});
await once(server.listen(0, "127.0.0.1"), "listening");
// A page from this name is no secure context.
const args = ["--host-resolver-rules=MAP plain.test 127.0.0.1", "--no-proxy-server"];
const browser = await chromium.launch({ executablePath: process.env.CHROME, args });
after(async () => {
  await browser.close();
  server.close().closeAllConnections();
});

/** Returns a function that opens a tab of a new profile. */
export async function profile(t, host = "127.0.0.1") {
  const context = await browser.newContext();
  t.after(() => context.close());
  return async () => {
    const page = await context.newPage();
    await page.goto(`http://${host}:${server.address().port}/`);
    return page;
  };
}
