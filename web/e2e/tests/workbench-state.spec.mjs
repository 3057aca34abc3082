// What the workbench keeps across links, reloads and drops, and what it must not keep.
import { expect, test as base } from "@playwright/test";
import { Lab } from "./lab.mjs";
import { CI } from "./tags.mjs";
import { cpu, deployment, hpa, joined, recording } from "./workbench-services.mjs";
import { drop, jsonOf, Workbench } from "./workbench.mjs";

const REQUESTS = recording("requests", (wave) => Math.round(wave * 100));
const SERVICE = { "cpu.csv": cpu(), "web.yaml": joined(hpa(), deployment(500)) };

const test = base.extend({
  bench: async ({ page }, use) => {
    const { complaints, prepared } = new Lab(page);
    // It opens "Advanced", which must happen before the page loads.
    await prepared;
    const bench = new Workbench(page);
    await bench.open();
    await use(bench);
    expect(complaints).toEqual([]);
  },
});

/** @param {Workbench} bench */
const figures = (bench) => bench.card("Today against the proposal").locator("dl");

/** @param {Workbench} bench */
const own = (bench) => bench.page.getByRole("combobox", { name: "Your autoscaler" });

/**
 * The headline and the figures, once they are final.
 * @param {Workbench} bench
 */
async function result(bench) {
  await bench.tuned();
  return { headline: await bench.verdict.textContent(), figures: await figures(bench).textContent() };
}

/** @param {Workbench} bench */
async function expectNoFigures(bench) {
  await expect(bench.card("Result")).toHaveAttribute("aria-busy", "false");
  await expect(bench.page.locator(".plot, .table")).toHaveCount(0);
  await expect(bench.page.getByRole("button", { name: /^Download/ })).toHaveCount(0);
}

test("a link keeps how the recording is read, and the accepted guess", CI, async ({ bench, page }) => {
  const files = { "load.csv": REQUESTS, "web.yaml": hpa() };
  await drop(page, files);
  await bench.button("Rates").click();
  await expect(bench.card("Recording")).toContainText("rate per 1 s");
  await bench.guess.click();
  const sent = await result(bench);
  const other = await bench.elsewhere(await bench.link());
  await expect(other.verdict).toContainText("Drop load.csv and web.yaml to see the result.");
  await expectNoFigures(other);
  await drop(other.page, files);
  expect(await result(other)).toEqual(sent);
  await expect(other.card("Recording")).toContainText("rate per 1 s");
  await expect(other.page.getByRole("alert")).toHaveCount(0);
});

test("a link keeps the chosen autoscaler and its edits, and notices other files", CI, async ({ bench, page }) => {
  const manifest = joined(hpa(), deployment(500), hpa({ name: "api", target: 60 }), deployment(250, "api"));
  await drop(page, { "cpu.csv": cpu(), "all.yaml": manifest });
  await bench.settled("cpu.csv");
  await own(bench).selectOption("api");
  await bench.button("Settings", page.getByRole("group", { name: "api" })).click();
  await bench.set("Minimum replicas", 25);
  const [sent, link] = [await result(bench), await bench.link()];

  const same = await bench.elsewhere(link);
  await drop(same.page, { "all.yaml": manifest });
  await drop(same.page, { "renamed.csv": cpu() });
  await same.settled("renamed.csv");
  expect(await result(same)).toEqual(sent);
  await expect(own(same)).toHaveValue("api");
  await expect(same.page.getByRole("alert")).toHaveCount(0);

  const other = await bench.elsewhere(link);
  await drop(other.page, { "cpu.csv": cpu(14), "all.yaml": `# Mine.\n${manifest}` });
  await expect(other.page.getByRole("alert")).toContainText([/^cpu\.csv differs/, /^all\.yaml differs/]);
  await expect(own(other)).toHaveValue("api");
});

test("a reload keeps digits that were typed without Enter", async ({ bench, page }) => {
  await drop(page, SERVICE);
  await bench.settled("cpu.csv");
  const request = page.getByRole("textbox", { name: "CPU request" });
  await request.fill("750");
  await page.reload();
  await expect(request).toHaveValue("750");
});

