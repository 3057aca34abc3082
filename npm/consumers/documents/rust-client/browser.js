// A client in Chromium that stores its document in IndexedDB.

import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, join } from "node:path";

import { chromium } from "playwright-core";

import { TOKEN } from "./programs.js";

const TYPES = { ".js": "text/javascript", ".wasm": "application/wasm" };

/** Serves an empty page and the package. Returns the origin. */
export async function servePage(t) {
  const server = createServer(async ({ url }, response) => {
    const type = TYPES[extname(url)];
    const body = type ? await readFile(join("node_modules/quorate/dist", url)) : "<!doctype html>";
    response.writeHead(200, { "content-type": type ?? "text/html" }).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  return `http://127.0.0.1:${server.address().port}`;
}

/** Runs in the page. */
async function defineCommands(token) {
  const { Doc, init } = await import("/index.js");
  const { storeInBrowser } = await import("/documents/sync/indexeddb.js");
  const { connect } = await import("/documents/sync/websocket.js");
  await init();
  const doc = new Doc();
  const store = await storeInBrowser(doc, "list");
  let connection;
  window.commands = {
    connect: (url) => void (connection = connect(doc, url, { token })),
    push: (item) => void doc.list("items").push(item),
    items: () => doc.list("items").toJSON(),
    stored: () => store.saved,
    saved: () => connection.saved,
  };
}

/** Returns a function that runs commands, as `startRust` does. */
export async function startBrowser(t, origin, profile) {
  const context = await chromium.launchPersistentContext(profile, { executablePath: process.env.CHROME });
  t.after(() => context.close());
  const page = await context.newPage();
  await page.goto(origin);
  await page.evaluate(defineCommands, TOKEN);
  const session = await context.browser().newBrowserCDPSession();
  const kill = async () => {
    const { processInfo } = await session.send("SystemInfo.getProcessInfo");
    const closed = context.waitForEvent("close");
    // Unlike `process.kill`, the command tolerates a child that has just ended with its parent.
    spawnSync(`kill -KILL ${processInfo.map(({ id }) => id).join(" ")}`, { shell: true });
    await closed;
  };
  const run = (...command) => page.evaluate(([name, value]) => window.commands[name](value), command);
  return Object.assign(run, { kill });
}
