// The lab as a test sees it: by roles and names, as a person with a screen reader would.
import { expect, test as base } from "@playwright/test";
import { currentAddress } from "./address.mjs";

/** The parts of a panel of a few nodes. */
const MOST_PARTS = 10;

/** Lets an assertion wait as long as its test, because a busy machine can simulate for more than a minute. */
export const LONG_SIMULATION = { timeout: 0 };

/** Where the laboratory is, below the site's root. */
export const PATH = "/lab.html";

/** The label of each panel's disclosure. */
const PANELS = {
  Raft: "Replication progress",
  Tombstones: "Pruning and its cost",
  Scaling: "Load and capacity",
  Bugs: "Injected bugs",
};
/** The subject that each of the first three panels belongs to. */
const SUBJECTS = { Raft: "Elections", Tombstones: "Tombstones", Scaling: "Scaling" };

/** Makes the page open as it does for a visitor who has left Advanced open. */
export const openAdvanced = (page) =>
  page.addInitScript(() => location.protocol === "http:" && localStorage.setItem("quorate.advanced", "on"));

export class Lab {
  constructor(page, { isAdvanced = true } = {}) {
    this.prepared = isAdvanced && openAdvanced(page);
    this.page = page;
    this.complaints = [];
    page.on("console", (message) => {
      if (["error", "warning"].includes(message.type())) this.complaints.push(message.text());
    });
    page.on("pageerror", (error) => this.complaints.push(String(error)));
  }

  /** Goes to the laboratory with a query or a fragment, on the tests' server unless there is another `origin`. */
  async goto(fragment = "", { origin = "", ...options } = {}) {
    await this.prepared;
    await this.page.goto(`${origin}${PATH}${fragment}`, options);
  }

  async open(fragment = "", options = {}) {
    await this.goto(fragment, options);
    await expect(this.nodes.or(this.page.locator(".plot")).first()).toBeVisible();
    // The card, and then the timeline, follow the stage.
    await expect(this.page.locator(".timeline")).toBeAttached();
  }

  get headline() {
    return this.page.getByRole("heading", { level: 1 });
  }

  get navigation() {
    return this.page.getByRole("navigation", { name: "Laboratory" });
  }

  /** The link of the current subject. */
  get subject() {
    return this.navigation.locator("[aria-current=page]");
  }

  /** The open panel. */
  get panel() {
    return this.page.locator("#panel");
  }

  /** The button that opens and closes a panel. */
  disclosure(name) {
    return this.page.locator(".fold > button").filter({ hasText: new RegExp(`^${PANELS[name] ?? name}`) });
  }

  get nodes() {
    return this.page.getByRole("group", { name: "Nodes" }).getByRole("button", { name: /^n\d+, / });
  }

  node(name) {
    return this.page.getByRole("button", { name: new RegExp(`^${name}, `) });
  }

  get leader() {
    return this.page.getByRole("button", { name: /^n\d+, leader,/i });
  }

  /** The name of the only leader, once there is exactly one. */
  async leaderName() {
    await expect(this.leader).toHaveCount(1);
    return (await this.leader.getAttribute("aria-label")).split(",")[0];
  }

  /** Lets simulated time pass faster, by the key for it. */
  async faster(times) {
    for (let i = 0; i < times; i += 1) await this.page.keyboard.press("]");
  }

  async ensureRunning() {
    const run = this.page.getByRole("button", { name: "Run", exact: true });
    if (await run.isVisible()) await run.click();
    await expect(this.page.getByRole("button", { name: "Pause", exact: true })).toBeVisible();
  }

  /** How many events the run has had, as their disclosure counts them. */
  async events() {
    const label = await this.disclosure("Events").textContent();
    return Number(label.replace(/\D/g, ""));
  }

  /** Opens a scenario from the list, and closes the list. */
  async choose(scenario) {
    await this.setOpen("Scenario", true);
    await this.page.getByRole("combobox", { name: "Scenario" }).selectOption(scenario);
    await this.setOpen("Scenario", false);
  }

  /** Opens a scenario from the list, paused at a time in seconds. */
  async visit(scenario, title, seconds) {
    await this.choose(scenario);
    await expect(this.page).toHaveTitle(title);
    await this.moveTo(seconds);
  }

  /** Pauses, and opens the same run at another time through its address. @param {number} seconds */
  async moveTo(seconds) {
    await this.pause();
    const run = new URL(await currentAddress(this.page)).hash.replace(/&t=[\d.]+/, "");
    await this.page.evaluate((hash) => (location.hash = hash), `${run}&t=${seconds}`);
    await this.arrivedAt(seconds);
  }