test("a field takes a decimal comma, and keeps an ambiguous number with a question", async ({ bench, page }) => {
  await drop(page, SERVICE);
  await bench.settled("cpu.csv");
  const request = page.getByRole("textbox", { name: "CPU request" });
  await bench.set("CPU request", "1,500");
  await expect(request).toHaveValue("1,500");
  expect(await request.evaluate((field) => field.validationMessage)).toContain("1500 or 1.5");
  await bench.set("CPU request", "250,0");
  await page.reload();
  await expect(request).toHaveValue("250");
});

test("a link has no text of a file, not even the name of the chosen column", async ({ bench, page }) => {
  const files = { "shops.csv": recording("north,south", (wave) => [wave * 900, wave * 700]), "web.yaml": hpa() };
  await drop(page, files);
  await bench.button("south").click();
  await bench.settled("shops.csv");
  const link = await bench.link();
  const json = jsonOf(link);
  expect(json).toMatch(/"name":"shops.csv","hash":"[0-9a-f]{16}"/);
  expect(json).not.toMatch(/south|north|outage|1740960000/);
  const other = await bench.elsewhere(link);
  await drop(other.page, files);
  await expect(other.card("Recording")).toContainText("south");
});

test("the files survive the guide, a second tab, a sample and Back", CI, async ({ bench, page, context }) => {
  await drop(page, SERVICE);
  await bench.settled("cpu.csv");
  const before = await result(bench);
  await page.getByRole("link", { name: "Read the guide" }).click();
  await page.getByRole("banner").getByRole("link", { name: "Workbench" }).click();
  expect(await result(bench)).toEqual(before);

  const copy = new Workbench(await context.newPage());
  await copy.page.goto(await bench.link());
  expect(await result(copy)).toEqual(before);
  await copy.button("Work week").click();
  await copy.settled("work-week.csv");
  await expect(copy.page.getByRole("main")).not.toContainText("web.yaml");
  await page.reload();
  expect(await result(bench)).toEqual(before);
  await copy.page.goBack();
  await copy.settled("cpu.csv");
  expect(await result(copy)).toEqual(before);
});

test("the download is the file that the headline names", CI, async ({ bench, page }) => {
  const manifest = (namespace) => joined(hpa({ namespace }), deployment(500));
  await drop(page, { "cpu.csv": cpu(), "hpa.yaml": manifest("staging") });
  await drop(page, { "hpa.yaml": manifest("prod") });
  await expect(bench.verdict).toContainText("Raise the CPU target of prod/web");
  for (const namespace of ["staging", "prod"]) {
    await own(bench).selectOption({ label: namespace === "prod" ? "web-2 (prod)" : "web (staging)" });
    await expect(bench.verdict).toContainText(`Raise the CPU target of ${namespace}/web`);
    expect(await bench.download("Download the new hpa.yaml")).toBe(manifest(namespace).replace(": 45", ": 50"));
  }
});

for (const [kind, files, headline] of [
  ["no recording", {}, "Drop a recording of the load of web."],
  ["a refused recording", { "empty.csv": "" }, "Drop a recording of the load of web."],
  ["an unclear recording", { "two.csv": recording("north,south", (wave) => [wave, 2 * wave]) }, "Choose above how"],
]) {
  test(`an HPA with ${kind} gets no advice from the sample`, async ({ bench, page }) => {
    await drop(page, { "web.yaml": hpa(), ...files });
    await expect(bench.verdict).toContainText(headline);
    await expectNoFigures(bench);
    await page.reload();
    await expect(bench.verdict).toContainText(headline);
  });
}

test("the sample's HPA is not replayed on the user's recording", async ({ bench, page }) => {
  await bench.button("An HPA").click();
  await expect(own(bench)).toHaveValue("shop");
  await drop(page, { "load.csv": REQUESTS });
  await bench.settled("load.csv");
  await expect(page.getByRole("main")).not.toContainText("shop");
});

