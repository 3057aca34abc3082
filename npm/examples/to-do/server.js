// Serves the page, and the documents behind it: `node server.js`, with a token in TOKEN.
// Run `cargo xtask pack` and then `npm install` in this folder first.

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

import { serveDocuments } from "quorate/server";

const token = process.env.TOKEN ?? randomBytes(12).toString("hex");
const quorate = join(dirname(createRequire(import.meta.url).resolve("quorate/package.json")), "dist");
const types = { html: "text/html", js: "text/javascript", wasm: "application/wasm" };

const server = createServer(async (request, response) => {
  const path = new URL(request.url, "http://localhost").pathname;
  const [, inPackage] = path.match(/^\/quorate\/((?:[\w-]+\/)*[\w-]+\.(?:js|wasm))$/) ?? [];
  const file = inPackage ? join(quorate, inPackage) : { "/": "index.html", "/app.js": "app.js" }[path];
  if (!file) return response.writeHead(404).end();
  const content = await readFile(inPackage ? file : new URL(file, import.meta.url));
  response.writeHead(200, { "content-type": types[file.split(".").at(-1)] }).end(content);
});
await serveDocuments({ server, token, dir: process.env.DIR ?? "documents" });
server.listen(Number(process.env.PORT ?? 8080), "127.0.0.1");
await once(server, "listening");
console.log(`http://127.0.0.1:${server.address().port}/?token=${token}`);
