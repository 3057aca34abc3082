// Measure: the comparison, its link, and the way from a dot to its run.
import { expect, test } from "@playwright/test";
import { DIST, serve } from "../serve.mjs";
import { Lab } from "./lab.mjs";
import { Measure, SHORT } from "./measure.mjs";
import { CI } from "./tags.mjs";

test("the question on elections can kill the leader", CI, async ({ page }) => {
  const measure = new Measure(page);
  await measure.open("elections&compare=/raft/election_timeout&values=5s&loss=0&runs=20&view=chart");
  await expect(measure.headline).toContainText(/median failover time is \d+\.\d+ s/);
  await measure.menu("Leader’s failure").selectOption("The leader’s process is killed");
  await expect(measure.headline).toContainText(/median failover time is \d+ ms/);
  await expect(page).toHaveURL(/&failure=kill&/);
});

test("a dot opens its failover in the laboratory, and Back returns to it", CI, async ({ page }) => {
  const [measure, lab] = [new Measure(page), new Lab(page)];
  await measure.open();
  await measure.finished(40);
  await measure.rows.nth(1).press("End");
  await expect(measure.line).toContainText("was the slowest at 1 s");
  await measure.rows.nth(1).press("ArrowLeft");
  await expect(measure.line).not.toContainText("slowest");
  const [line, headline] = [await measure.line.textContent(), await measure.headline.textContent()];
  const seed = /^Seed (\d+)/.exec(line)[1];
  const csv = (await measure.download("CSV")).split("\n").map((row) => row.split(","));
  const failover = Number(csv.find((cells) => cells[0] === "1s" && cells[1] === seed)[2]);
  expect(line).toContain(`${failover.toFixed(2)} s`);

  const watch = page.getByRole("link", { name: "Watch this run" });
  // The link's own speed stretches the failover to a quarter of a minute.
  const link = (await watch.getAttribute("href")).replace(/&speed=\d+/, "&speed=4");
  await watch.click();
  const leader = await lab.leaderName();
  const start = Number(/&t=([\d.]+)/.exec(link)[1]);
  const seek = async (seconds) => {
    const time = seconds.toFixed(3);
    await page.evaluate((to) => location.replace(to), link.replace(/&t=[\d.]+/, `&t=${time}`));
    await expect(lab.time).toContainText(time);
  };
  // The crash follows within a quarter of a second, and the next leader commits within a second of its election.
  await seek(start + 0.25);
  await expect(lab.leader).toHaveCount(0);
  await seek(start + 0.25 + failover);
  expect(await lab.leaderName()).not.toBe(leader);
  await seek(start + failover - 1);
  await expect(lab.leader).toHaveCount(0);

  // The run plays up to the measured commit, and pauses there.
  await seek(start);
  await page.keyboard.press("Space");
  await expect(page.getByText("The measured period ends here.")).toBeVisible();
  expect(await lab.leaderName()).not.toBe(leader);

  await page.goBack();
  await expect(measure.headline).toHaveText(headline);
  await expect(measure.line).toHaveText(line);
  expect(lab.complaints).toEqual([]);
});

test("a click selects the nearest dot, and a reload, a link and Back restore it", async ({ context, page }) => {
  const measure = new Measure(page);
  await measure.open();
  await measure.finished(40);
  await measure.type("Add a value", "600 ms");
  await measure.finished(60);
  const { height } = await measure.rows.nth(2).boundingBox();
  await measure.rows.nth(2).click({ position: { x: 1, y: height / 2 } });
  await expect(measure.rows.nth(2)).toHaveAttribute("aria-valuenow", "1");
  const line = await measure.line.textContent();
  await page.reload();
  await expect(measure.line).toHaveText(line);

  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await measure.button("Share").click();
  await expect(page.getByRole("status")).toContainText("Link copied");
  const other = new Measure(await context.newPage());
  await other.page.goto(await page.evaluate(() => navigator.clipboard.readText()));
  await expect(other.line).toHaveText(line);
  await other.page.close();

  await measure.button("Remove 400 ms").click();
  await expect(measure.rows).toHaveCount(2);
  await page.goBack();
  await expect(measure.rows).toHaveCount(3);
  await expect(measure.line).toHaveText(line);
});

test("Stop holds the count, and the headline waits for all runs", async ({ page }) => {
  const measure = new Measure(page);
  await measure.open(SHORT.replace("runs=20", "runs=1000"));
  await expect(measure.rows.last()).not.toHaveAttribute("aria-valuemax", "0");
  await measure.button("Stop").click();
  await expect(measure.button("Continue")).toBeVisible();
  const count = await measure.progress.textContent();
  await measure.button("Table").click();
  await expect(page.getByRole("rowheader")).toHaveText(["400 ms", "1 s"]);
  await expect(measure.progress).toHaveText(count);
  await expect(measure.headline).toHaveText("How long does a failover take?");
  await measure.menu("Runs").selectOption("20 for each value");
  await measure.finished(40);
});

