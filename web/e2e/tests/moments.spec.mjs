// Moments: links, reloads, the way back, and what was done by hand.
import { expect } from "@playwright/test";
import { Lab, test } from "./lab.mjs";
import { BOTH } from "./tags.mjs";

test("a link and a reload lead to the moment that was shown", async ({ context, lab, page }) => {
  await lab.choose("three-carts");
  await expect(page.getByRole("button", { name: "Heal", exact: true })).toBeEnabled();
  await lab.pause();
  const time = await lab.time.textContent();
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await lab.tab("Scenario");
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByRole("textbox", { name: "Caption" }).fill("Two sides, one set");
  await page.getByRole("button", { name: "Copy link with caption" }).click();
  const copied = async () => (await page.evaluate(() => navigator.clipboard.readText())).split("\n");
  await expect.poll(copied).toEqual(["Two sides, one set", page.url()]);
  const link = new URL(page.url()).hash;

  for (const there of [new Lab(await context.newPage()), lab]) {
    if (there === lab) await page.reload();
    else await there.open(link);
    await expect(there.time).toHaveText(time);
    await expect(there.page.getByText("Two sides, one set")).toBeVisible();
    await expect(there.subject).toHaveText("Merges");
    await expect(there.page.getByRole("button", { name: "Run", exact: true })).toBeVisible();
    expect(there.complaints).toEqual([]);
  }
});

/** Two columns of numbers that do not compress, for so many minutes. */
function shops(minutes) {
  const row = (_, minute) => `${1_750_000_000 + 60 * minute},600,${(minute ** 3) % 9_973}`;
  return ["time,north,south", ...Array.from({ length: minutes }, row)].join("\n");
}

test("a small recorded load travels in the link", async ({ browser, lab, page }) => {
  await lab.give("shop.csv", shops(1_440));
  await page.getByRole("button", { name: "south" }).click();
  await expect(lab.panel).toContainText("shop.csv");
  await expect.poll(() => lab.events()).toBeGreaterThan(2_000);
  await lab.pause();
  await lab.tab("Scenario");
  const digest = await page.getByTitle(/^Digest/).getAttribute("title");

  const elsewhere = new Lab(await browser.newPage());
  await elsewhere.page.goto(page.url());
  await elsewhere.tab("Scenario");
  await expect(elsewhere.page.getByTitle(digest)).toBeAttached();
  await elsewhere.page.goto("about:blank");
  await elsewhere.page.goto(page.url().slice(0, -100));
  await expect(elsewhere.page.getByRole("alert")).toContainText("This run needs shop.csv.");
  expect(elsewhere.complaints).toEqual([]);
  await elsewhere.page.close();
});

test("a large one is found again after a reload, whichever column was chosen", async ({ lab, page }) => {
  await lab.give("shop.csv", shops(10_000));
  await page.getByRole("button", { name: "south" }).click();
  await expect(lab.panel).toContainText("shop.csv");
  const kept = () => page.evaluate(async () => (await (await caches.open("quorate-loads")).keys()).length);
  await expect.poll(kept).toBe(1);
  await lab.pause();
  await lab.node("n2").click();
  await expect(page).toHaveURL(/select=n2$/);
  await page.reload();
  await page.getByRole("button", { name: "south" }).click();
  await expect(lab.panel).toContainText("shop.csv");
  await expect(lab.node("n2")).toHaveAttribute("aria-pressed", "true");
});

test("the browser's way back leads to the run before", async ({ lab, page }) => {
  await lab.choose("three-carts");
  await expect(page).toHaveTitle(/three carts/);
  await lab.choose("flash-crowd");
  await expect(page).toHaveTitle(/Flash crowd/);
  // The page writes its address from time to time; here between the step back and the news of it.
  await page.evaluate(() => addEventListener("popstate", () => dispatchEvent(new Event("pagehide"))));
  await page.goBack();
  await expect(page).toHaveTitle(/three carts/);
});

test("what was done by hand can be undone and redone", async ({ lab, page }) => {
  const leader = await lab.leaderName();
  await lab.node(leader).click();
  await page.keyboard.press("c");
  await expect(lab.node(leader)).toHaveAccessibleName(/crashed/i);
  await page.getByRole("button", { name: "Undo" }).click();
  await expect(lab.node(leader)).not.toHaveAccessibleName(/crashed/i);
  await page.keyboard.press("ControlOrMeta+Shift+z");
  await expect(lab.node(leader)).toHaveAccessibleName(/crashed/i);
  await page.keyboard.press("ControlOrMeta+z");
  await expect(lab.node(leader)).not.toHaveAccessibleName(/crashed/i);
  await expect(page.getByRole("button", { name: "Undo" })).toBeDisabled();
});

