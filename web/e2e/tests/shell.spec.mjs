// The shell: the four subjects in the masthead, their suggestions, links that keep them, and embeds.
import { createServer } from "node:http";
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";
import { BOTH } from "./tags.mjs";

const subjects = (page) => page.getByRole("navigation", { name: "Subjects" });
const current = (page) => subjects(page).getByRole("button", { pressed: true });
const suggestion = (page, name) => page.getByRole("group", { name: "Try this" }).getByRole("button", { name });

/** Opens a page of another origin that contains this HTML. */
async function visitArticle(page, html) {
  const server = createServer((_, response) => {
    response.writeHead(200, { "content-type": "text/html", connection: "close" });
    response.end(`<!doctype html><link rel="icon" href="data:,">${html}`);
  });
  await new Promise((listening) => server.listen(0, "127.0.0.1", listening));
  await page.goto(`http://127.0.0.1:${server.address().port}/`).finally(() => server.close());
}

test("each subject is one click away, and a link keeps it behind another tab", async ({ lab, page }) => {
  await expect(current(page)).toHaveText("Elections");
  const tabs = { Merges: "Sets", Scaling: "Scaling", Elections: "Raft", Tombstones: "Tombstones" };
  for (const [name, tab] of Object.entries(tabs)) {
    const before = await page.title();
    await subjects(page).getByRole("button", { name }).click();
    await expect(page).not.toHaveTitle(before);
    await expect(current(page)).toHaveText(name);
    await expect(page.getByRole("tab", { selected: true })).toHaveText(tab);
  }
  await lab.pause();
  await lab.tab("Events");
  await expect(page).toHaveURL(/panel=events&subject=tombstones/);
  await page.reload();
  await expect(page.getByRole("tab", { selected: true })).toContainText("Events");
  await expect(current(page)).toHaveText("Tombstones");
});

test("the suggestion follows the subject, and its caption is never cut off", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await expect(suggestion(page, /^Crash the leader/)).toBeVisible();
  await lab.tab("Sets");
  await expect(suggestion(page, "Partition the network")).toBeVisible();
  await lab.tab("Tombstones");
  await suggestion(page, /^Add “nuts”/).click();
  await expect(suggestion(page, /^Remove “nuts”/)).toBeVisible();
  await lab.tab("Scaling");
  await suggestion(page, "Send a traffic spike").click();
  const caption = page.getByRole("region", { name: "Stage" }).getByRole("paragraph").first();
  await expect(caption).toContainText(/cpu/i);
  expect(await caption.evaluate((it) => it.scrollHeight - it.clientHeight)).toBe(0);
  await expect(caption).toBeInViewport({ ratio: 1 });
});

test("the introduction, the description and all tabs fit on a laptop and on a phone", async ({ lab, page }) => {
  await lab.pause();
  const masthead = page.getByRole("banner");
  for (const [width, height] of [[1366, 650], [1100, 700], [390, 844]]) {
    await page.setViewportSize({ width, height });
    for (const text of [/^Break a simulated cluster/, /^Five nodes elect/]) {
      await expect(masthead.getByText(text)).toBeInViewport({ ratio: 1 });
    }
    if (width > 390) expect((await masthead.boundingBox()).height).toBe(36);
    expect((await page.getByRole("tablist").boundingBox()).height, `${width}`).toBeLessThan(40);
  }
});

test("the embed code shows the subject, plays, and links to the full page", BOTH, async ({ context, lab, page }) => {
  await lab.leaderName();
  await lab.pause();
  await lab.tab("Sets");
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByRole("button", { name: "Copy embed code" }).click();
  await expect(page.getByRole("alert")).toContainText("Embed code copied.");
  const code = await page.evaluate(() => navigator.clipboard.readText());

  const fullPage = page.url();
  await visitArticle(page, code);
  const embed = page.getByTitle("Quorate: Merges").contentFrame();
  await expect(embed.getByRole("heading", { name: "Merges" })).toBeVisible();
  await expect(embed.getByRole("button", { name: /^n\d+, leader,/i })).toBeVisible();
  const link = embed.getByRole("link", { name: "Open in Quorate" });
  await expect(link).toHaveAttribute("href", fullPage);
  await embed.getByRole("button", { name: "Run", exact: true }).click();
  await expect(link).not.toHaveAttribute("href", fullPage);
  await embed.getByRole("button", { name: "Pause" }).click();
  const { violations } = await new AxeBuilder({ page }).include("iframe").analyze();
  expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([]);
});
