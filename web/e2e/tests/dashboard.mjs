// The dashboard as a visitor sees it, and a way to reach a moment of its run without waiting for it.
import { expect } from "@playwright/test";

/** The simulated time that passes after a button is pressed, in seconds. */
const AFTER_A_PRESS = 0.25;

/** Runs in the page, and gives each worker the number of requests that it has yet to answer. */
function countRequests() {
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (message, ...rest) {
    if (message instanceof Uint8Array) {
      if (this.unanswered === undefined) this.addEventListener("message", () => (this.unanswered -= 1));
      this.unanswered = (this.unanswered ?? 0) + 1;
    }
    postMessage.call(this, message, ...rest);
  };
}

/** Runs in the page, and presses Pause as soon as it is offered, before the next frame. @param {Element} root */
function pauseAtOnce(root) {
  window.hasPaused = false;
  new MutationObserver((_, observer) => {
    const pause = [...root.querySelectorAll("button")].find((it) => it.textContent.trim() === "Pause");
    if (!pause) return;
    observer.disconnect();
    pause.click();
    window.hasPaused = true;
  }).observe(root, { subtree: true, childList: true, characterData: true });
}

export class Dashboard {
  /** @param {import("@playwright/test").Page} page */
  constructor(page) {
    this.page = page;
    this.root = page.locator("#dashboard");
    this.sentence = this.root.locator(".say:visible");
    this.nodes = page.getByRole("list", { name: "Nodes" }).getByRole("listitem");
  }

  /** Opens the tour, and lets it play. */
  async goto(address = "/", options = {}) {
    this.prepared ??= this.page.addInitScript(countRequests);
    await this.prepared;
    await this.page.goto(address, options);
  }

  /** Opens the tour, and pauses it. */
  async open(address = "/") {
    await this.goto(address);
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
      const engine = window.quorateEngine;
      if (engine.unanswered === undefined) throw new Error("Open the dashboard with `goto` or `open`.");
      for (const request of [[0, ...varint(micros)], [1]]) engine.postMessage(Uint8Array.from(request));
      // The next answers may be those to the page's own requests.
      while (engine.unanswered > 0) {
        await new Promise((answered) => engine.addEventListener("message", answered, { once: true }));
      }
      await new Promise(requestAnimationFrame);
      await Promise.allSettled(document.getAnimations().map((it) => it.finished));
    }, Math.round(seconds * 1e6));
  }

  /** @param {number} seconds */
  async advanceTo(seconds) {
    await this.advance(seconds - (await this.time()));
  }

  /**
   * Presses a button, which resumes the run, and pauses again. The same simulated time passes on every machine.
   * @param {string | RegExp} name
   */
  async press(name) {
    await this.root.evaluate(pauseAtOnce);
    await this.button(name).click();
    await expect.poll(() => this.page.evaluate(() => window.hasPaused), "the run resumes").toBe(true);
    await this.advance(AFTER_A_PRESS);
  }

  /** Lets time pass until an element has a text. @param {import("@playwright/test").Locator} locator */
  async advanceUntil(locator, /** @type {string | RegExp} */ text) {
    for (let step = 0; step < 240 && (await locator.filter({ hasText: text }).count()) === 0; step += 1) {
      await this.advance(0.5);
    }
    await expect(locator).toContainText(text, { timeout: 1_000 });
  }
}
