// The browser restores the fields of a form when the user comes back to a page. That must not change the text.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../browser.js";

// The second script holds the parser until the fields are bound. The browser restores them when parsing ends.
const BODY = `<form><textarea name="a"></textarea><input name="b"><input name="unbound"></form>
  <script type="module" async src="/main.js"></script><script src="/held"></script>`;

const SOURCE = `
  import { bindTextarea } from "quorate/textarea";
  import { textOf } from "./page/editors.js";
  window.texts = ["a", "b"].map((name) => {
    const [text] = textOf(sessionStorage.contents ?? "old");
    bindTextarea(text, document.forms[0][name]);
    return text;
  });`;

test("a restored form changes no text", async (t) => {
  const site = await launch(SOURCE);
  t.after(() => site.close());
  const page = await site.browser.newPage();
  await page.route("**/form", (route) => route.fulfill({ contentType: "text/html", body: BODY }));
  await page.route("**/held", async (route) => {
    await page.waitForFunction(() => window.texts, null, { polling: 20 });
    await route.fulfill({ body: "" });
  });
  await page.goto(`${site.origin}/form`);
  for (const name of ["a", "b", "unbound"]) await page.fill(`[name=${name}]`, "typed");
  await page.evaluate(() => (sessionStorage.contents = "new"));
  await page.goto(site.origin);
  await page.goBack();
  await page.waitForFunction(() => document.forms[0].unbound.value === "typed");
  const contents = await page.evaluate(() => {
    const shown = ["a", "b"].map((name) => document.forms[0][name].value);
    for (const text of window.texts) text.insert(0, ">");
    return [...shown, ...window.texts.map(String)];
  });
  assert.deepEqual(contents, ["new", "new", ">new", ">new"]);
});
