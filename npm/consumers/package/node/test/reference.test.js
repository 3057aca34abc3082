// The API reference names every export, every public member and every error code of the installed package.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { createRequire, register } from "node:module";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

const PACKAGE = dirname(createRequire(import.meta.url).resolve("quorate/package.json"));
const REFERENCE = join(process.env.QUORATE_ROOT, "docs/reference");

// This consumer shows that the package works without its optional peers. The entry points that import one get a stub,
// or the copy that the package was type-checked with.
const asModule = (source) => `data:text/javascript,${encodeURIComponent(source)}`;
const fromBuild = (name) => pathToFileURL(join(process.env.QUORATE_ROOT, "npm/node_modules", name, "dist/index.js"));
const PROSEMIRROR = ["keymap", "model", "state", "transform", "view"].map((name) => `prosemirror-${name}`);
const EDITORS = ["@codemirror/state", "@codemirror/view", "@tiptap/core", ...PROSEMIRROR];
const PEERS = JSON.stringify({
  ws: asModule("export class WebSocket {} export class WebSocketServer {}"),
  react: asModule("export let useCallback, useMemo, useRef, useSyncExternalStore;"),
  ...Object.fromEntries(EDITORS.map((name) => [name, fromBuild(name)])),
});
register(asModule(`export const resolve = (name, context, next) => next(${PEERS}[name] ?? name, context);`));

/** The pages that describe each entry point. The rest are in `sync.md`. */
const PAGES = {
  ".": ["documents", "sets"],
  "./crdt": ["sets"],
  "./snapshot": ["documents"],
  "./codemirror": ["editors"],
  "./prosemirror": ["editors"],
  "./tiptap": ["editors"],
  "./textarea": ["editors"],
  "./react": ["editors"],
  "./raft": ["raft"],
  "./replica": ["replica"],
  "./replica/browser": ["replica"],
  "./replica/node": ["replica"],
  "./raft/browser": ["raft"],
  "./raft/node": ["raft"],
  "./autoscale": ["autoscaling", "controller"],
  "./manifests": ["autoscaling"],
  "./advise": ["autoscaling"],
  "./legacy": ["legacy"],
  "./simulation": ["simulation"],
  "./tags": ["../tag-server"],
};

/** Members that every class or function has, and those that wasm-bindgen generates. */
const BUILT_IN = /^(constructor|prototype|name|length|__.*)$/;
/** The `@protected` methods of the containers' base class. */
const PROTECTED = ["read", "write", "names", "open"];

/** The identifiers that a page has in inline code. */
async function namesIn(page) {
  const prose = (await readFile(join(REFERENCE, page), "utf8")).replaceAll(/^```.*?^```/gms, "");
  return (prose.match(/`[^`]+`/g) ?? []).flatMap((code) => code.match(/[\w-]+/g) ?? []);
}

/** The static and instance members of a class, including inherited ones. */
function membersOf(type) {
  if (typeof type !== "function" || !type.prototype || type === Error) return [];
  const statics = Object.getOwnPropertyNames(type).filter((name) => !BUILT_IN.test(name));
  const members = Object.getOwnPropertyNames(type.prototype)
    .filter((name) => name === "length" || !BUILT_IN.test(name))
    .filter((name) => type.name !== "Container" || !PROTECTED.includes(name));
  return [...statics, ...members, ...membersOf(Object.getPrototypeOf(type))];
}

const { exports } = JSON.parse(await readFile(join(PACKAGE, "package.json"), "utf8"));

for (const entry of Object.keys(exports).filter((entry) => !/\.(wasm|json)$/.test(entry))) {
  const specifier = `quorate${entry.slice(1)}`;

  test(`the reference names everything that ${specifier} exports`, async () => {
    const pages = (PAGES[entry] ?? ["sync"]).map((page) => `javascript/${page}.md`);
    const documented = (await Promise.all(pages.map(namesIn))).flat();
    const shared = { init: await namesIn("javascript/README.md"), QuorateError: await namesIn("errors.md") };
    const exported = Object.entries(await import(specifier));
    assert.ok(exported.length > 0);
    const missing = exported.flatMap(([name, value]) =>
      [name, ...membersOf(value)]
        .filter((member) => !(shared[name] ?? documented).includes(member))
        .map((member) => (member === name ? name : `${name}.${member}`)),
    );
    assert.deepEqual(missing, []);
  });
}

test("errors.md has a row for each error code, and for no other", async () => {
  const types = await readFile(join(PACKAGE, "dist/shared/error.d.ts"), "utf8");
  const page = await readFile(join(REFERENCE, "errors.md"), "utf8");
  const codes = [...types.matchAll(/^\s*\| "([a-z-]+)"/gm)].map(([, code]) => code);
  const rows = [...page.matchAll(/^\| `([a-z-]+)` \|[^|\n]+\|[^|\n]+\|$/gm)].map(([, code]) => code);
  assert.ok(codes.includes("bad-argument"));
  assert.deepEqual(rows.sort(), codes.sort());
});
