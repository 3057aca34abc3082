// The Scaling workbench as a test sees it: by roles and names.
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { inflateSync } from "node:zlib";
import { expect } from "@playwright/test";
import { currentAddress } from "./address.mjs";

/** The path of a file in the data sets beside the checkout, which may be absent. */
export const shared = (path) => fileURLToPath(new URL(`../../../../shared/data/${path}`, import.meta.url));

export const WORLD_CUP = shared("traces/worldcup98_requests_per_minute.csv");

/** Drops files, given as an object of names and texts. */
export function drop(page, files) {
  return page.evaluate((entries) => {
    const dataTransfer = new DataTransfer();
    for (const [name, text] of entries) dataTransfer.items.add(new File([text], name));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  }, Object.entries(files));
}

/**
 * All that a link holds.
 * @param {string} link
 */
export const jsonOf = (link) => inflateSync(Buffer.from(link.split("#w3.")[1], "base64url")).toString();

export class Workbench {
  constructor(page) {
    this.page = page;
    this.verdict = this.card("Result").getByRole("status");
    this.chart = page.getByRole("slider", { name: "Moment in the recording" });
    this.guess = this.button("Advise with the assumed value");
    this.input = page.getByLabel("Drop or choose your files");
  }

  async open(origin = "") {
    await this.page.goto(`${origin}/workbench.html`);
    await this.settled("flash-sale.csv");
  }

  /** Makes later visits open with "Advanced" on. */
  advance() {
    return this.page.addInitScript(() => location.host && localStorage.setItem("quorate.advanced", "on"));
  }

  /** Waits until the results are those of the current settings, and of this file. */
  async settled(file = "") {
    await expect(this.card("Recording")).toContainText(file);
    await expect(this.card("Recording")).toContainText(/One replica|A replica/);
    await expect(this.card("Result")).toHaveAttribute("aria-busy", "false");
    await expect(this.card("Fleet and demand").filter({ hasNotText: "peak" })).toBeHidden();
  }

  /** Waits until the headline and the advice are those of the current settings. */
  async tuned() {
    await this.settled();
    // A development build can tune for over a minute while CI compiles beside it.
    await expect(this.button("Cancel tuning")).toBeHidden({ timeout: 240_000 });
  }

  /** The minutes of overload, billed replica-hours, cost and so on, in one row of the advice. */
  async advised(offer, row) {
    const rows = this.page.getByRole("group", { name: offer }).getByRole("row", { name: row });
    return rows.getByRole("cell").allTextContents();
  }

  /** The minutes of overload beside a strip of the chart. */
  async charted(name) {
    const text = (await this.card("Fleet and demand").textContent()).replaceAll(",", "");
    const [, minutes, seconds = 0] = new RegExp(`${name}(\\d+) min(?: (\\d+) s)?`).exec(text) ?? [];
    return Number(minutes) + seconds / 60;
  }

  /** Waits until the page has scores, a question or an error. It may still be tuning. */
  async replayed() {
    await expect(this.card("Result")).toHaveAttribute("aria-busy", "false");
    await expect(this.card("Result").filter({ hasNotText: "Tuning: " }).getByText("Cancel tuning")).toBeHidden();
  }

  /** The address, once it has caught up with the page. "Advanced" must be open. */
  async link() {
    await this.button("Copy link").click();
    return currentAddress(this.page);
  }

  /**
   * Opens an address in a browser profile that has none of the files.
   * @param {string} address
   */
  async elsewhere(address) {
    const context = await this.page.context().browser().newContext({ viewport: this.page.viewportSize() });
    const other = new Workbench(await context.newPage());
    await other.advance();
    await other.page.goto(address);
    await other.replayed();
    return other;
  }

  /** The printed command. */
  command() {
    return this.card("How the replay works").getByRole("code").last().textContent();
  }

  card(name) {
    return this.page.getByRole("region", { name, exact: true });
  }

  button(name, within = this.page) {
    return within.getByRole("button", { name, exact: true });
  }

  async set(name, value) {
    const field = this.page.getByRole("textbox", { name });
    await field.fill(String(value));
    await field.press("Enter");
    await this.settled();
  }

  /** The numbers of each policy in the table. */
  async scores() {
    const rows = await this.card("Scores").getByRole("row").evaluateAll((all) =>
      all.slice(1, -1).map(({ cells }) => [...cells].map(({ textContent }) => textContent.replace(/[$,]/g, ""))),
    );
    return rows.map(([name, ...cells]) => {
      const [minutes, , cost, , flaps, largest, hours] = cells.map(Number);
      return { name, minutes, hours, cost, flaps, largest };
    });
  }

  async download(button, within = this.page) {
    const saved = this.page.waitForEvent("download", { timeout: 60_000 });
    const [file] = await Promise.all([saved, this.button(button, within).click()]);
    return readFile(await file.path(), "utf8");
  }
}
