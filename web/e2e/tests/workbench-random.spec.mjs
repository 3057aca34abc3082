// Seeded random actions on the workbench. Whatever they lead to must be restorable, and must equal the command line.
import { execSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "@playwright/test";
import { Lab } from "./lab.mjs";
import { CI } from "./tags.mjs";
import { cpu, deployment, hpa, joined, recording } from "./workbench-services.mjs";
import { drop, jsonOf, Workbench } from "./workbench.mjs";

/**
 * The command of each seed, and its scores. To record them again, set `QUORATE_RECORD_WITH` to the path of `quorate`.
 * `QUORATE_SEEDS` then sets the number of seeds.
 */
const SCORES = new URL("workbench-random.json", import.meta.url);
const RECORDED = JSON.parse(readFileSync(SCORES, "utf8"));
const PROGRAM = process.env.QUORATE_RECORD_WITH;
const SEEDS = Number(process.env.QUORATE_SEEDS ?? Object.keys(RECORDED).length);
const STEPS = 12;
const ROUNDING = { maximumFractionDigits: 1, roundingMode: "halfEven", useGrouping: false };

const FILES = {
  "cpu.csv": cpu(),
  "load.csv": recording("requests", (wave) => Math.round(wave * 300)),
  "shops.csv": recording("north,south", (wave) => [Math.round(wave * 9_000), Math.round(wave * 700)]),
  "web.yaml": hpa(),
  "deploy.yaml": deployment(500),
  "api.yaml": joined(hpa({ name: "api", target: 60 }), deployment(250, "api")),
  "both.yaml": joined(hpa({ namespace: "staging" }), hpa({ namespace: "prod", target: 70 }), deployment(400)),
};

const DROPS = [
  ...Object.keys(FILES).map((name) => [name]),
  ["cpu.csv", "api.yaml"],
  ["cpu.csv", "web.yaml", "deploy.yaml"],
  ["load.csv", "both.yaml"],
  ["load.csv", "shops.csv"],
];

const OFFERS = /^(Rates|Counts|north|south|Sum of all|Add them up|Use only .*|Advise with the assumed value)$/;

const FIELDS = [
  { name: "Capacity of a replica", values: [50, 400] },
  { name: "CPU request", values: [300, 1_000] },
  { name: "Start-up time", values: [30, 300] },
  { name: "Price per replica-hour", values: [0.05, 2] },
  { name: "Fleet minimum", values: [1, 3] },
  { name: "Minimum replicas", values: [3, 6] },
];

/**
 * Returns a function that picks a random item.
 * @param {number} seed
 */
function picker(seed) {
  let state = Math.imul(seed, 0x9e37_79b1);
  return (items) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return items[(state >>> 12) % items.length];
  };
}

/**
 * Drops files, and waits until the page has taken them.
 * @param {Workbench} bench
 * @param {string[]} names
 */
async function give(bench, names) {
  await bench.page.evaluate(() => {
    window.taken = new Promise((resolve) => {
      // A message starts with the tag of its variant, which is 1 for `Reply::Dropped`.
      window.quorateWorker.addEventListener("message", ({ data }) => data[0] === 1 && resolve());
    });
  });
  await drop(bench.page, Object.fromEntries(names.map((name) => [name, FILES[name]])));
  await bench.page.evaluate(() => window.taken);
}

/**
 * The things that a user can do. One that does not apply to the page as it is does nothing.
 * @param {Workbench} bench
 * @param {ReturnType<typeof picker>} pick
 */
function actions(bench, pick) {
  const { page } = bench;
  const own = page.getByRole("combobox", { name: "Your autoscaler" });
  const dropFiles = () => give(bench, pick(DROPS));
  const answer = async () => (await pick(await page.getByRole("button", { name: OFFERS }).all()))?.click();
  const type = async () => {
    const { name, values } = pick(FIELDS);
    const settings = bench.button("Settings", page.getByRole("group", { name: await own.inputValue(), exact: true }));
    if (name === "Minimum replicas") await settings.click();
    const field = page.getByRole("textbox", { name });
    if (await field.isVisible()) {
      await field.fill(String(pick(values)));
      await field.press("Enter");
    }
    if (name === "Minimum replicas") await settings.click();
  };
  const choose = async () => own.selectOption({ label: pick(await own.getByRole("option").allTextContents()) });
  const inspect = async () => (await bench.chart.isVisible()) && bench.chart.press(pick(["+", "PageUp"]));
  const back = () => page.evaluate(() => navigation.canGoBack && new Promise((resolve) => {
    addEventListener("hashchange", () => resolve());
    history.back();
  }));
  const sample = () => bench.button("Flash sale").click();
  return [dropFiles, dropFiles, dropFiles, dropFiles, answer, answer, answer, type, type, type, choose, inspect]
    .concat([back, () => page.reload(), pick([sample, choose])]);
}

