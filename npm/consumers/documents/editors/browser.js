// Runs a bundled script in Chromium.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";

import { build } from "esbuild";
import { chromium } from "playwright-core";

/** Serves a page that runs `source`. `close` fails if any page had an uncaught error. */
export async function launch(source) {
  const stdin = { contents: source, resolveDir: process.cwd() };
  const { outputFiles } = await build({
    stdin,
    bundle: true,
    format: "esm",
    external: ["*.embedded.js"],
    write: false,
  });
  const files = {
    "/": ["text/html", '<!doctype html><meta charset="utf-8"><body>'],
    "/main.js": ["text/javascript", outputFiles[0].text],
    "/quorate_bg.wasm": ["application/wasm", await readFile("node_modules/quorate/dist/quorate_bg.wasm")],
  };
  const server = createServer(({ url }, response) => {
    const [type, body] = files[url] ?? files["/"];
    response.writeHead(200, { "content-type": type }).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const browser = await chromium.launch({ executablePath: process.env.CHROME });
  const errors = [];
  const origin = `http://127.0.0.1:${server.address().port}`;
  return {
    browser,
    origin,
    /** Opens the page. The script's exports are in `window.main`. */
    async open(context = browser) {
      const page = await context.newPage();
      page.on("pageerror", (error) => errors.push(error));
      // CodeMirror and React catch errors and log them.
      page.on(
        "console",
        (line) => line.type() === "error" && !/WebSocket/.test(line.text()) && errors.push(line.text()),
      );
      await page.goto(origin);
      await page.evaluate(async () => void (window.main = await import("/main.js")));
      return page;
    },
    async close() {
      await browser.close();
      server.close();
      assert.deepEqual(errors, []);
    },
  };
}

/** Drives Chromium's real input method. */
export async function inputMethod(page) {
  const session = await page.context().newCDPSession(page);
  return {
    compose: (text) =>
      session.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length }),
    commit: (text) => session.send("Input.insertText", { text }),
  };
}
