// The editor bindings and React hooks in Chromium: the cases in `page`, and those that need real input events.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { inputMethod, launch } from "../browser.js";

const KINDS = ["codemirror", "textarea", "input"];
const SEEDS = Math.ceil((8 * Number(process.env.QUORATE_EFFORT ?? 5)) / 100);

const MODULES = ["editors", "cases", "random", "react", "lifecycle", "components", "random-lifecycle"];

const site = await launch(MODULES.map((name) => `export * from "./page/${name}.js";`).join(""));
const page = await site.open();
const [{ keyboard }, ime] = [page, await inputMethod(page)];
const FIELDS = ["textarea", "input"];
const groups = {
  anyEditor: KINDS,
  fields: FIELDS,
  codeMirror: ["codemirror"],
  hooks: ["React"],
  passedHistory: KINDS,
  fieldLifecycle: FIELDS,
  viewLifecycle: ["codemirror"],
  reactFields: FIELDS,
  reactCodeMirror: ["@uiw/react-codemirror"],
};
const cases = await page.evaluate(
  (groups) => groups.flatMap((group) => Object.keys(window.main[group]).map((name) => [group, name])),
  Object.keys(groups),
);
after(() => site.close());

/** Calls an export of the page, or a member of one, on an empty page. */
function run(path, ...parameters) {
  return page.evaluate(
    ([path, parameters]) => {
      document.body.replaceChildren();
      return path.reduce((parent, key) => parent[key], window.main)(...parameters);
    },
    [path, parameters],
  );
}

/** Opens a focused editor with a selection. */
async function open(...parameters) {
  const handle = await page.evaluateHandle(async ([kind, contents, ...selection]) => {
    document.body.replaceChildren();
    const [text] = window.main.textOf(contents);
    const editor = await window.main.mount(kind, text);
    editor.element.focus();
    editor.select(...selection);
    return { text, editor, cursors: [0, 1, 2, 3].map((index) => text.cursor(index)) };
  }, parameters);
  return {
    /** Edits the text. The indices refer to its initial contents. */
    splice: (...edit) =>
      handle.evaluate(({ text, cursors }, [index, length, string]) => {
        const [from, to] = [index, index + length].map((at) => text.resolve(cursors[at]));
        text.splice(from, to - from, string);
      }, edit),
    shows: (string) =>
      page.waitForFunction(([{ editor }, string]) => editor.value().includes(string), [handle, string]),
    async has(expected) {
      const [text, isShown] = await handle.evaluate(({ text, editor }) => [
        `${text}`,
        editor.value() === editor.show(`${text}`),
      ]);
      assert.deepEqual([text, isShown], [expected, true]);
    },
  };
}

for (const [group, name] of cases) {
  for (const kind of groups[group]) test(`${kind} ${name}`, () => run([group, name], kind));
}

