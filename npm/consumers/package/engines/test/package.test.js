// The package's storage and editors. The editors run the same cases as in Chromium.

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, writeFileSync } from "node:fs";
import { test } from "node:test";

import { build } from "esbuild";
import { serveDocuments } from "quorate/server";

import { BROWSERS, until } from "../browsers.js";
import { ROOT, pageOf, serve } from "../page.js";

const FIELDS = ["textarea", "input"];
const GROUPS = { anyEditor: [...FIELDS, "codemirror"], fields: FIELDS, codeMirror: ["codemirror"] };

// In this copy, the cases import the packed package.
cpSync(`${ROOT}/npm/consumers/documents/editors/page`, "dist", { recursive: true });
cpSync("node_modules/quorate/dist/quorate_bg.wasm", "dist/quorate_bg.wasm");
cpSync("node_modules/quorate/dist/quorate_crdt_bg.wasm", "dist/quorate_crdt_bg.wasm");
writeFileSync("dist/index.html", '<!doctype html><meta charset="utf-8"><body>');
const { RICH_TEXT_CASES } = await import("../dist/rich-text-input.js");
const pages = ["editors", "cases", "rich-text"].map((name) => `./dist/${name}.js`);
const modules = [...pages, "quorate", "quorate/indexeddb", "quorate/tabs", "quorate/websocket"];
const reexports = [...modules.map((name) => `export * from "${name}";`), 'export * as crdt from "quorate/crdt";'];
await build({
  stdin: { contents: reexports.join(""), resolveDir: process.cwd() },
  bundle: true,
  format: "esm",
  external: ["*.embedded.js"],
  outfile: "dist/main.js",
});

async function reload(page) {
  await page.open("index.html");
  await page.run(async () => void (window.main = await import(`${location.origin}/main.js`)));
}

const CASES = {
  ...RICH_TEXT_CASES,

  async "a set of `quorate/crdt` merges with one of the main module"(page) {
    const merged = await page.run(async () => {
      const { crdt, OrSet } = window.main;
      await crdt.init();
      const [small, main] = [new crdt.OrSet({ node: 1 }), new OrSet({ node: 2 })];
      small.add("é");
      main.add("a");
      small.merge(main);
      return [...small];
    });
    assert.deepEqual(merged, ["a", "é"]);
  },

  async "300 documents sync over one socket, and one of them uploads several windows"(page) {
    const limits = { clients: 1, documentsPerSocket: 300 };
    const options = { dir: mkdtempSync("documents-"), authorize: () => "write", basePath: "/", port: 0, limits };
    const server = await serveDocuments(options);
    try {
      await page.run((sharedSocket) => {
        const docs = Array.from({ length: 300 }, () => new window.main.Doc());
        const connections = docs.map((doc, name) => window.main.connect(doc, sharedSocket + name, { sharedSocket }));
        for (let part = 0; part < 20; part++) docs[299].list("l").push(crypto.getRandomValues(new Uint8Array(60_000)));
        Promise.all(connections.map((connection) => connection.saved)).then(() => (window.isSaved = true));
      }, `ws://127.0.0.1:${server.port}/team/`);
      await until(() => page.run(() => window.isSaved), "all documents are saved");
      assert.equal((await server.open("team/299")).doc.list("l").length, 20);
    } finally {
      await server.close();
    }
  },

  async "IndexedDB keeps a document over reloads"(page) {
    for (const expected of ["x", "xx"]) {
      await reload(page);
      const stored = await page.run(async () => {
        const doc = new window.main.Doc();
        const store = await window.main.storeInBrowser(doc, "notes");
        doc.text("t").insert(0, "x");
        await store.saved;
        return doc.toJSON().t;
      });
      assert.equal(stored, expected);
    }
  },

  async "typing in each editor reaches the other end of `connectTabs`"(page) {
    for (const kind of GROUPS.anyEditor) {
      await page.run(async (kind) => {
        const { Doc, connectTabs, mount } = window.main;
        window.docs = [new Doc(), new Doc()];
        for (const doc of window.docs) connectTabs(doc, kind);
        (await mount(kind, window.docs[0].text("t"))).element.id = kind;
      }, kind);
      await page.click(`#${kind}`);
      await page.type("typed");
      await until(() => page.run(() => window.docs[1].toJSON().t === "typed"), kind);
    }
  },

  async "another user's edit does not scroll a textarea to its caret"(page) {
    const offsets = await page.run(async () => {
      const frames = async () => {
        for (let frame = 0; frame < 5; frame++) await new Promise(requestAnimationFrame);
      };
      const [text] = window.main.textOf("line\n".repeat(100));
      const { element, select } = await window.main.mount("textarea", text);
      const offsets = [];
      for (const method of ["focus", "blur"]) {
        element[method]();
        select(1);
        await frames();
        element.scrollTop = 600;
        for (const position of [499, 0]) {
          await frames();
          text.insert(position, "!");
          await frames();
          offsets.push(element.scrollTop);
        }
      }
      return offsets;
    });
    assert.deepEqual(offsets, [600, 600, 600, 600]);
  },
};

for (const [name, start, program] of BROWSERS) {
  test(`the package in ${name}`, async (t) => {
    const page = pageOf(await start(program), await serve("dist"));
    t.after(page.close);
    for (const [title, check] of Object.entries(CASES)) {
      await t.test(`${name}: ${title}`, () => reload(page).then(() => check(page)));
    }
    const run = async (group, title, kind) => {
      document.body.replaceChildren();
      await window.main[group][title](kind);
    };
    for (const [group, kinds] of Object.entries(GROUPS)) {
      for (const title of await page.run((group) => Object.keys(window.main[group]), group)) {
        for (const kind of kinds) await t.test(`${name}: ${kind} ${title}`, () => page.run(run, group, title, kind));
      }
    }
  });
}
