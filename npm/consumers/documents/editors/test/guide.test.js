// Two tabs and a second browser type into the editor of docs/guides/editors.md, online and offline.

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { serveDocuments } from "quorate/server";

import { inputMethod, launch } from "../browser.js";

const guide = await readFile(join(process.env.QUORATE_ROOT, "docs/guides/editors.md"), "utf8");
const [, sample] = guide.match(/```js file=editor.js\n(.*?)\n```/s);

/** Waits until every page has as many characters as were typed. Checks that they agree, and returns their text. */
async function agreed(pages, typed) {
  const texts = [];
  for (const page of pages) {
    const hasAll = (letters) => [...document.querySelector(".cm-content").textContent].sort().join("") === letters;
    await page.waitForFunction(hasAll, [...typed].sort().join(""), { polling: 20 }).catch(() => {});
    texts.push(await page.locator(".cm-content").textContent());
    assert.deepEqual([...texts.at(-1)].sort(), [...typed].sort());
    assert.equal(texts.at(-1), texts[0]);
  }
  return texts[0];
}

/**
 * Inserts an emoji sequence whole, as an emoji picker does. After a lone joiner, Chromium would move the caret past a
 * digit that another page has typed there.
 */
async function type({ keyboard }, passage) {
  for (const { segment } of new Intl.Segmenter().segment(passage)) {
    await (segment.length > 1 ? keyboard.insertText(segment) : keyboard.type(segment));
  }
}

test("all end with the same text, and no letter is lost", async (t) => {
  assert.ok(sample.split("\n").length <= 20);
  const dir = await mkdtemp(join(tmpdir(), "quorate-"));
  const options = { dir, token: "replace-this-with-a-secret", onCreate: (doc) => doc.text("notes").insert(0, "#") };
  let server = await serveDocuments({ ...options, port: 0 });
  const { port } = server;
  const site = await launch(sample.replace(/ws:\/\/[^/]+/, `ws://127.0.0.1:${port}`));
  t.after(async () => {
    await server.close();
    await rm(dir, { recursive: true });
    await site.close();
  });
  // Two tabs share a database and a broadcast channel. Another context shares only the server.
  const [own, other] = [await site.browser.newContext(), await site.browser.newContext()];
  const pages = [await site.open(own), await site.open(own), await site.open(other)];
  await agreed(pages, "#");
  for (const page of pages) await page.locator(".cm-content").click();
  const typeAtOnce = (passages) => Promise.all(pages.map((page, index) => type(page, passages[index])));

  const online = ["the😀quick", "BROWN👩‍👩‍👧FOX", "0123🇳🇴456"];
  await typeAtOnce(online);
  const first = await agreed(pages, `#${online.join("")}`);
  await pages[2].locator(".cm-remoteName", { hasText: "Ada" }).nth(1).waitFor();

  await server.close();
  for (const context of [own, other]) await context.setOffline(true);
  for (const page of pages) await page.keyboard.press("Home");
  const offline = ["jumps🦊over", "LAZY🐶DOG", "789🎉"];
  await typeAtOnce(offline);
  await agreed(pages.slice(0, 2), first + offline[0] + offline[1]);
  await agreed([pages[2]], first + offline[2]);

  // The connection returns in the middle of a composition.
  const ime = await inputMethod(pages[2]);
  await ime.compose("にほ");
  server = await serveDocuments({ ...options, port });
  for (const context of [own, other]) await context.setOffline(false);
  await pages[0].getByText(offline[2]).waitFor();
  await ime.compose("にほん");
  await ime.commit("日本");
  await pages[1].close();
  pages[1] = await site.open(own);
  const last = await agreed(pages, `${first}${offline.join("")}日本`);
  for (const passage of [...online, ...offline, "🎉日本"]) assert.ok(last.includes(passage), `${passage} in ${last}`);
});
