// What a visitor does on a page, and what they see there.

import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

import { until } from "./browsers.js";

export const ROOT = resolve(process.env.QUORATE_ROOT ?? "../../../..");

/** Serves a directory on loopback until the tests end, and returns its origin. */
export async function serve(directory) {
  const module = await import(pathToFileURL(resolve(ROOT, "web/e2e/serve.mjs")));
  const server = (await module.serve(resolve(directory), 0)).unref();
  return `http://127.0.0.1:${server.address().port}`;
}

/** Returns the part of an element that its ancestors and the window leave visible. Runs in the page. */
function visiblePart(selector, text) {
  const matches = (it) => it.getClientRects().length > 0 && it.textContent.includes(text);
  const element = [...document.querySelectorAll(selector)].find(matches);
  element.scrollIntoView({ block: "nearest" });
  return new Promise((resolve) => {
    new IntersectionObserver(([entry]) => resolve(entry.intersectionRect.toJSON())).observe(element);
  });
}

/** Returns the share of a screenshot's rectangle that differs from its most frequent colour. Runs in the page. */
async function inkShare(png, { x, y, width, height }) {
  const image = Object.assign(new Image(), { src: `data:image/png;base64,${png}` });
  await image.decode();
  const context = Object.assign(document.createElement("canvas"), { width, height }).getContext("2d");
  context.drawImage(image, -x, -y);
  const pixels = new Uint32Array(context.getImageData(2, 2, width - 4, height - 4).data.buffer);
  const counts = new Map();
  for (const pixel of pixels) counts.set(pixel, (counts.get(pixel) ?? 0) + 1);
  return 1 - Math.max(...counts.values()) / pixels.length;
}

export function pageOf(browser, origin) {
  return {
    ...browser,
    async open(path) {
      await browser.goto("about:blank");
      await browser.goto(`${origin}/${path}`);
    },
    click: (selector, text = "") =>
      until(async () => {
        const { x, y, width, height } = await browser.run(visiblePart, `${selector}:not(:disabled)`, text);
        if (height > 0) await browser.click(Math.round(x + width / 2), Math.round(y + height / 2));
        return height > 0;
      }, `${selector} ${text} can be clicked`),
    shows: (selector, text = "") =>
      until(async () => (await browser.run(visiblePart, selector, text)).height > 0, `${selector} shows "${text}"`),
    /** Waits until a picture is on the screen, with at least this height and with ink in it. */
    draws: (selector, height) =>
      until(async () => {
        const [part, png] = [await browser.run(visiblePart, selector, ""), await browser.screenshot()];
        return part.height >= height && (await browser.run(inkShare, png, part)) > 0.01;
      }, `${selector} is drawn`),
  };
}
