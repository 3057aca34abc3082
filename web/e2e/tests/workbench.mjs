// The Scaling workbench as a test sees it: by roles and names.
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { expect } from "@playwright/test";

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

export class Workbench {
  constructor(page) {
    this.page = page;
    this.verdict = this.card("Result").getByRole("status");
    this.chart = page.getByRole("slider", { name: "Moment in the recording" });
    this.input = page.getByLabel("Drop or choose your files");
  }

  async open(origin = "") {
    await this.page.goto(`${origin}/workbench.html`);
    await this.settled("flash-sale.csv");
  }

  /** Waits until the results are those of the current settings, and of this file. */
  async settled(file = "") {
    await expect(this.card("Recording")).toContainText(file);
    await expect(this.card("Fleet and demand")).toContainText("peak");
    await expect(this.card("Result")).toHaveAttribute("aria-busy", "false");
  }

  card(name) {
    return this.page.getByRole("region", { name, exact: true });
  }

  button(name, within = this.page) {
    return within.getByRole("button", { name, exact: true });
  }

  async set(name, value) {
    const field = this.page.getByRole("spinbutton", { name });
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
      const [minutes, hours, cost, , flaps, largest] = cells.map(Number);
      return { name, minutes, hours, cost, flaps, largest };
    });
  }

  async download(button) {
    const [file] = await Promise.all([this.page.waitForEvent("download"), this.button(button).click()]);
    return readFile(await file.path(), "utf8");
  }
}
