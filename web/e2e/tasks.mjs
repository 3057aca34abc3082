// The longest task of the page's thread after each thing that a user does, from a trace of the browser.
//
//   cargo xtask build && cd web/e2e && npm ci && npm run tasks
//
// The clock also counts the time in which the thread waits for a core. The time on the processor is the page's work.
import { chromium, expect } from "@playwright/test";
import { atRest, LAUNCH } from "./browser.mjs";
import { scenario } from "./fleet.mjs";
import { DIST, serveSlowly } from "./serve.mjs";
import { Lab, openAdvanced, PATH } from "./tests/lab.mjs";

const PORT = 4177;
const ADDRESS = `http://127.0.0.1:${PORT}${PATH}`;
const ROUNDS = 3;
/** For how many frames the page is watched after an action. */
const FRAMES = 80;
const TEN_TIMES = "7";

const server = await serveSlowly(DIST, PORT, 20);
const browser = await chromium.launch(LAUNCH);

/** For each run, what was done to it, with the longest task in milliseconds. */
const results = new Map();

/** Does something, and notes the longest task until some frames after it. */
async function watch(page, run, name, act) {
  await browser.startTracing(page, { categories: ["toplevel"] });
  await act();
  await page.evaluate(async (count) => {
    for (let frame = 0; frame < count; frame += 1) await new Promise(requestAnimationFrame);
  }, FRAMES);
  const events = JSON.parse(await browser.stopTracing()).traceEvents;
  const thread = ({ pid, tid }) => `${pid} ${tid}`;
  const main = new Set(events.filter(({ args }) => args?.name === "CrRendererMain").map(thread));
  const tasks = events.filter((event) => event.name.endsWith("RunTask") && main.has(thread(event)));
  const longest = (key) => Math.round(tasks.reduce((most, task) => Math.max(most, task[key] ?? 0), 0) / 1_000);
  results.set(run, [...(results.get(run) ?? []), { name, clock: longest("dur"), work: longest("tdur") }]);
}

/** A page with a run of this scenario, and ways to act on it that are watched. */
async function open(run, text) {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await atRest(browser);
  await openAdvanced(page);
  await watch(page, "a first visit", "the start", () => page.goto(ADDRESS));
  const file = { name: "scenario.json", mimeType: "application/json", buffer: Buffer.from(text) };
  await page.getByLabel("Load trace or scenario file").setInputFiles(file);
  await expect(page).toHaveTitle(new RegExp(`^${JSON.parse(text).name}`));
  const click = async (role, name) => {
    // Looking for it is work on that thread, too.
    const target = page.getByRole(role, { name: new RegExp(`^${name}\\b(?! n\\d| the)`) }).first();
    await target.scrollIntoViewIfNeeded();
    const box = await target.boundingBox();
    await watch(page, run, name, () => page.mouse.click(box.x + box.width / 2, box.y + box.height / 2));
  };
  const press = (key) => watch(page, run, `key ${key}`, () => page.keyboard.press(key));
  const lab = new Lab(page);
  const save = async (name) => {
    await lab.tab("Scenario");
    await watch(page, run, name, () => page.evaluate(chooseToSave, name));
  };
  await click("button", "Diagram");
  return { page, lab, click, press, save, time: page.getByRole("status", { name: "Simulated time" }) };
}

function chooseToSave(name) {
  const menu = document.querySelector("select[aria-label=Save]");
  menu.value = name;
  menu.dispatchEvent(new Event("change"));
}

async function fiftyNodes() {
  const { page, lab, click, press, save } = await open("50 nodes at 10 ×", scenario(7, 50, { until: 3_000e6 }));
  await page.getByRole("slider", { name: "Speed" }).fill(TEN_TIMES);
  await expect(page.getByRole("group", { name: "Nodes" }).getByRole("button")).toHaveCount(50, { timeout: 60_000 });
  const panels = [
    ["Merges", "Replicas"], ["Tombstones", "Pruning"], ["Scaling", "Load and"], ["Scaling", "Invariants"],
    ["Scaling", "Events"], ["Scaling", "All chapters"], ["Scaling", "Injected bugs"], ["Elections", "Replication"],
  ];
  for (const [subject, panel] of panels) {
    await lab.explain(subject);
    await click("button", panel);
    await press("t");
  }
  for (const name of ["stage.svg", "stage.png", "timeline.svg", "timeline.png"]) await save(name);
  for (const name of ["n2", "Partition", "Table", "Table", "Pause", "To the start"]) await click("button", name);
  await page.close();
}

async function hoursOfFaults() {
  const faults = { crash_interval: 3e6, crash_time: 1e6, pause_interval: 3e6 };
  const text = scenario(5, 5, { until: 7_200e6, faults });
  const { page, click, press, save, time } = await open("two hours of random faults", text);
  await click("button", "To the end");
  await expect(time).toContainText("2:00:00", { timeout: 300_000 });
  await click("button", "Whole run");
  await save("timeline.svg");
  for (const name of ["To the start", "To the end"]) await click("button", name);
  await click("slider", "Simulated time");
  // The page refuses an action while it seeks.
  await expect(page.getByRole("progressbar", { name: "Seek" })).toBeHidden({ timeout: 300_000 });
  await click("button", "Partition");
  for (const key of ["ControlOrMeta+z", "ControlOrMeta+Shift+z", "t"]) await press(key);
  await click("button", "Other branch");
  await page.close();
}

for (let round = 0; round < ROUNDS; round += 1) {
  await fiftyNodes();
  await hoursOfFaults();
}
for (const [run, all] of results) {
  const worst = (key) => {
    const [first] = all.toSorted((a, b) => b[key] - a[key]);
    return `${first[key]} ms (${first.name})`;
  };
  const long = all.filter(({ clock }) => clock > 50).length;
  console.log(`| ${run} | ${all.length} | ${worst("work")} | ${worst("clock")} | ${long} |`);
}
if (process.argv.includes("all")) console.table([...results.values()].flat());
await browser.close();
server.close();
