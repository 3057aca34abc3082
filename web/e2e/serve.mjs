// Serves the built page on loopback, for tests and measurements. Ends with the process that
// started it.
import { createServer } from "node:http";
import { readdir, readFile, stat } from "node:fs/promises";
import { extname, join, normalize, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";

/** Milliseconds that a request is under way, and bytes that are sent at once. */
const LATENCY = 20;
const PIECE = 16_384;

const TYPES = {
  ".css": "text/css",
  ".html": "text/html",
  ".js": "text/javascript",
  ".json": "application/json",
  ".svg": "image/svg+xml",
  ".wasm": "application/wasm",
  ".webp": "image/webp",
};

/** Serves `root` on a loopback port; resolves when it listens. */
export function serve(root, port) {
  return listen(port, async (request, response) => {
    const path = normalize(new URL(request.url, "http://localhost").pathname);
    const file = join(root, path.endsWith("/") ? `${path}index.html` : path);
    if (!file.startsWith(root)) return void response.writeHead(403).end();
    try {
      // Like a static host, it lets a browser revalidate its cached copy.
      const etag = `"${(await stat(file)).mtimeMs}"`;
      if (request.headers["if-none-match"] === etag) return void response.writeHead(304).end();
      const body = await readFile(file);
      response.writeHead(200, { etag, "content-type": TYPES[extname(file)] ?? "application/octet-stream" });
      response.end(body);
    } catch {
      response.writeHead(404).end();
    }
  });
}

/** The same, compressed and over one line of so many megabits a second, as far from the server as a city is. */
export async function serveSlowly(root, port, megabits) {
  const names = (await readdir(root, { recursive: true })).filter(extname);
  const packed = new Map(
    await Promise.all(names.map(async (name) => [name, gzipSync(await readFile(join(root, name)), { level: 9 })])),
  );
  const milliseconds = (bytes) => (bytes * 8) / (megabits * 1_000);
  let free = 0;
  return listen(port, async (request, response) => {
    const name = new URL(request.url, "http://localhost").pathname.slice(1) || "index.html";
    const body = packed.get(name);
    if (!body) return void response.writeHead(404).end();
    await sleep(LATENCY);
    response.writeHead(200, { "content-type": TYPES[extname(name)], "content-encoding": "gzip" });
    for (let at = 0; at < body.length; at += PIECE) {
      const piece = body.subarray(at, at + PIECE);
      free = Math.max(free, performance.now()) + milliseconds(piece.length);
      await sleep(free - performance.now());
      response.write(piece);
    }
    response.end();
  });
}

function listen(port, answer) {
  const server = createServer(answer);
  return new Promise((listening) => {
    server.listen(port, "127.0.0.1", () => listening(server));
  });
}

/** The page as `cargo xtask build` leaves it. */
export const DIST = resolve(fileURLToPath(new URL("../../dist", import.meta.url)));

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const port = Number(process.argv[2] ?? 4173);
  await serve(DIST, port);
  console.log(`http://127.0.0.1:${port}`);
}
