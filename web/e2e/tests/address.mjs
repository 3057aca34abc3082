// Reads a page's address, which can lag behind the page because browsers limit how often it may change.
import { expect } from "@playwright/test";

/**
 * Returns the address once it describes what the page shows.
 * @param {import("@playwright/test").Page} page
 * @returns {Promise<string>}
 */
export async function currentAddress(page) {
  await expect.poll(() => page.evaluate(() => location.hash.slice(1) === window.quorateAddress.read(false))).toBe(true);
  return page.evaluate(() => location.href);
}
