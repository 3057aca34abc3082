// The dashboard as a visitor sees it, and a way to reach a moment of its run without waiting for it.
import { expect } from "@playwright/test";

export class Dashboard {
  /** @param {import("@playwright/test").Page} page */
  constructor(page) {
    this.page = page;
    this.root = page.locator("#dashboard");
    this.sentence = this.root.locator(".say:visible");
    this.nodes = page.getByRole("list", { name: "Nodes" }).getByRole("listitem");
  }

  /** Opens the tour, and pauses it. */
  async open(address = "/") {
    await this.page.goto(address);
    await this.started();
    await this.pause();
  }

  async started() {
    await expect(this.root.getByRole("button", { name: /^(Pause|Play)$/ })).toBeVisible();
  }

  /** @param {string | RegExp} name */
  button(name) {
    return this.root.getByRole("button", { name, exact: true });
  }

  /** @param {string} name */
  tile(name) {
    return this.root.getByRole("group", { name });
  }

  /** The simulated time in seconds, as the links to the laboratory have it. */
  async time() {
    const href = await this.tile("Merges").getByRole("link").getAttribute("href");
    return Number(/&t=([\d.]+)/.exec(href ?? "")?.[1]);
  }

  async pause() {
    if (await this.button("Pause").isVisible()) await this.button("Pause").click();
    await expect(this.button("Play")).toBeVisible();
    await this.advance(0);
  }

  /** Lets time pass in a paused run, by the requests `Advance` and `Look` of the page. @param {number} seconds */
  async advance(seconds) {
    await this.page.evaluate(async (micros) => {
      const varint = (it) => (it < 128 ? [it] : [128 + (it % 128), ...varint(Math.floor(it / 128))]);
      for (const request of [[0, ...varint(micros)], [1]]) {
        window.quorateEngine.postMessage(Uint8Array.from(request));
        await new Promise((answered) => window.quorateEngine.addEventListener("message", answered, { once: true }));
      }
      await new Promise(requestAnimationFrame);
      await Promise.allSettled(document.getAnimations().map((it) => it.finished));
    }, Math.round(seconds * 1e6));
  }

  /** @param {number} seconds */
  async advanceTo(seconds) {
    await this.advance(seconds - (await this.time()));
  }

  /** Presses a button, which resumes the run, and pauses again. @param {string | RegExp} name */
  async press(name) {
    await this.button(name).click();
    await expect(this.button("Pause")).toBeVisible();
    await this.pause();
  }

  /** Lets time pass until an element has a text. @param {import("@playwright/test").Locator} locator */
  async advanceUntil(locator, /** @type {string | RegExp} */ text) {
    for (let step = 0; step < 240 && (await locator.filter({ hasText: text }).count()) === 0; step += 1) {
      await this.advance(0.5);
    }
    await expect(locator).toContainText(text, { timeout: 1_000 });
  }
}