test("an action in the past keeps the other branch, to be opened and compared", BOTH, async ({ lab, page }) => {
  const leader = await lab.leaderName();
  await lab.faster(4);
  await expect.poll(() => lab.events()).toBeGreaterThan(500);
  await lab.pause();
  await lab.page.keyboard.press("Home");
  for (let i = 0; i < 3; i += 1) await page.keyboard.press("Shift+>");
  await lab.node(leader).click();
  await page.keyboard.press("c");
  await expect(lab.node(leader)).toHaveAccessibleName(/crashed/i);
  await page.getByRole("button", { name: "Compare" }).click();
  await expect(page.getByRole("alert")).toContainText(/The branches diverge at event \d+/);
  const differences = page.getByRole("region", { name: "Details" });
  await expect(differences.getByRole("row", { name: new RegExp(`^${leader} crashed.* running`) })).toBeVisible();
  await page.getByRole("button", { name: "Other branch" }).click();
  await expect(lab.node(leader)).not.toHaveAccessibleName(/crashed/i);
  await page.getByRole("button", { name: "Other branch" }).click();
  await expect(lab.node(leader)).toHaveAccessibleName(/crashed/i);
});

test("every press of a key is one event", async ({ lab, page }) => {
  await lab.faster(3);
  await expect.poll(() => lab.events()).toBeGreaterThan(200);
  await lab.pause();
  const before = await lab.events();
  for (let i = 0; i < 30; i += 1) await page.keyboard.press(",");
  await expect.poll(() => lab.events()).toBe(before - 30);
  for (let i = 0; i < 5; i += 1) await page.keyboard.press(".");
  await expect.poll(() => lab.events()).toBe(before - 25);
});

test("every press of a key is one stop of speed, also before the engine has answered", async ({ lab, page }) => {
  await lab.leaderName();
  await lab.pause();
  await page.evaluate(async () => {
    const press = () => document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "]", bubbles: true }));
    press();
    press();
    await new Promise((answered) => window.quorateEngine.addEventListener("message", answered, { once: true }));
    press();
  });
  await lab.ensureRunning();
  await expect(page.getByRole("slider", { name: "Speed" })).toHaveValue("4");
});

test("an embed shows the stage, the timeline and the caption, and fills its frame", async ({ lab, page }) => {
  await lab.leaderName();
  await lab.pause();
  const link = new URL(page.url()).hash;
  await lab.goto(`?embed${link}&say=Five%20nodes`);
  await expect(page.getByText("Five nodes", { exact: true })).toBeVisible();
  await expect(lab.leader).toHaveCount(1);
  await expect(page.getByRole("slider", { name: "Simulated time" })).toBeVisible();
  await expect(lab.disclosure("Events")).toHaveCount(0);
  await expect(page.getByRole("group", { name: "Playback" })).toBeHidden();
  // A slide, an article, an article on a phone: no frame scrolls.
  for (const [width, height] of [[1280, 540], [960, 540], [760, 480], [390, 480]]) {
    await page.setViewportSize({ width, height });
    await expect.poll(() => page.evaluate(() => document.documentElement.scrollHeight), `${width}`).toBe(height);
    await expect(page.getByRole("slider", { name: "Simulated time" })).toBeInViewport({ ratio: 1 });
  }
});

test("a page that was there opens without a network", BOTH, async ({ context, lab, page }) => {
  await lab.leaderName();
  await lab.pause();
  await lab.tab("Merges");
  await lab.keptForOffline();
  await context.setOffline(true);
  await page.reload();
  await expect(lab.leader).toHaveCount(1);
  // Also with what was never asked for while there was one.
  await lab.injectBug();
  await expect(lab.panel).toContainText("Without the bug");
});

test("Share copies the moment at which it has paused a playing run", async ({ context, lab, page }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await lab.choose("five-nodes");
  // A turn is in flight at the click only now and then, so the click follows the next request at once.
  await page.getByRole("button", { name: "Share" }).evaluate((share) => {
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (...message) {
      postMessage.apply(this, message);
      if (window.sharesNext) queueMicrotask(() => share.click());
      window.sharesNext = false;
    };
  });
  const isAddressCopied = async () => (await navigator.clipboard.readText()) === location.href;
  for (let attempt = 0; attempt < 3; attempt += 1) {
    await lab.ensureRunning();
    await page.evaluate(() => (window.sharesNext = true));
    await expect(page.getByRole("button", { name: "Run", exact: true })).toBeVisible();
    await expect.poll(() => page.evaluate(isAddressCopied)).toBe(true);
  }
});
