// The tests of `../editors` pass with this folder's versions, and older versions cause a warning.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { registerHooks } from "node:module";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

const editors = pathToFileURL(`${process.env.QUORATE_ROOT}/npm/consumers/documents/editors/`).href;

// The imported tests must find this folder's packages, and not those beside them.
registerHooks({
  resolve(name, context, next) {
    const isFromTest = context.parentURL?.startsWith(editors) && !context.parentURL.includes("/node_modules/");
    return next(name, isFromTest && !name.startsWith(".") ? { ...context, parentURL: import.meta.url } : context);
  },
});
for (const name of ["tiptap", "plugin", "positions"]) await import(`${editors}test/rich-text-${name}.test.js`);

/** Opens an editor in a process that uses another package in place of one. */
function warningsWith(name, replacement) {
  const script = `
    import { registerHooks } from "node:module";
    import { JSDOM } from "jsdom";
    registerHooks({ resolve: (name, context, next) => next(name === "${name}" ? "${replacement}" : name, context) });
    const { window } = new JSDOM();
    for (const name of ["window", "document", "navigator"]) globalThis[name] ??= window[name];
    const { Editor, Node } = await import("@tiptap/core");
    const { Doc, init } = await import("quorate");
    const { Collaboration } = await import("quorate/tiptap");
    await init();
    const nodes = [{ name: "doc", content: "text*" }, { name: "text" }].map((it) => Node.create(it));
    new Editor({ extensions: [...nodes, Collaboration.configure({ text: new Doc().text("body") })] }).destroy();
    process.exit();`;
  return spawnSync(process.execPath, ["--input-type=module", "-e", script], { encoding: "utf8" }).stderr;
}

test("only older versions cause a warning", () => {
  assert.equal(warningsWith(), "");
  assert.match(warningsWith("@tiptap/core", "unsupported-core"), /Tiptap 2 is not supported/);
  assert.match(warningsWith("prosemirror-model", "unsupported-model"), /Upgrade it to 1.24/);
});