  /**
   * Waits until the run stands at this time. A seek shows the moments on its way, so a check that comes earlier can
   * pass or fail by the speed of the machine.
   * @param {number} seconds
   */
  async arrivedAt(seconds) {
    // The page writes the speed after the time, and the destination of a seek as soon as that begins.
    const addressed = () => Number(/&t=([\d.]+)&speed=/.exec(this.page.url())?.[1]);
    await expect.poll(addressed).toBe(seconds);
    await expect(this.time.locator("progress")).toHaveAttribute("hidden", "", LONG_SIMULATION);
  }

  get story() {
    return this.page.getByRole("region", { name: "Story", exact: true });
  }

  get history() {
    return this.page.getByRole("region", { name: "History", exact: true });
  }

  get logs() {
    return this.page.getByRole("region", { name: "Logs and votes" });
  }

  /** Opens a step of a chapter by the name of its button. */
  async openStep(chapter, name) {
    const menu = this.story.getByLabel("Chapter");
    await menu.selectOption(chapter);
    // Until the engine answers, the steps are still those of the previous chapter.
    const index = await menu.locator(`option[value="${chapter}"]`).evaluate((option) => option.index);
    await expect(this.story).toContainText(`Chapter ${index + 1} of`);
    await expect(this.story.getByRole("listitem").first()).toHaveAttribute("aria-current", "step");
    await this.story.getByRole("list").getByRole("button", { name }).click();
    await expect(this.story.locator("[aria-current=step]").getByRole("button")).toHaveAccessibleName(name);
    await expect(this.headline).not.toContainText("One moment");
  }

  get decision() {
    return this.page.getByRole("region", { name: "Decision", exact: true });
  }

  /** Presses these buttons of the story, each once it is offered. */
  async follow(...labels) {
    const choices = this.story.locator(".actions, .answers");
    for (const name of labels) await choices.getByRole("button", { name, exact: true }).click();
  }

  /** Turns to another subject and keeps the run. */
  async explain(subject) {
    if ((await this.subject.textContent()) === subject) return;
    await this.setOpen("Scenario", true);
    await this.page.getByRole("combobox", { name: "Explain" }).selectOption(subject);
    await this.setOpen("Scenario", false);
  }

  /** Opens or closes a panel, and leaves the keys to the page. */
  async setOpen(name, isOpen) {
    const button = this.disclosure(name);
    if ((await button.getAttribute("aria-expanded")) !== String(isOpen)) await button.click();
    await this.page.evaluate(() => document.activeElement.blur());
  }

  /** Waits until the browser keeps both programs. */
  async keptForOffline() {
    const kept = () =>
      this.page.evaluate(async () => (await (await caches.open("quorate-lab")).keys()).map(({ url }) => url));
    await expect.poll(async () => (await kept()).filter((url) => url.includes(".wasm")).length).toBe(2);
  }

  async pause() {
    const pause = this.page.getByRole("button", { name: "Pause", exact: true });
    if (await pause.isVisible()) await pause.click();
    await expect(this.page.getByRole("button", { name: "Run", exact: true })).toBeVisible();
  }

  get time() {
    return this.page.getByRole("status", { name: "Simulated time" });
  }

  /** Opens a panel, and turns to its subject if it has one. It is made in parts, one with each frame. */
  async tab(name) {
    // This subject has no panel.
    if (name === "Merges") return this.explain(name);
    if (name in SUBJECTS) await this.explain(SUBJECTS[name]);
    await this.setOpen(name, true);
    await expect(this.panel).not.toBeEmpty();
    await this.page.evaluate(async (parts) => {
      for (let part = 0; part < parts; part += 1) await new Promise(requestAnimationFrame);
    }, MOST_PARTS);
  }

  /** Chooses a file with this text. */
  async give(name, text) {
    const file = { name, mimeType: "text/plain", buffer: Buffer.from(text) };
    await this.page.getByLabel("Load trace or scenario file").setInputFiles(file);
  }

  /** Opens a card of the gallery of bugs. */
  async injectBug(title = "A write dies with its leader") {
    await this.tab("Bugs");
    await this.page.getByRole("button", { name: new RegExp(`^${title}`) }).click();
  }

  /** The card of a replica on the stage. */
  card(node) {
    return this.page.getByRole("region", { name: `Card of ${node}`, exact: true });
  }

  async add(node, element) {
    const field = this.page.getByRole("textbox", { name: `Element at ${node}`, exact: true });
    await field.fill(element);
    await field.press("Enter");
  }

  async heal() {
    await this.page.getByRole("button", { name: "Heal", exact: true }).click();
  }
}

/** A test with a page that is open, and that must not complain. */
export const test = base.extend({
  lab: async ({ page }, use) => {
    const lab = new Lab(page);
    await lab.open();
    await use(lab);
    expect(lab.complaints).toEqual([]);
  },
});
