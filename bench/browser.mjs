// Runs a benchmark's page in headless Chromium. Set CHROME to its path.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";

/**
 * Opens a page with the script `page.js`, and resolves with the JSON that it posts. That fails if it has an `error`.
 *
 * @param {string} query The page's parameters.
 * @param {(path: string) => Promise<Uint8Array>} read Returns the file at a path.
 * @returns {Promise<any>}
 */
export async function runPage(query, read) {
  const server = createServer(async (request, response) => {
    if (request.method === "POST") server.emit("result", await json(request));
    else await serve(new URL(request.url, "http://localhost").pathname, read, response);
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const profile = mkdtempSync(join(tmpdir(), "quorate-browser-"));
  const flags = ["--headless", "--disable-background-networking", `--user-data-dir=${profile}`];
  if (process.getuid?.() === 0) flags.push("--no-sandbox");
  const page = `http://127.0.0.1:${server.address().port}/?${query}`;
  // Without a debugging port, the headless shell exits once the page has loaded.
  const browser = spawn(process.env.CHROME ?? "chromium", [...flags, "--remote-debugging-port=0", page], {
    stdio: "ignore",
    detached: true,
  });
  // The command may be a script that starts the browser, so its whole process group has to end.
  const stop = () => process.kill(-browser.pid);
  process.on("exit", stop);
  const [result] = await once(server, "result");
  stop();
  await once(browser, "exit");
  process.off("exit", stop);
  server.close();
  rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
  assert.ifError(result.error);
  return result;
}

/**
 * @param {string} path
 * @param {(path: string) => Promise<Uint8Array>} read
 * @param {import("node:http").ServerResponse} response
 */
async function serve(path, read, response) {
  // An isolated page gets a finer clock.
  response.setHeader("cross-origin-opener-policy", "same-origin");
  response.setHeader("cross-origin-embedder-policy", "require-corp");
  if (path === "/") {
    response.setHeader("content-type", "text/html").write(`<script type="module" src="page.js"></script>`);
    return;
  }
  const type = path.endsWith(".wasm") ? "application/wasm" : "text/javascript";
  const bytes = await read(path).catch(() => undefined);
  if (bytes) response.setHeader("content-type", type).write(bytes);
  else response.statusCode = 404;
}