test("Share and the command have a value that was typed without Enter", async ({ context, page }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  const measure = new Measure(page);
  await measure.open();
  await page.getByLabel("Add a value").fill("7 s");
  await measure.button("Share").click();
  await expect(page.getByRole("status")).toContainText("&values=400ms,1s,7s&");
  await page.getByLabel("Value 1").fill("500 ms");
  await measure.button("Copy the command").click();
  await expect(page.getByRole("status")).toContainText("election_timeout=500ms,1s,7s");

  await measure.button("Remove 500 ms").dblclick();
  await measure.finished(40);
  await expect(page).toHaveURL(/&values=1s,7s&/);
});

test("close values get no winner, but intervals and the offer of more seeds", async ({ page }) => {
  const measure = new Measure(page);
  await measure.open(SHORT.replace("1s", "401ms"));
  await expect(measure.headline).toContainText("cannot tell");
  await expect(page.locator(".median").first()).toContainText(/Confidence interval .+ to .+/);
  await page.getByText("Assumptions").click();
  await expect(page.getByRole("listitem").filter({ hasText: /heartbeat/i }).first()).toBeVisible();
  await measure.button("Try 200 runs for each value").click();
  const csv = await measure.download("CSV");
  expect(csv.trimEnd().split("\n")).toHaveLength(401);
});

test("a damaged link and a bad value say what is wrong", async ({ page }) => {
  const measure = new Measure(page);
  await measure.open(SHORT.slice(0, -3));
  await expect(page.getByText("This link cannot be opened: its end is missing.")).toBeVisible();
  await measure.open();
  await measure.type("Value 1", "500");
  await expect(page.getByRole("alert").filter({ hasText: /./ })).toHaveText(/^Election timeout: add a unit to 500/);
  await expect(page.getByLabel("Value 1")).toHaveValue("400 ms");
});

test("your cluster comes from the builder or a file, and a run that is too long can be left", async ({ page }) => {
  const [measure, lab] = [new Measure(page), new Lab(page)];
  await lab.open();
  await lab.tab("Scenario");
  await page.getByRole("button", { name: "Build your own cluster" }).click();
  await page.getByRole("dialog").getByRole("textbox", { name: /^Voters/ }).fill("3");
  await page.getByRole("dialog").getByRole("button", { name: /^Run/ }).click();
  await expect(lab.nodes).toHaveCount(3);
  await page.getByRole("button", { name: /^Advanced/ }).click();
  await page.getByRole("link", { name: "Measure it" }).click();
  await measure.menu("Runs").selectOption("20 for each value");
  await measure.menu("Cluster").selectOption("Your cluster, from the laboratory");
  await expect(page).toHaveURL(/scenario=v1/);
  const scenario = JSON.parse(await measure.download("Copy the command"));
  expect(scenario.voters).toBe(3);
  await expect(page.getByRole("status")).toContainText("quorate run cluster.json --measure elections --seeds 20");

  const actions = [{ at: 20e6, do: "crash", node: "leader" }];
  const long = { ...scenario, name: "<b>A day</b>", until: 86_400e6, actions };
  const chooser = page.waitForEvent("filechooser");
  await page.getByRole("heading", { name: "Cluster" }).click();
  await measure.menu("Cluster").selectOption("Your cluster, from a file…");
  const buffer = Buffer.from(JSON.stringify(long));
  await (await chooser).setFiles({ name: "day.json", mimeType: "text/plain", buffer });
  await expect(measure.menu("Cluster").locator(":checked")).toHaveText("Your cluster: <b>A day</b>");
  await measure.menu("Cluster").selectOption("3 nodes in one region");
  await measure.finished(60);
});

test("Measure opens and runs without its host", async ({ page }) => {
  const [measure, server] = [new Measure(page), await serve(DIST, 0)];
  try {
    await measure.open(SHORT, `http://127.0.0.1:${server.address().port}`);
    const stored = async () => (await (await caches.open("quorate-measure")).keys()).map(({ url }) => url);
    await expect.poll(async () => (await page.evaluate(stored)).filter((url) => url.endsWith(".wasm")).length).toBe(2);
  } finally {
    server.close();
    server.closeAllConnections();
  }
  await page.reload();
  await measure.finished(40);
});

for (const [width, height, colorScheme] of [[1366, 650, "light"], [390, 844, "dark"]]) {
  test(`Measure fits ${width} pixels in ${colorScheme}, and axe finds nothing`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    const measure = new Measure(page);
    await measure.open();
    await measure.finished(40);
    const links = await page.getByRole("navigation").getByRole("link").all();
    expect(new Set(await Promise.all(links.map(async (link) => (await link.boundingBox()).y))).size).toBe(1);
    await expect(page.getByRole("link", { name: "Watch this run" })).toBeInViewport({ ratio: 1 });
    for (const shown of [measure.rows.first(), page.getByRole("table")]) {
      await expect(shown).toBeVisible();
      await measure.isAccessible();
      await measure.button("Table").click();
      await expect(page.getByRole("group", { name: "Question" })).toBeInViewport();
    }
  });
}
