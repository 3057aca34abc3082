// Real input into the editors of `rich-text.js`, for every engine. These cases run in Node.

/** Opens the editors, focuses the first, and returns a function that calls `richText` in the page. */
export async function openRichText(page, contents, ...selection) {
  const call = (...all) => page.run(([name, ...parameters]) => window.main.richText[name](...parameters), all);
  await call("open", contents);
  await page.click("#pane1 .tiptap");
  await call("hasCaret");
  await page.click("#pane0 .tiptap");
  await call("select", ...selection);
  return call;
}

export const RICH_TEXT_CASES = {
  async "rich text: typing beside a remote caret, with input rules, keys and remote edits"(page) {
    const call = await openRichText(page, "", 1);
    await page.type("# Plan\n- one\ntw");
    await call("show", 'heading("Plan"), bulletList(listItem(paragraph("one")), listItem(paragraph("tw")))');
    await call("remote", "setTextSelection", 18);
    await call("remote", "liftListItem", "listItem");
    await page.type("x");
    await page.press("Backspace");
    await page.press("Backspace");
    await page.press("Control+b");
    await call("remote", "insertContentAt", 1, "A");
    await page.type("en");
    await call("show", 'heading("APlan"), bulletList(listItem(paragraph("one"))), paragraph("t", bold("en"))');
  },

  async "rich text: copying and pasting formatted blocks"(page) {
    const call = await openRichText(page, "ab\ncd\n", 2, 6);
    await page.press("Control+b");
    await page.press("Control+c");
    await call("select", 7);
    await page.press("Control+v");
    await call("show", 'paragraph("a", bold("b")), paragraph(bold("c"), "d", bold("b")), paragraph(bold("c"))');
  },

  async "rich text: the undo keys restore the selection"(page) {
    const call = await openRichText(page, "one two three\n", 5, 8);
    await page.type("2\n");
    await call("show", 'paragraph("one 2"), paragraph(" three")');
    await call("remote", "insertContentAt", 1, "X");
    await page.press("Control+z");
    await call("show", 'paragraph("Xone two three")');
    await call("hasSelected", "two");
    await page.press("Control+y");
    await page.type("!");
    await call("show", 'paragraph("Xone 2"), paragraph("! three")');
  },
};
