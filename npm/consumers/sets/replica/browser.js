// Tabs in Chromium.

import { after } from "node:test";

import { chromium } from "playwright-core";

import { origin } from "./server.js";

const browser = await chromium.launch({ executablePath: process.env.CHROME });
after(() => browser.close());

/** Returns a function that opens a tab of a new profile. Its `tags` are open, and `heard` has what they announce. */
export async function profile(t) {
  const context = await browser.newContext();
  t.after(() => context.close());
  return async () => {
    const page = await context.newPage();
    await page.goto(`${origin}/`);
    await page.evaluate(() => globalThis.opened);
    return page;
  };
}
