// Runs a sample as a module in Chromium.

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, join } from "node:path";

import { chromium } from "playwright-core";

const TYPES = { ".js": "text/javascript", ".wasm": "application/wasm" };

/** Imports `file` in a page that is served from `folder`, and resolves with what it logged. */
export async function runInBrowser(folder, file) {
  const html = `<!doctype html><script type="importmap">${JSON.stringify(await importMap(folder))}</script>`;
  const server = createServer(async ({ url }, response) => {
    const body = url === "/" ? html : await readFile(join(folder, url)).catch(() => undefined);
    response.writeHead(body ? 200 : 404, { "content-type": TYPES[extname(url)] ?? "text/html" }).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const browser = await chromium.launch({ executablePath: process.env.CHROME, args: ["--no-sandbox"] });
  try {
    const page = await browser.newPage();
    const [lines, errors] = [[], []];
    page.on("console", (message) => lines.push(message.text()));
    page.on("pageerror", (error) => errors.push(error));
    await page.goto(`http://127.0.0.1:${server.address().port}/`);
    await page.evaluate((url) => import(url).then(() => {}), `/${file}`);
    // React renders after the module has run.
    await page.evaluate(() => new Promise((resolve) => requestIdleCallback(() => resolve())));
    if (errors.length > 0) throw errors[0];
    return lines.join("\n");
  } finally {
    await browser.close();
    server.close();
  }
}

async function importMap(folder) {
  const { exports } = JSON.parse(await readFile(join(folder, "node_modules/quorate/package.json"), "utf8"));
  const entries = Object.entries(exports).map(([name, to]) => [join("quorate", name), to.default ?? to]);
  const inBrowser = entries.filter(([, file]) => typeof file === "string");
  return { imports: Object.fromEntries(inBrowser.map(([name, file]) => [name, join("/node_modules/quorate", file)])) };
}