test("a CPU recording asks for the request, which does not reach the next service", CI, async ({ bench, page }) => {
  await page.getByRole("button", { name: "Advanced" }).click();
  await bench.card("Recording").locator("summary").click();
  await drop(page, { "cpu.csv": cpu(48), "web.yaml": hpa() });
  await expect(bench.verdict).toContainText("How much CPU does one replica request?");
  await expectNoFigures(bench);
  await expect(page.getByRole("textbox", { name: "CPU request" })).toBeInViewport();
  await bench.set("CPU request", 500);
  await expect(figures(bench)).toContainText("Cost$95.15");

  const api = { "api.yaml": joined(hpa({ name: "api" }), deployment(250, "api")) };
  for (const files of [api, { ...api, "api.csv": `${cpu(48)}\n` }]) {
    await drop(page, files);
    await bench.settled(Object.keys(files).at(-1));
    await expect(figures(bench)).toContainText("Cost$158.38");
    await expect(bench.card("Recording")).toContainText("derived A replica requests 250m");
    await page.goBack();
    await expect(figures(bench)).toContainText("Cost$95.15");
  }
});

test("a Deployment in a file of its own counts, before or after its HPA", async ({ bench, page }) => {
  await drop(page, SERVICE);
  await bench.settled("cpu.csv");
  const whole = await result(bench);
  const [service, workload] = [{ "cpu.csv": cpu(), "web.yaml": hpa() }, { "deploy.yaml": deployment(500) }];
  for (const drops of [[service, workload], [workload, service], [{ ...service, ...workload }]]) {
    await bench.button("Flash sale").click();
    for (const files of drops) await drop(page, files);
    await bench.settled("web.yaml, deploy.yaml");
    expect(await result(bench)).toEqual(whole);
    expect(await bench.download("Download the new web.yaml")).toBe(hpa().replace(": 45", ": 50"));
  }
});

test("a link with an invalid policy opens that policy's settings, and shows no figures", async ({ bench, page }) => {
  await bench.button("Settings", page.getByRole("group", { name: "Threshold" })).click();
  await page.getByRole("textbox", { name: "Scale in below" }).fill("95");
  await page.keyboard.press("Enter");
  await expect(bench.verdict).toContainText("Threshold:");
  await expectNoFigures(bench);
  const context = await page.context().browser().newContext();
  const other = await context.newPage();
  await other.goto(await bench.link());
  await expect(other.getByRole("textbox", { name: "Scale in below" })).toBeVisible();
});

test("an export has another name than the manifest, and the report has the page's figures", async ({ bench, page }) => {
  await drop(page, SERVICE);
  await bench.settled("cpu.csv");
  await bench.tuned();
  const [file] = await Promise.all([page.waitForEvent("download"), bench.button("Download").click()]);
  expect(file.suggestedFilename()).toBe("exported-web.yaml");
  const report = await bench.download("Save report");
  const [minutes, billed, cost, , , , ready] = await bench.advised("Table of scores", "Knative");
  expect(report).toContain(`<td>${billed}</td><td>${cost}</td>`);
  expect(report).toMatch(new RegExp(`Knative</b></span></th><td[^>]*>${minutes}</td><td[^>]*>${ready}</td>`));
  expect(report).toContain(await figures(bench).getByRole("definition").first().textContent());
  expect(report).not.toMatch(/node-hours|minutes short|[Ss]hortage/);
});

test("a picture or a text is refused in the page's own terms, and changes nothing", async ({ bench, page }) => {
  const buffer = await page.screenshot();
  const text = Buffer.from("Dear team,\nplease find, as agreed, the notes.\nRegards, Ann\n");
  await bench.input.setInputFiles([
    { name: "chart.png", mimeType: "image/png", buffer },
    { name: "notes.txt", mimeType: "text/plain", buffer: text },
  ]);
  await expect(page.getByRole("alert")).toContainText([/^chart\.png is neither/, /^notes\.txt is neither/]);
  await expect(page.locator(".problems")).not.toContainText("--numbers");
  await bench.settled("flash-sale.csv");
});

