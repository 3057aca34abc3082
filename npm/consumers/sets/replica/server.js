// Serves the page and the package on the loopback address.

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { after } from "node:test";

const PAGE = '<!doctype html><script type="module" src="/page/main.js"></script>';

/** The paths that the browser has downloaded. */
export const downloads = new Set();

const server = createServer(async ({ url }, response) => {
  if (url === "/") return void response.setHeader("Content-Type", "text/html").end(PAGE);
  if (url === "/logout") return void response.setHeader("Clear-Site-Data", '"storage"').end();
  downloads.add(url);
  const bytes = await readFile(new URL(`.${url}`, import.meta.url)).catch(() => undefined);
  const type = url.endsWith(".wasm") ? "application/wasm" : "text/javascript";
  response.writeHead(bytes ? 200 : 404, { "Content-Type": type, "Cache-Control": "max-age=3600" }).end(bytes);
});
await once(server.listen(0, "127.0.0.1"), "listening");
export const origin = `http://127.0.0.1:${server.address().port}`;
after(() => server.close().closeAllConnections());