/**
 * The text and the fields of the page, without the notices of the last drop.
 * @param {Workbench} bench
 */
function shown(bench) {
  return bench.page.getByRole("main").evaluate((main) => {
    const copy = main.cloneNode(true);
    for (const button of copy.querySelectorAll('[aria-label="Dismiss"]')) button.parentElement.remove();
    const fields = [...main.querySelectorAll("input, select")];
    const values = fields.map((field) => (field.type === "checkbox" ? field.checked : field.value));
    return { text: copy.textContent.split(/(?<=\.) ?/), values };
  });
}

/**
 * Runs the printed command on the files and on the exports that it needs, and returns each policy's scores.
 * @param {Workbench} bench
 * @param {string} folder
 */
async function runCommand(bench, folder) {
  const [command, files] = [await bench.command(), { ...FILES }];
  const [, generated] = /quorate \w+ ((flash-sale|sum)\.csv)/.exec(command) ?? [];
  if (generated) files[generated] = await bench.download("Save as CSV");
  const card = bench.card("Export");
  for (const [file, name] of command.matchAll(/exported-(\S+)\.json/g)) {
    await card.getByRole("combobox").selectOption(name);
    await bench.button("JSON").click();
    if (await card.getByRole("checkbox").isVisible()) await card.getByRole("checkbox").uncheck();
    await expect(card).toContainText(file);
    files[file] = await bench.download("Download");
  }
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const env = { ...process.env, PATH: `${dirname(PROGRAM)}:${process.env.PATH}` };
  const { policies } = JSON.parse(execSync(`${command} --json`, { cwd: folder, env, stdio: "pipe" }));
  const format = new Intl.NumberFormat("en", ROUNDING);
  return policies.map(({ under_provisioned_min: minutes, node_hours: hours, flips, largest_fleet: largest }) =>
    [format.format(minutes), Math.round(hours * 10) / 10, flips, largest].join(" "));
}

for (let seed = 1; seed <= SEEDS; seed += 1) {
  test(`random actions can be restored, shared and run as a command: seed ${seed}`, seed === 3 ? CI : {}, async ({
    page,
  }, info) => {
    const [{ complaints }, bench, pick] = [new Lab(page), new Workbench(page), picker(seed)];
    await bench.advance();
    await bench.open();
    const choices = actions(bench, pick);
    for (let step = 0; step < STEPS; step += 1) {
      await pick(choices)();
      await bench.replayed();
    }
    const link = await bench.link();

    // A fresh profile has seen none of the earlier files, so it shows whether one of them left a trace.
    const other = await bench.elsewhere(link);
    const named = Object.keys(FILES).filter((name) => jsonOf(link).includes(`"name":"${name}"`));
    for (const name of named) await give(other, [name]);
    for (const each of [bench, other]) await expect(each.button("Cancel tuning")).toBeHidden();
    await expect(async () => expect(await shown(other)).toEqual(await shown(bench))).toPass({ timeout: 60_000 });
    const expected = await shown(other);
    await other.page.context().close();

    await page.reload();
    await expect.poll(() => shown(bench)).toEqual(expected);

    const hasScores = await bench.card("Scores").isVisible();
    const scores = (await bench.scores()).map(({ minutes, hours, flaps, largest }) => [minutes, hours, flaps, largest]);
    const outcome = hasScores ? { command: await bench.command(), scores: scores.map((row) => row.join(" ")) } : null;
    if (PROGRAM) {
      RECORDED[seed] = outcome && { command: outcome.command, scores: await runCommand(bench, info.outputPath()) };
      const all = { ...JSON.parse(readFileSync(SCORES, "utf8")), [seed]: RECORDED[seed] };
      writeFileSync(SCORES, `${JSON.stringify(all, null, 2)}\n`);
    }
    expect(outcome).toEqual(RECORDED[seed]);
    expect(complaints).toEqual([]);
  });
}
