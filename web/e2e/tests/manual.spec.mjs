// The manual's search, page tree, code samples and theme switch.
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "@playwright/test";
import { BOTH, CI } from "./tags.mjs";

test.use({ permissions: ["clipboard-read", "clipboard-write"] });

test("a search by keyboard loads the index, forgives a typo and opens the section", CI, async ({ page }) => {
  await page.goto("/manual/guides/undo.html");
  await expect(page.locator("pre .hljs-keyword").first()).toBeVisible();
  const loaded = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  expect(loaded.filter((name) => name.includes("search"))).toEqual([]);
  await page.keyboard.press("/");
  await page.keyboard.type("workbench advancd tools");
  await expect(page.getByRole("dialog").getByRole("link").first()).toContainText("Workbench reference › Advanced tools");
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/manual\/reference\/workbench\.html#advanced-tools$/);
});

test("a question finds other forms of its words, and a short word matches only itself", async ({ page }) => {
  await page.goto("/manual/index.html");
  await page.keyboard.press("/");
  const dialog = page.getByRole("dialog");
  const queries = ["how to prune a set from JavaScript", "prune set javascript", "prune js", "pruned sets in Rust"];
  for (const query of queries) {
    await dialog.getByRole("searchbox").fill("");
    await expect(dialog.getByRole("link")).toHaveCount(0);
    await dialog.getByRole("searchbox").fill(query);
    await expect(dialog.getByRole("link").first(), query).toHaveAttribute("href", /\/(sets|tombstones|pruning)\.html/);
  }
  await dialog.getByRole("searchbox").fill("a");
  await expect(dialog.locator("mark").first()).toHaveText(/^a$/i);
  await expect(dialog.locator("mark").filter({ hasNotText: /^a$/i })).toHaveCount(0);
});

test("a double click opens the search, which lists a guide before a benchmark", async ({ page }) => {
  await page.goto("/manual/index.html");
  await page.getByRole("button", { name: "Search the manual" }).dblclick({ delay: 120 });
  const dialog = page.getByRole("dialog");
  for (const query of ["tag store", "rich text", "raft", "documents"]) {
    await dialog.getByRole("searchbox").fill("");
    await expect(dialog.getByRole("link")).toHaveCount(0);
    await dialog.getByRole("searchbox").fill(query);
    await expect(dialog.getByRole("link").first(), query).not.toHaveAttribute("href", /\/benchmarks\//);
  }
});

test("on a phone, the tree, a copy button and the theme switch work and are accessible", BOTH, async ({ page }) => {
  const violations = async () => (await new AxeBuilder({ page }).analyze()).violations;
  await page.setViewportSize({ width: 360, height: 740 });
  await page.goto("/manual/index.html");
  await page.getByRole("button", { name: "Switch between light and dark" }).click();
  await page.getByRole("button", { name: "Pages" }).click();
  const tree = page.getByRole("navigation", { name: "Manual" });
  await tree.getByText("Documents", { exact: true }).first().click();
  await tree.getByRole("link", { name: "Inspecting a document" }).click();
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");

  await page.locator(".sample:has(.language-console)").first().getByRole("button", { name: "Copy" }).click();
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toMatch(/^(quorate [^\n]*\n?)+$/);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
  expect(await violations()).toEqual([]);
});
