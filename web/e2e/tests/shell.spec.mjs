// The shell: one navigation, the headline of each subject, disclosures, links that keep them, and embeds.
import { createServer } from "node:http";
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";
import { BOTH } from "./tags.mjs";

/** Opens a page of another origin that contains this HTML. */
async function visitArticle(page, html) {
  const server = createServer((_, response) => {
    response.writeHead(200, { "content-type": "text/html", connection: "close" });
    response.end(`<!doctype html><link rel="icon" href="data:,">${html}`);
  });
  await new Promise((listening) => server.listen(0, "127.0.0.1", listening));
  await page.goto(`http://127.0.0.1:${server.address().port}/`).finally(() => server.close());
}

/** The headline that each subject opens with. */
const OPENINGS = {
  Merges: "Three replicas hold eggs and milk.",
  Tombstones: "Two kinds of set hold eggs and milk.",
  Scaling: "Five nodes serve 300 requests a second.",
};

test("each subject opens paused at its story, by a click, by Back and on a fresh load", BOTH, async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await expect(lab.subject).toHaveText("Elections");
  await lab.tab("Events");
  await page.evaluate(() => (window.wasNotReloaded = true));
  const run = page.getByRole("button", { name: "Run", exact: true });
  for (const [name, headline] of Object.entries(OPENINGS)) {
    await lab.navigation.getByRole("link", { name }).click();
    await expect(lab.headline).toContainText(headline);
    await expect(run).toBeVisible();
    await expect(lab.subject).toHaveText(name);
    await expect(lab.panel).toHaveCount(0);
    await expect(lab.story).toBeInViewport({ ratio: 1 });
    await expect(page).toHaveURL(new RegExp(`#v1\\..*&t=.*&subject=${name.toLowerCase()}$`));
    if (name === "Tombstones") await expect(page).toHaveURL(/&t=2\.25&/);
  }
  await page.goBack();
  await expect(lab.headline).toContainText(OPENINGS.Tombstones);
  expect(await page.evaluate(() => window.wasNotReloaded)).toBe(true);
  expect((await new AxeBuilder({ page }).analyze()).violations).toEqual([]);

  await page.goto("about:blank");
  await lab.open("#merges");
  await expect(lab.headline).toContainText(OPENINGS.Merges);
});

test("the course starts at its first chapter, whichever run Merges last had", async ({ lab, page }) => {
  await lab.goto("#merges");
  await lab.story.getByLabel("Chapter").selectOption("late-delta");
  await expect(lab.headline).toContainText("Three replicas hold bread.");
  await page.goto("about:blank");
  await lab.goto("#course");
  await expect(lab.headline).toContainText(OPENINGS.Merges);
});

test("the lists of chapters and of injected bugs have addresses", async ({ lab, page }) => {
  await lab.goto("#lessons");
  await expect(lab.story.getByRole("option")).toHaveCount(11);
  await page.goto("about:blank");
  await lab.open("#bugs");
  await expect(lab.disclosure("Bugs")).toHaveAttribute("aria-expanded", "true");
});

test("a link keeps the subject and the open panel, and one panel is open at a time", async ({ lab, page }) => {
  await lab.pause();
  await lab.tab("Tombstones");
  await expect(page).toHaveURL(/panel=tombstones$/);
  await lab.disclosure("Events").press("Enter");
  await expect(lab.disclosure("Tombstones")).toHaveAttribute("aria-expanded", "false");
  await expect(page).toHaveURL(/panel=events&subject=tombstones/);
  await page.reload();
  await expect(page.getByRole("searchbox")).toBeInViewport();
  await expect(lab.subject).toHaveText("Tombstones");
  await lab.disclosure("Events").press("Space");
  await expect(lab.panel).toHaveCount(0);
  await expect(page).not.toHaveURL(/panel=/);
});

test("the navigation, the headline and the transport fit on a laptop and on a phone", async ({ lab, page }) => {
  await lab.pause();
  const links = page.getByRole("banner").getByRole("link");
  const subjects = ["Merges", "Tombstones", "Elections", "Scaling"];
  await expect(links).toHaveText(["Quorate", "Dashboard", ...subjects, "Measure", "Workbench", "Manual"]);
  for (const [width, height] of [[1366, 650], [1100, 700], [390, 844]]) {
    await page.setViewportSize({ width, height });
    for (const part of [...(await links.all()), lab.headline, lab.time, lab.node("n3")]) {
      await expect(part).toBeInViewport({ ratio: 1 });
    }
  }
  await lab.tab("Scenario");
  await expect(lab.panel).toContainText("Five nodes elect a leader");
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.getByRole("button", { name: "Shortcuts" }).click();
  await expect(page.getByRole("dialog", { name: "Keyboard shortcuts" })).toBeVisible();
});

test("the embed code shows the subject, plays, and links to the full page", BOTH, async ({ context, lab, page }) => {
  await lab.leaderName();
  await lab.pause();
  await lab.explain("Merges");
  await lab.tab("Scenario");
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByRole("button", { name: "Copy embed code" }).click();
  await expect(page.getByRole("alert")).toContainText("Embed code copied.");
  const code = await page.evaluate(() => navigator.clipboard.readText());

  const fullPage = page.url();
  await visitArticle(page, code);
  const embed = page.getByTitle("Quorate: Merges").contentFrame();
  await expect(embed.getByRole("banner")).toContainText("Merges");
  await expect(embed.getByRole("button", { name: /^n\d+, leader,/i })).toBeVisible();
  const link = embed.getByRole("link", { name: "Open in Quorate" });
  await expect(link).toHaveAttribute("href", fullPage);
  await embed.getByRole("button", { name: "Run", exact: true }).click();
  await expect(link).not.toHaveAttribute("href", fullPage);
  await embed.getByRole("button", { name: "Pause" }).click();
  const { violations } = await new AxeBuilder({ page }).include("iframe").analyze();
  expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([]);
});
