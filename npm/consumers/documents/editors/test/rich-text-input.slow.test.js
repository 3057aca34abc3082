// Rich text in Chromium: the input that all engines get, and an input method.

import { after, test } from "node:test";

import { inputMethod, launch } from "../browser.js";
import { RICH_TEXT_CASES, openRichText } from "../page/rich-text-input.js";

const site = await launch('export * from "./page/rich-text.js";');
const tab = await site.open();
const ime = await inputMethod(tab);
after(() => site.close());

const page = {
  run: (script, parameter) => tab.evaluate(script, parameter),
  click: (selector) => tab.click(selector),
  type: (text) => tab.keyboard.type(text),
  press: (chord) => tab.keyboard.press(chord),
};

for (const [title, check] of Object.entries(RICH_TEXT_CASES)) test(title, () => check(page));

test("a composition outlasts remote typing and restyling, and is undone whole", async () => {
  const call = await openRichText(page, "ab\ncd\n", 6);
  await ime.compose("に");
  await call("remote", "insertContentAt", 1, "1");
  await call("hasText", "1ab");
  await ime.compose("にほ");
  await call("remote", "insertContentAt", 6, "2");
  await call("remote", "toggleBulletList");
  await ime.compose("にほん");
  await call("remote", "insertContent", "3");
  await ime.commit("日本");
  await call("show", 'paragraph("1ab"), bulletList(listItem(paragraph("23c日本d")))');
  await page.press("Control+z");
  await call("show", 'paragraph("1ab"), bulletList(listItem(paragraph("23cd")))');
  await page.press("Control+Shift+Z");
  await page.type("!");
  await call("show", 'paragraph("1ab"), bulletList(listItem(paragraph("23c日本!d")))');
});

test("a composition outlasts the deletion of its paragraph", async () => {
  const call = await openRichText(page, "ab\ncd\n", 2);
  await ime.compose("に");
  await call("remote", "deleteRange", { from: 0, to: 5 });
  await ime.compose("にほ");
  await ime.commit("日本");
  await call("show", 'paragraph("日本cd")');
});

test("a dragged block takes along the remote typing in it, and the other user's caret", async () => {
  const call = await openRichText(page, "first line\nsecond\nthird\n", 1);
  await call("selectNode", 0);
  await tab.mouse.move(...(await call("pointAt", 8)));
  await tab.mouse.down();
  await tab.mouse.move(...(await call("pointAt", 16)), { steps: 5 });
  await call("isDragging");
  await call("remote", "insertContentAt", 6, " long");
  await tab.mouse.move(...(await call("pointAt", 31)), { steps: 5 });
  await tab.mouse.up();
  await call("show", 'paragraph("second"), paragraph("third"), paragraph("first long line")');
  await call("remote", "insertContent", "er");
  await call("select", 1);
  await page.type("the ");
  await call("show", 'paragraph("the second"), paragraph("third"), paragraph("first longer line")');
});
