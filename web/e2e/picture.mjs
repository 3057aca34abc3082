// Makes the picture of the page for README.md: the first screen, after its script has merged offline edits.
//
//   cargo xtask build && cd web/e2e && npm ci && npm run picture
import { chromium, expect } from "@playwright/test";
import { writeFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { atRest, LAUNCH } from "./browser.mjs";
import { DIST, serve } from "./serve.mjs";

const PORT = 4175;
const PICTURE = fileURLToPath(new URL("../../docs/laboratory.webp", import.meta.url));

const server = await serve(DIST, PORT);
const browser = await chromium.launch(LAUNCH);
const page = await browser.newPage({ viewport: { width: 1366, height: 900 }, colorScheme: "light" });
await page.goto(`http://127.0.0.1:${PORT}/`);
await expect(page.getByText("All devices agree")).toBeVisible({ timeout: 60_000 });
await atRest(browser);
// Playwright writes PNG and JPEG only; this is a third of the one, and sharper than the other.
const browserItself = await page.context().newCDPSession(page);
const { data } = await browserItself.send("Page.captureScreenshot", { format: "webp", quality: 85 });
await writeFile(PICTURE, Buffer.from(data, "base64"));
await browser.close();
server.close();
console.log(PICTURE);
