// What a user reads first: the descriptions and examples in an editor, and the samples of the README and the home page.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { copyFile, readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";

// The descriptions and examples must also work in the oldest supported compiler.
import ts from "typescript-5.9";

import { complaints } from "../compile.js";

const PACKAGE = resolve("node_modules/quorate");
const KERNELS = ["./crdt", "./replica", "./raft", "./autoscale"];

const { exports } = JSON.parse(await readFile(join(PACKAGE, "package.json"), "utf8"));
const declarations = Object.entries(exports)
  .filter(([entry]) => !/\.(wasm|json)$/.test(entry))
  .map(([entry, target]) => [entry, join(PACKAGE, target.types ?? target.replace(/\.js$/, ".d.ts"))]);
const program = ts.createProgram(
  declarations.map(([, file]) => file),
  { module: ts.ModuleKind.NodeNext, lib: ["lib.es2022.d.ts"], types: [] },
);
const checker = program.getTypeChecker();

/** Every export of every entry point. */
const all = declarations.flatMap(([entry, file]) =>
  checker
    .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))
    .map((symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol))
    .map((symbol) => ({ entry, symbol, name: `${entry} ${symbol.name}` })),
);
/** The classes, functions and constants. */
const exported = all.filter(({ symbol }) => symbol.flags & ts.SymbolFlags.Value);
const kernelClasses = exported.filter(
  ({ entry, symbol }) => KERNELS.includes(entry) && symbol.flags & ts.SymbolFlags.Class,
);

const isDescribed = (symbol) => ts.displayPartsToString(symbol.getDocumentationComment(checker)).trim() !== "";

const examplesOf = (symbol) =>
  symbol
    .getJsDocTags(checker)
    .filter(({ name }) => name === "example")
    .map(({ text }) => ts.displayPartsToString(text));

const examples = [...new Set(exported.flatMap(({ symbol }) => examplesOf(symbol)))];

const readme = await readFile(join(PACKAGE, "README.md"), "utf8");
const readmeSamples = Array.from(readme.matchAll(/^```[jt]s\n(.*?)^```/gms), ([, code]) => code);

const page = await readFile(join(process.env.QUORATE_ROOT, "index.html"), "utf8");
const textOf = (html) => html.replaceAll(/<[^>]*>/g, "").replaceAll("&gt;", ">");
const pageSamples = Array.from(
  page.matchAll(/<div class="for-javascript">.*?<code>(.*?)<\/code>.*?<samp>(.*?)<\/samp>/gs),
  ([, code, output]) => ({ code: textOf(code), output: textOf(output) }),
);

/** Runs a TypeScript module in Node, and resolves with what it printed. */
async function printed(code) {
  const script = ts.transpile(code, { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ES2022 });
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", script]);
  return stdout.trim();
}

test("every exported class and function has a description", () => {
  assert.ok(exported.length > 80, `only ${exported.length} exports were found`);
  assert.deepEqual(
    exported.filter(({ symbol }) => !isDescribed(symbol)).map(({ name }) => name),
    [],
  );
});

test("types, overloads and the functions of `shared` keep their descriptions", () => {
  const find = (name) => all.find((it) => it.name === name).symbol;
  const membersOf = (name) => checker.getTypeOfSymbol(find(name));
  assert.ok([find(". Change"), find(". TextDelta"), ...membersOf(". shared").getProperties()].every(isDescribed));
  const open = checker.getTypeOfSymbol(membersOf("./raft/node RaftNode").getProperty("open"));
  const [streaming, whole] = open.getCallSignatures().map((it) => it.getDocumentationComment(checker)[0].text);
  assert.match(streaming, /streams its snapshots/);
  assert.doesNotMatch(whole, /streams its snapshots/);
});

test("every class of the three kernels has an example, and each of its members a description", () => {
  assert.ok(kernelClasses.length >= 9);
  const missing = kernelClasses.flatMap(({ symbol, name }) => {
    const types = [checker.getTypeOfSymbol(symbol), checker.getDeclaredTypeOfSymbol(symbol)];
    const members = types
      .flatMap((type) => type.getProperties())
      .filter((member) => member.declarations?.some((it) => it.getSourceFile().fileName.startsWith(PACKAGE)))
      // `wasm-bindgen` writes the declarations of `free` and `Symbol.dispose`.
      .filter((member) => !/^(#|__@dispose|free$|name$)/.test(member.name));
    const undescribed = members.filter((member) => !isDescribed(member)).map((member) => `${name}.${member.name}`);
    return examplesOf(symbol).length > 0 ? undescribed : [name, ...undescribed];
  });
  assert.deepEqual(missing, []);
});

test("each example prints what its comments say", async () => {
  for (const example of examples) {
    const expected = Array.from(example.matchAll(/console\.log\(.*; \/\/ (.*)/g), ([, line]) => line);
    assert.ok(expected.length > 0, example);
    assert.equal(await printed(example), expected.join("\n"), example);
  }
});

test("each of the three samples of the home page prints the output below it", async () => {
  assert.equal(pageSamples.length, 3);
  for (const { code, output } of pageSamples) assert.equal(await printed(code), output);
});

// The suite `manual` runs the samples of the README.
test("the examples and samples compile as strict TypeScript", async () => {
  assert.ok(readmeSamples.length >= 4);
  const programs = [...examples, ...readmeSamples, ...pageSamples.map(({ code }) => code)];
  assert.equal(await complaints("typescript", programs, { lib: ["es2022", "dom"] }), "");
});

test("the example with five workers compiles as strict TypeScript", async () => {
  const files = ["member.js", "page.js"].map((name) => resolve(`cluster-${name}`));
  const from = join(process.env.QUORATE_ROOT, "npm/examples/cluster");
  await Promise.all(["member.js", "page.js"].map((name, at) => copyFile(join(from, name), files[at])));
  const options = { checkJs: true, allowJs: true, strict: true, noEmit: true, types: [] };
  const example = ts.createProgram(files, { ...options, module: ts.ModuleKind.NodeNext });
  const messages = ts.getPreEmitDiagnostics(example).map((it) => ts.flattenDiagnosticMessageText(it.messageText, " "));
  assert.deepEqual(messages, []);
});