test("a unit stays on one line, and the cluster is one click from the chart", async ({ bench, page }) => {
  const unit = page.locator("label", { hasText: "Added overload" }).locator(".sub");
  expect((await unit.boundingBox()).height).toBeLessThan(24);
  await page.getByRole("button", { name: "Advanced" }).click();
  await bench.tuned();
  await page.goto(await page.getByRole("link", { name: "Run this on the cluster" }).getAttribute("href"));
  await expect(page.getByText(/^HPA at 2025-06-02 1[89]:/)).toBeVisible();
});

test("entering the limit that a field already shows confirms it", async ({ bench, page }) => {
  const untested = deployment(250).replace(/, annotations: .*?}/, "").replace("}}}", "}, limits: {cpu: 500m}}}");
  await drop(page, { "cpu.csv": cpu(), "web.yaml": joined(hpa(), untested) });
  await expect(bench.verdict).toContainText("first test a pod under load");
  await expect(page.getByRole("textbox", { name: "CPU limit" })).toHaveValue("500");
  await bench.set("CPU limit", 500);
  await expect(bench.card("Recording")).toContainText("given A replica requests 250m of CPU, and is limited to 500m.");
  await bench.tuned();
  await expect(bench.verdict).not.toContainText("first test a pod under load");
});

for (const { value, fact, tag } of [
  { value: 500, fact: "is limited to 500m", tag: CI },
  { value: 400, fact: "At 400m", tag: {} },
]) {
  test(`a load test that showed ${value}m is entered below the headline`, tag, async ({ bench, page }) => {
    const field = "Most CPU that it used";
    const untested = deployment(500).replace(/, annotations: .*?}/, "");
    await drop(page, { "cpu.csv": cpu(), "web.yaml": joined(hpa(), untested) });
    await expect(bench.verdict).toContainText("first test a pod under load");
    await expect(bench.card("Result").getByRole("textbox", { name: field })).toHaveValue("");
    await bench.set(field, value);
    await expect(bench.card("Recording")).toContainText(fact);
    await bench.tuned();
    await expect(bench.verdict).toContainText(/CPU target of shop\/web|Keep shop\/web as it is: no change/);
    await expect(bench.card("Result").getByRole("textbox")).toBeHidden();
  });
}

test("a refused file leaves the result in place until the user takes a remedy", async ({ bench, page }) => {
  await drop(page, SERVICE);
  await bench.settled("cpu.csv");
  await bench.tuned();
  const headline = await bench.verdict.textContent();
  const refused = {
    "notes.txt": "Notes\n1,2,milk\n3,4\n",
    "typo.csv": REQUESTS.replace(",200", ",many"),
  };
  for (const [name, text] of Object.entries(refused)) {
    await drop(page, { [name]: text });
    await expect(page.getByRole("alert")).toContainText(name);
    await expect(bench.card("Recording")).toContainText("cpu.csv");
    await expect(bench.verdict).toHaveText(headline);
  }
  await bench.button("Skip invalid rows").click();
  await expect(bench.card("Recording")).toContainText(/typo\.csv.*Invalid rows skipped/);
});

test("the same recording with a new manifest is another service, whose report is on CPU", async ({ bench, page }) => {
  const policy = (name) => page.getByRole("group", { name, exact: true });
  await drop(page, { "cpu.csv": cpu(), "web.yaml": joined(hpa(), deployment(500)) });
  await expect(policy("web")).toBeVisible();
  await drop(page, { "cpu.csv": cpu(), "api.yaml": joined(hpa({ name: "api" }), deployment(250, "api")) });
  await expect(policy("api")).toBeVisible();
  await expect(policy("web")).toBeHidden();
  await bench.tuned();
  expect(await bench.download("Save report")).not.toMatch(/(\d|peak) requests/);
});

test("Back undoes a reset, and a double click opens a policy's settings", async ({ bench, page }) => {
  await bench.set("Start-up time", 45);
  await bench.button("Reset", bench.card("Assumptions")).click();
  await expect(page.getByRole("textbox", { name: "Start-up time" })).not.toHaveValue("45");
  await page.goBack();
  await expect(page.getByRole("textbox", { name: "Start-up time" })).toHaveValue("45");
  await bench.button("Settings").first().dblclick({ delay: 120 });
  await expect(bench.button("Settings").first()).toHaveAttribute("aria-expanded", "true");
});
