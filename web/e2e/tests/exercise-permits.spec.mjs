// Every permit of the form, on every subject: a student uses it on the card, and the command line grades that link.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { expect, test } from "@playwright/test";
import { currentAddress } from "./address.mjs";
import { Lab } from "./lab.mjs";

/** @typedef {import("@playwright/test").Locator} Locator */
/** @typedef {(controls: Locator) => Promise<unknown>} Step */

/** Returns the program `quorate`: the one that `cargo xtask test` has built, or else the one on `PATH`. */
function program() {
  const { QUORATE_BUILD } = process.env;
  if (!QUORATE_BUILD) return "quorate";
  const lines = readFileSync(QUORATE_BUILD, "utf8").trim().split("\n");
  const artifacts = lines.map((line) => JSON.parse(line)).filter((it) => it.executable && !it.profile.test);
  return artifacts.find((it) => it.target.name === "quorate").executable;
}

/** @type {(name: string) => Step} */
const press = (name) => (controls) => controls.getByRole("button", { name, exact: true }).click();
/** @type {(name: string | RegExp, text: string) => Step} */
const type = (name, text) => (controls) => controls.getByLabel(name, { exact: true }).fill(text);
/** @type {(name: string | RegExp, value: string) => Step} */
const choose = (name, value) => (controls) => controls.getByRole("combobox", { name }).selectOption(value);
/** @type {Step} */
const tickN1 = (controls) => controls.getByRole("checkbox", { name: "n1", exact: true }).check();
/** @type {Step} */
async function slideToTheStart(controls) {
  const slider = controls.getByRole("slider");
  await slider.fill(String(await slider.getAttribute("min")));
}

const UNREACHED = ["lost", "Z"];
const FAILOVER = ["failover_s", "5 s"];
const REPLAY = press("Replay with these settings");

/**
 * For each permit: a condition that the steps meet unless it is `UNREACHED`, and the steps.
 * @type {Record<string, [string[], ...Step[]]>}
 */
const USES = {
  Add: [["holds", "tea"], type("Element", "tea"), press("Add")],
  Remove: [["lacks", "jam"], type("Element", "jam"), press("Remove")],
  "Prune one node": [UNREACHED, press("Prune")],
  "Prune anyway": [UNREACHED, press("Prune anyway")],
  "Write a value": [["committed", "A"], press("Write a value")],
  Campaign: [UNREACHED, choose("Node", "2"), press("Campaign")],
  "Transfer leadership": [["leader", "n2"], choose("Node", "2"), press("Transfer leadership")],
  Crash: [FAILOVER, press("Crash")],
  Kill: [FAILOVER, press("Kill")],
  Restart: [["holds", "jam"], choose("Node", "2"), press("Restart")],
  "Pause and resume": [FAILOVER, press("Pause the node")],
  "Partition, go offline and heal": [FAILOVER, tickN1, press("Cut these off")],
  Isolate: [FAILOVER, press("Isolate")],
  "Cut and restore a link": [UNREACHED, press("Cut"), press("Restore")],
  "Change the load": [UNREACHED, type("Requests a second", "700"), press("Set the load"), press("Send a spike")],
  "Move the policy's slider": [UNREACHED, slideToTheStart],
  "Change the time to boot": [UNREACHED, slideToTheStart],
  "Choose the policy": [UNREACHED, choose("Policy", "hpa")],
  "Change the pruning settings": [UNREACHED, type(/Age limit/, "1"), REPLAY],
  "Change Raft's timeouts": [UNREACHED, type(/Election timeout/, "200"), REPLAY],
};

/**
 * Opens the subject's first run, adds the element jam, and crashes n2 if `hasCrash`. Returns the link to that moment.
 * @type {(page: import("@playwright/test").Page, subject: string, hasCrash: boolean) => Promise<string>}
 */
async function startOf(page, subject, hasCrash) {
  await new Lab(page, { isAdvanced: false }).open(`#${subject}`);
  await expect.poll(() => currentAddress(page)).toMatch(/#v1\..*&t=/);
  const [, encoded, time] = (await currentAddress(page)).match(/#v1\.([\w-]+)&t=([\d.]+)/) ?? [];
  const scenario = JSON.parse(inflateRawSync(Buffer.from(encoded, "base64url")).toString());
  const at = Math.round(Number(time) * 1e6);
  scenario.actions.push({ at, do: "add", node: 1, element: "jam" });
  if (hasCrash) scenario.actions.push({ at: at + 1e6, do: "crash", node: 2 });
  scenario.actions.sort((/** @type {{ at: number }} */ a, /** @type {{ at: number }} */ b) => a.at - b.at);
  scenario.until = at + 30e6;
  const changed = deflateRawSync(JSON.stringify(scenario)).toString("base64url");
  return `#v1.${changed}&t=${(at + 1e6) / 1e6}&subject=${subject}&speed=6`;
}

for (const subject of ["merges", "tombstones", "elections", "scaling"]) {
  for (const [permit, [[kind, value], ...steps]] of Object.entries(USES)) {
    test(`${subject}: the card and the command line agree after "${permit}"`, async ({ page, context }) => {
      const start = await startOf(page, subject, permit === "Restart");
      await page.goto("about:blank");
      await new Lab(page, { isAdvanced: false }).open(start);
      await press("Share")(page.locator("body"));
      await press("Set an exercise…")(page.locator("body"));
      const form = page.getByRole("dialog", { name: "Set an exercise" });
      await expect(form.locator(".permits label")).toHaveText(Object.keys(USES));
      await form.getByLabel("Task").fill("Solve it.");
      await form.getByLabel("Kind of condition 1").selectOption(kind);
      await form.getByLabel("Value of condition 1").fill(value);
      await form.getByRole("checkbox", { name: permit, exact: true }).check();
      await press("Set the exercise")(form);
      await expect(page.getByText("The exercise is set.")).toBeVisible();
      const exercise = await currentAddress(page);
      await page.close();

      const student = await context.newPage();
      await student.setViewportSize({ width: 390, height: 844 });
      const lab = new Lab(student, { isAdvanced: false });
      await lab.open(new URL(exercise).hash);
      const card = student.getByRole("region", { name: "Your turn" });
      const controls = card.getByRole("group", { name: "What you may do" });
      await expect(controls).toBeInViewport({ ratio: 1 });
      for (const step of steps) await step(controls);
      await expect.poll(() => currentAddress(student)).toContain("&exercise=");
      const isMet = kind !== UNREACHED[0];
      await expect(card.getByRole("status")).toContainText(isMet ? "Goal met" : "Not yet");
      await expect(card.getByRole("status")).toBeInViewport();

      await press("Copy link")(card);
      await expect(student.getByRole("button", { name: "Run", exact: true })).toBeVisible();
      const command = ["run", await currentAddress(student), "--exercise", exercise, "--json"];
      const { stdout, stderr, error } = spawnSync(program(), command, { encoding: "utf8" });
      expect(error ?? stderr).toBe("");
      expect(JSON.parse(stdout).answers[0].outcome).toBe(isMet ? "met" : "not_met");
      expect(lab.complaints).toEqual([]);
    });
  }
}
