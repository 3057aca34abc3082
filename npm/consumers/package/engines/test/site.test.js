// One task on each page of the site, with real input. Each page's picture must then be in a screenshot.

import { writeFile } from "node:fs/promises";
import { test } from "node:test";

import { BROWSERS, until } from "../browsers.js";
import { ROOT, pageOf, serve } from "../page.js";

const named = (label) => `[aria-label^="${label}"]`;

const TASKS = {
  async "index.html"(page) {
    await page.shows(".say", "n2 adds");
    await page.click(named("Remove pear on n4"));
    await page.shows(".say", "n4 removes");
    await page.click(".tile button", "Raise the load");
    await page.shows(".member", "n8 Worker");
    await page.click(".tile button", "Crash the leader");
    await page.shows(".member", "n1 Crashed");
    await page.draws("#ring", 250);
    await page.draws(".load-chart", 20);
  },
  async "documents.html#d1.AA"(page) {
    await page.click(named("Text on Phone"));
    await page.type("Noon");
    await until(() => page.run((it) => document.querySelector(it).value.includes("Noon"), named("Text on Laptop")));
    await page.draws(named("Text on Laptop"), 30);
  },
  async "lab.html#merges"(page) {
    await page.shows("h1", "eggs and milk");
    await page.click(named("Element at n1"));
    await page.type("apple\n");
    await page.shows(named("Elements of n3"), "apple");
    await page.draws(".lanes", 90);
    await page.draws(named("Card of n3"), 120);
  },
  async "lab.html#tombstones"(page) {
    const steps = ["Take n3 offline", "Remove milk on n1", "Prune anyway", "In neither", "Reconnect n3"];
    for (const step of [...steps, "Compare the classic set"]) await page.click(".story button", step);
    await page.shows("h1", "it has come back");
    await page.draws(named("Merge in Classic"), 120);
    for (const step of ["Your turn", "Show me"]) await page.click(".story button", step);
    await page.shows(".goal", "Goal met");
    await page.draws(named("Card of n3"), 120);
  },
  async "lab.html#elections"(page) {
    await page.shows(".story button", "Write A");
    await page.draws(".stage-canvas", 250);
    await page.click(".story button", "Write A");
    await page.shows("h1", "A is committed");
    await page.draws(".stage-canvas", 250);
    await page.draws(".logs tbody", 150);
    await page.draws(".meter", 15);
    await page.click("button", "Explore freely");
    await page.draws(".track canvas", 20);
  },
  async "lab.html#scaling"(page) {
    for (const step of ["Send a spike", "No, too few", "Wait for the check"]) await page.click(".story button", step);
    await page.shows("h1", "ordered 3 more nodes");
    await page.draws(".decision", 100);
    await page.click("button", "Explore freely");
    await page.click("button", "HPA");
    await page.shows("button[aria-pressed=true]", "HPA");
    await page.draws(".plot > svg", 60);
    await page.draws(named("n2, "), 30);
    await page.click("button", "All four");
    await page.draws(".race .selected", 40);
  },
  async "measure.html#elections&runs=20&view=chart"(page) {
    await page.shows(".settings", "in all 60 runs");
    await page.draws(".row .plot", 60);
    await page.click(".row .plot");
    await page.click("a", "Watch this run");
    await page.draws(".stage-canvas", 250);
  },
  async "workbench.html"(page) {
    await page.shows("main", "flash-sale.csv");
    await page.click("button", "Work week");
    await page.shows("main", "work-week.csv");
    await page.draws("svg.plot", 100);
    await page.run(() => {
      const rows = Array.from({ length: 120 }, (_, minute) => `${60 * minute},${600 + minute}`);
      const chosen = new DataTransfer();
      chosen.items.add(new File([["seconds,requests", ...rows].join("\n")], "mine.csv"));
      const input = document.querySelector("input[type=file]");
      input.files = chosen.files;
      input.dispatchEvent(new Event("change", { bubbles: true }));
    });
    await page.shows("main", "mine.csv");
    await page.draws("svg.plot", 20);
    // Nothing of the old page may be taken for the new one.
    await page.run(() => {
      document.querySelector("main").remove();
      requestAnimationFrame(() => location.reload());
    });
    await page.shows("main", "mine.csv");
    await page.draws("svg.plot", 20);
  },
  async "manual/index.html"(page) {
    await page.click("button", "Search the manual");
    await page.type("replicated tag store");
    await page.click("dialog a", "A replicated tag store");
    await page.shows("h1", "A replicated tag store");
    await page.draws("pre", 20);
  },
};

for (const [name, start, program] of BROWSERS) {
  test(`the site in ${name}`, async (t) => {
    const page = pageOf(await start(program), await serve(`${ROOT}/dist`));
    t.after(page.close);
    for (const [path, task] of Object.entries(TASKS)) {
      await t.test(`${name}: ${path}`, async () => {
        await page.open(path);
        await task(page).finally(async () => {
          await writeFile(`${name}-${path.replace(/\W/g, "-")}.png`, await page.screenshot(), "base64");
        });
      });
    }
  });
}
