// Which browser to use, and how: the system's Chromium, quiet and without a network of its own.
import { expect } from "@playwright/test";

/** Launch options for Playwright. */
export const LAUNCH = {
  executablePath: process.env.CHROME ?? "/usr/bin/chromium",
  args: [
    "--no-sandbox",
    "--disable-gpu",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
  ],
};

/** Waits until the browser's processes use the processor no more: a visitor's browser has started before the visit. */
export async function atRest(browser) {
  const session = await browser.newBrowserCDPSession();
  let used = -Infinity;
  const secondsSinceLastLook = async () => {
    const { processInfo } = await session.send("SystemInfo.getProcessInfo");
    const before = used;
    used = processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
    return Math.abs(used - before);
  };
  await expect.poll(secondsSinceLastLook, { intervals: [250], timeout: 30_000 }).toBeLessThan(0.03);
  await session.detach();
}
