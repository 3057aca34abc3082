// A store in real tabs of Chromium.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../browser.js";

const PAGE = `
  import { Doc, init } from "quorate";
  import { storeInBrowser } from "quorate/indexeddb";
  await init();
  export const doc = new Doc();
  export const store = await storeInBrowser(doc, "notes", { onError() {} });
`;

test("a tab gets what another has stored, and asks before it closes with an edit that it cannot store", async (t) => {
  const site = await launch(PAGE);
  t.after(() => site.close());
  const context = await site.browser.newContext();
  const [first, second] = [await site.open(context), await site.open(context)];
  await first.evaluate(() => window.main.doc.text("note").insert(0, "Stored"));
  await second.waitForFunction(() => window.main.doc.text("note").toString() === "Stored");

  // A browser asks only after the user has touched the page.
  await first.mouse.click(5, 5);
  await first.evaluate(() => {
    IDBObjectStore.prototype.add = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
    window.main.doc.text("note").insert(0, "Unstored. ");
  });
  const [dialog] = await Promise.all([first.waitForEvent("dialog"), first.close({ runBeforeUnload: true })]);
  assert.equal(dialog.type(), "beforeunload");
  await dialog.dismiss();
  assert.equal(await first.evaluate(() => window.main.doc.text("note").toString()), "Unstored. Stored");
});
