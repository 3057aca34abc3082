// Measures the first screen: the wait until it can be used, and its frame rate while the script plays.
//
//   cargo xtask build && cd web/e2e && npm ci && npm run front
import { chromium } from "@playwright/test";
import { atRest, LAUNCH } from "./browser.mjs";
import { DIST, serveSlowly } from "./serve.mjs";

const VISITS = 7;
const PLAY_MS = 8_000;

/** Runs in the page: notes when the devices first show their text, and counts frames from then on. */
function observe(playMs) {
  window.measured = new Promise((resolve) => {
    let [usableMs, frames] = [0, 0];
    const onFrame = (nowMs) => {
      if (usableMs) frames += 1;
      else if (document.querySelector("textarea")?.value) usableMs = nowMs;
      if (usableMs && nowMs > usableMs + playMs) resolve([usableMs / 1_000, (frames * 1_000) / (nowMs - usableMs)]);
      else requestAnimationFrame(onFrame);
    };
    requestAnimationFrame(onFrame);
  });
}

const browser = await chromium.launch(LAUNCH);
console.log("| network, CPU | usable after | frames/s |\n|---|---:|---:|");
for (const [megabits, slowdown] of [[20, 1], [9, 4]]) {
  const server = await serveSlowly(DIST, 0, megabits);
  const visits = [];
  while (visits.length < VISITS) {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    await page.addInitScript(observe, PLAY_MS);
    await atRest(browser);
    await (await page.context().newCDPSession(page)).send("Emulation.setCPUThrottlingRate", { rate: slowdown });
    await page.goto(`http://127.0.0.1:${server.address().port}/`, { waitUntil: "commit" });
    visits.push(await page.evaluate(() => window.measured));
    await page.close();
  }
  server.close();
  const [wait, rate] = [0, 1].map((column) => visits.map((it) => it[column]).sort((a, b) => a - b)[VISITS >> 1]);
  console.log(`| ${megabits} Mbit/s, ${slowdown} times slower | ${wait.toFixed(2)} s | ${rate.toFixed(0)} |`);
}
await browser.close();
