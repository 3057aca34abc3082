// Opens many stored documents from Chromium, through a slow link. `bench/README.md` has the command.

import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { createServer } from "node:http";
import { connect, createServer as createRelay } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { build } from "esbuild";
import { chromium } from "playwright-core";

import { installBaseline, start } from "./start.js";

const ROUND_TRIP_MS = 100;
const ROUNDS = 3;
const [count = "100", tarball] = process.argv.slice(2);
const own = tarball ? await installBaseline(tarball) : "quorate";

/** Each has its library, and whether its documents share a socket. @type {[string, string, boolean][]} */
const SUBJECTS = [
  ["Quorate, a socket for each", own, false],
  ["Quorate, shared socket", "quorate", true],
  ["Hocuspocus", "hocuspocus", true],
];

/** @type {(library: string) => Promise<import("node:http").Server>} Serves a page whose script defines `openAll`. */
async function servePage(library) {
  const isQuorate = library !== "hocuspocus";
  const { outputFiles } = await build({
    entryPoints: [isQuorate ? "many-quorate.js" : "many-hocuspocus.js"],
    alias: isQuorate && library !== "quorate" ? { quorate: library } : {},
    external: ["*.embedded.js"],
    bundle: true,
    format: "esm",
    write: false,
    logLevel: "error",
  });
  const server = createServer(async ({ url }, response) => {
    /** @type {(type: string, body: string | Buffer) => void} */
    const send = (type, body) => void response.writeHead(200, { "content-type": type }).end(body);
    if (url === "/page.js") send("text/javascript", outputFiles[0].text);
    else if (url === "/quorate_bg.wasm") send("application/wasm", await readFile(`node_modules/${library}/dist${url}`));
    else send("text/html", "<!doctype html>");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}

/** @type {(port: number) => Promise<import("node:net").Server>} Delays all data, but not the handshake of TCP. */
async function slowLink(port) {
  const relay = createRelay({ noDelay: true }, (near) => {
    const far = connect({ host: "127.0.0.1", port, noDelay: true });
    for (const [from, to] of [[near, far], [far, near]]) {
      from.on("data", (bytes) => setTimeout(() => to.write(bytes), ROUND_TRIP_MS / 2));
      from.on("error", () => {}).on("close", () => setTimeout(() => to.destroy(), ROUND_TRIP_MS));
    }
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  return relay;
}

/** @type {(library: string, isShared: boolean) => Promise<{ seconds: number, cpuMs: number, synced: number }>} */
async function measure(library, isShared) {
  const dir = await mkdtemp(join(tmpdir(), "quorate-bench-"));
  const [writer, server] = [start("many-server.js"), start("many-server.js")];
  await writer.call("fill", library, dir, Number(count));
  await writer.stop();
  const [site, link] = [await servePage(library), await slowLink(await server.call("listen", library, dir, isShared))];
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${site.address().port}/`);
  await page.evaluate(async () => void (globalThis.bench = await import("/page.js")));

  const before = await server.call("cpuMs");
  const url = `ws://127.0.0.1:${link.address().port}/`;
  const result = await page.evaluate((args) => globalThis.bench.openAll(...args), [url, Number(count), isShared]);
  const cpuMs = ((await server.call("cpuMs")) - before) / result.synced;
  await Promise.all([page.close(), server.stop()]);
  for (const listener of [site, link]) listener.close();
  await rm(dir, { recursive: true });
  return { ...result, cpuMs };
}

const browser = await chromium.launch({ executablePath: process.env.CHROME, args: ["--no-sandbox"] });
const samples = SUBJECTS.map(() => []);
for (let round = 0; round < (Number(count) > 255 ? 1 : ROUNDS); round++) {
  for (const [index, [, library, isShared]] of SUBJECTS.entries()) {
    samples[index].push(await measure(library, isShared));
  }
}
await browser.close();

console.log(`| ${count} documents | in sync | seconds | server's CPU for each, ms |\n|---|---:|---:|---:|`);
for (const [index, [name]] of SUBJECTS.entries()) {
  const median = (/** @type {string} */ field) =>
    samples[index].map((sample) => sample[field]).sort((a, b) => a - b)[samples[index].length >> 1];
  console.log(`| ${name} | ${median("synced")} | ${median("seconds").toFixed(2)} | ${median("cpuMs").toFixed(2)} |`);
}