for (const kind of KINDS) {
  for (const property of ["editsLikeAString", "keepsEveryLetter", "followsTheModel"]) {
    test(`${kind} ${property}`, async () => {
      for (let seed = 0; seed < SEEDS; seed++) await run([property], kind, seed);
    });
  }

  test(`${kind} handles the undo keys, and types after CR LF`, async () => {
    const editor = await open(kind, "a\r\nb😀", 0);
    for (const key of ["Control+End", "Backspace", "c"]) await keyboard.press(key);
    await editor.splice(0, 0, ">");
    for (const redo of ["ControlOrMeta+Shift+Z", "Control+y"]) {
      for (let press = 0; press < 2; press++) await keyboard.press("ControlOrMeta+z");
      await editor.has(">a\r\nb😀");
      await keyboard.press(redo);
      await editor.has(">a\r\nbc");
    }
  });

  test(`${kind} shows the edits of others when a composition ends without a change`, async () => {
    const editor = await open(kind, "a\nbc", 3);
    await ime.compose("に");
    await editor.splice(0, 0, "X\n");
    // CodeMirror holds only changes to the line of the composition.
    if (kind === "codemirror") await editor.shows("X");
    await ime.compose("にほ");
    await editor.splice(2, 0, "Y");
    await ime.commit("にほ");
    await editor.shows("Y");
    await editor.has("X\na\nYbにほc");
  });

  // The user composes at "ab|cd".
  const remoteEdits = [
    ["before", [0, 1, "😀"], "😀b日本!cd", "😀bcd"],
    ["on its left", [1, 1, ""], "a日本!cd", "acd"],
    ["of a new line", [1, 0, "\n"], "a\nb日本!cd", "a\nbcd"],
    ["at the same place", [2, 0, "X"], "ab日本!Xcd", "abXcd"],
    ["around it", [1, 2, ""], "a日本!d", "ad"],
  ];
  for (const [where, edit, merged, undone] of remoteEdits) {
    test(`${kind} merges a composition with a remote edit ${where}`, async () => {
      const editor = await open(kind, "abcd", 2);
      await ime.compose("に");
      await ime.compose("にほ");
      await editor.splice(...edit);
      await ime.compose("にほん");
      await ime.commit("日本");
      await keyboard.type("!");
      await editor.has(merged);
      await keyboard.press("ControlOrMeta+z");
      await editor.has(undone);
    });
  }
}

test("codemirror keeps its own history away from the text under every key", async () => {
  const editor = await open("codemirror", "hello world", 11);
  for (const key of ["Control+Backspace", "ControlOrMeta+z"]) await keyboard.press(key);
  for (const key of ["ControlOrMeta+u", "Alt+u"]) {
    for (let press = 0; press < 4; press++) {
      await keyboard.press(key);
      await editor.has("hello world");
    }
  }
});

/** Drags the first five letters of one field to the end of another, or of the same. */
async function drag(from, to) {
  const [source, target] = [from, to].map((index) => page.locator("textarea, input").nth(index));
  await source.evaluate((element) => [element.focus(), element.setSelectionRange(0, 5)]);
  const [start, end] = [await source.boundingBox(), await target.boundingBox()];
  await page.mouse.move(start.x + 12, start.y + 10);
  await page.mouse.down();
  await page.mouse.move(end.x + end.width - 20, end.y + 10, { steps: 4 });
  await page.mouse.up();
}

for (const kind of FIELDS) {
  test(`${kind} undoes a drag as one step in each field`, async () => {
    const handle = await page.evaluateHandle(async (kind) => {
      document.body.replaceChildren();
      const texts = ["hello world", "other"].map((contents) => window.main.textOf(contents)[0]);
      const editors = await Promise.all(texts.map((text) => window.main.mount(kind, text, { groupWithin: 0 })));
      return { texts, editors };
    }, kind);
    const have = async (...expected) =>
      assert.deepEqual(await handle.evaluate(({ texts }) => texts.map(String)), expected);
    const undo = (index) => handle.evaluate(({ editors }, index) => editors[index].undo(), index);
    await drag(0, 0);
    await have(" worldhello", "other");
    await undo(0);
    await have("hello world", "other");
    await drag(0, 1);
    await drag(1, 0);
    await have(" worldother", "hello");
    await undo(0);
    await have(" world", "hello");
  });

  test(`${kind} takes back a script's value in the middle of a composition`, async () => {
    const editor = await open(kind, "abcd", 2);
    await ime.compose("に");
    await page.evaluate(() => (document.activeElement.value = ""));
    await keyboard.type("!");
    await editor.has("abに!cd");
  });

  test(`${kind} keeps its text and its caret when a button resets the form`, async () => {
    const editor = await open(kind, "abcd", 2);
    await page.evaluate(() => document.forms[0].insertAdjacentHTML("beforeend", '<input type="reset">'));
    await keyboard.type("1");
    await page.click("[type=reset]");
    await page.focus(kind);
    await keyboard.type("2");
    await editor.has("ab12cd");
  });
}
