// Why: what happened, what cannot happen, and what had to.
import { expect } from "@playwright/test";
import { scenario } from "../fleet.mjs";
import { keepText, linesOn } from "./boxes.mjs";
import { test } from "./lab.mjs";

test("a lost majority is named", async ({ lab, page }) => {
  await lab.leaderName();
  await lab.faster(5);
  for (const node of ["1", "2", "3"]) {
    await page.keyboard.press(node);
    await page.keyboard.press("c");
  }
  await expect(lab.headline).toContainText("It takes 3 of 5 voters, and n1, n2 and n3 are down");
});

test("a campaign that comes to nothing is explained, at a time as the clock writes it", async ({ lab, page }) => {
  const leader = await lab.leaderName();
  const follower = lab.node(leader === "n3" ? "n2" : "n3");
  await expect(follower).toHaveAccessibleName(/commit [1-9]/);
  await follower.click();
  await page.getByRole("button", { name: "Campaign" }).click();
  await expect(lab.headline).toContainText(`4 nodes ignored it, because ${leader} was still the leader.`);
  await expect(lab.time).toHaveText(/^0:\d\d\.\d{3}/);
});

test("what lies under the pointer is named", async ({ lab, page }) => {
  await lab.leaderName();
  await lab.pause();
  await lab.node("n1").click();
  const [a, b] = await Promise.all(["n1", "n2"].map((name) => lab.node(name).boundingBox()));
  const middle = (box) => [box.x + box.width / 2, box.y + box.height / 2];
  const [[ax, ay], [bx, by]] = [middle(a), middle(b)];
  await page.mouse.move(0.35 * ax + 0.65 * bx, 0.35 * ay + 0.65 * by);
  const stage = page.locator(".stage-canvas");
  await expect(stage).toHaveAttribute("title", /^(Link n1–n2: connected|n1 to n2: |n2 to n1: )/);
});

test("messages that are under way for long are labelled in a run at full speed", async ({ lab, page }) => {
  await keepText(page);
  await page.reload();
  await expect(lab.nodes).toHaveCount(5);
  await lab.give("slow.json", scenario(3, 3, { network: { latency_min: 2e6, latency_max: 3e6 } }));
  await expect(page).toHaveTitle(/^3 nodes/);
  await expect(page.getByRole("slider", { name: "Speed" })).toHaveValue("4");
  await lab.ensureRunning();
  const moving = page.getByRole("region", { name: "Stage" }).locator("canvas").last();
  await expect.poll(async () => (await linesOn(moving)).map(({ text }) => text).join()).toMatch(/vote/);
});

test("a node says since when it has its role, and why", async ({ lab }) => {
  const leader = lab.node(await lab.leaderName());
  await lab.pause();
  await leader.hover();
  await expect(leader).toHaveAccessibleDescription(/Since 0:0\d\S* .*leads term 1.*: a majority voted for it/);
});

test("a disk that lies is an expected loss, in the words of the command line", async ({ lab, page }) => {
  const actions = ["crash", "restart"].flatMap((what, second) =>
    [1, 2, 3].map((node) => ({ at: (5 + second) * 1e6, do: what, node })),
  );
  await lab.give("lies.json", scenario(3, 3, { disk: { lying_permille: 1000 }, actions }));
  await expect(page).not.toHaveTitle(/^Five nodes/);
  await lab.ensureRunning();
  await lab.faster(6);
  await expect(page.getByRole("alert")).toContainText(/Expected loss: .*assumption/);
  await expect(page.getByRole("button", { name: "Run", exact: true })).toBeVisible();
  await page.getByRole("button", { name: "Show details" }).click();
  const story = page.getByRole("list", { name: "Steps that led here" }).first();
  await expect(story).toContainText(/crashes.*violated: /);

  // Before the loss, every invariant holds, so its card must not speak of the present.
  const violation = page.getByRole("group", { name: "Violation" }).first();
  await expect(violation).not.toContainText("Later in this run");
  await violation.getByRole("listitem").first().getByRole("button").click();
  await expect(violation).toContainText("Later in this run");
});

test("the disclosure of the invariants gives the verdict, and opens their list", async ({ lab }) => {
  await lab.leaderName();
  await lab.pause();
  await expect(lab.disclosure("Invariants")).toHaveText("Invariants no violations");
  await lab.tab("Invariants");
  await expect(lab.panel).toContainText(/\d+ of 48 checked so far/);
});

test("nodes can be of another size and number", async ({ lab, page }) => {
  await lab.tab("Scaling");
  const most = page.getByRole("spinbutton", { name: "Maximum nodes" });
  await most.fill("12");
  await most.press("Enter");
  await expect(most).toHaveValue("12");
  await page.getByRole("spinbutton", { name: "Requests/s per node" }).fill("20");
  await page.keyboard.press("Enter");
  await lab.ensureRunning();
  // Out of the field, which keeps its keys.
  await lab.tab("Scaling");
  await lab.faster(8);
  await expect(lab.nodes).not.toHaveCount(5);
});

test("old elections are found among the events", async ({ lab, page }) => {
  await lab.choose("flash-crowd");
  await expect.poll(() => lab.events()).toBeGreaterThan(20_000);
  await lab.tab("Events");
  await page.getByRole("searchbox", { name: "Filter events by text or node" }).fill("elect");
  await expect(lab.panel).toContainText("leads term 1");
});
