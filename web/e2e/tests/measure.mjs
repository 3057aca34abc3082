// The page Measure, as its tests use it.
import { readFile } from "node:fs/promises";
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";

/** A comparison with few seeds. */
export const SHORT = "elections&compare=/raft/election_timeout&values=400ms,1s&runs=20&view=chart";

export class Measure {
  /** @param {import("@playwright/test").Page} page */
  constructor(page) {
    this.page = page;
    this.headline = page.getByRole("heading", { level: 1 });
    this.rows = page.getByRole("slider");
    this.line = page.locator(".selected-run p");
    this.progress = page.locator(".progress");
  }

  async open(fragment = SHORT, origin = "") {
    await this.page.goto(`${origin}/measure.html#${fragment}`);
    await expect(this.headline).toBeVisible();
  }

  /** @param {number} runs */
  async finished(runs) {
    await expect(this.page.getByText(`Every invariant held in all ${runs} runs.`)).toBeVisible();
  }

  /** @param {string} name */
  button(name) {
    return this.page.getByRole("button", { name, exact: true });
  }

  /** @param {string} name */
  menu(name) {
    return this.page.getByRole("combobox", { name, exact: true });
  }

  /** Types into the field of a value. @param {string} name @param {string} text */
  async type(name, text) {
    await this.page.getByLabel(name, { exact: true }).fill(text);
    await this.page.keyboard.press("Enter");
  }

  /** Clicks a button, and returns the file that it saves. @param {string} name */
  async download(name) {
    const [file] = await Promise.all([this.page.waitForEvent("download"), this.button(name).click()]);
    return readFile(await file.path(), "utf8");
  }

  /** Checks that axe finds nothing, and that the page does not scroll sideways. */
  async isAccessible() {
    const { violations } = await new AxeBuilder({ page: this.page })
      .withTags(["wcag2a", "wcag2aa", "wcag21aa", "wcag22aa", "best-practice"])
      .analyze();
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([]);
    expect(await this.page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBe(0);
  }
}
