// Prints the entry points of a built package, with their exports and the members of those, for `xtask/api/npm.txt`.
// The argument is the package's folder.

import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { getCombinedModifierFlags } from "typescript/ast/utils";
import { API, ModifierFlags, ModuleKind, SymbolFlags } from "typescript/sync";

const folder = resolve(process.argv[2]);
const { exports, bin } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));

/** The declarations of an entry point. A `.wasm` or `.json` file has none. */
function declarationsOf(target) {
  const file = target.types ?? target.replace(/\.js$/, ".d.ts");
  return file.endsWith(".d.ts") ? join(folder, file) : undefined;
}

const files = Object.values(exports).map(declarationsOf).filter(Boolean);
const compiler = new API();
const program = compiler.createProgram(files, { module: ModuleKind.NodeNext, lib: ["lib.esnext.d.ts"], types: [] });
const { checker } = program.getProject();

/** Whether the package declares a member, and for its users. */
const isPublic = (member) =>
  !/^(#|__)/.test(member.name) &&
  member.declarations.some(
    (it) =>
      it.path.startsWith(join(folder, "dist")) &&
      !(getCombinedModifierFlags(it.resolve()) & ModifierFlags.NonPublicAccessibilityModifier),
  );

/** The properties of a type or of each of its alternatives, and the alternatives that are strings. */
function membersOf(type) {
  if (type.isUnionType()) return type.getTypes().flatMap(membersOf);
  if (type.isStringLiteralType()) return [JSON.stringify(type.value)];
  return type.getProperties().flatMap((member) => (isPublic(member) ? [member.name] : []));
}

function describe(exported) {
  const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  const [isValue, isType] = [symbol.flags & SymbolFlags.Value, symbol.flags & SymbolFlags.Type];
  const members = [
    ...(isValue ? membersOf(checker.getTypeOfSymbol(symbol)).map((name) => `static ${name}`) : []),
    ...(isType ? membersOf(checker.getDeclaredTypeOfSymbol(symbol)) : []),
  ];
  return [isValue ? "(value)" : "(type)", ...[...new Set(members)].sort()].join(" | ");
}

for (const name of Object.keys(bin)) console.log(`bin ${name}`);
for (const entry of Object.keys(exports).sort()) {
  const [specifier, file] = [`quorate${entry.slice(1)}`, declarationsOf(exports[entry])];
  console.log(specifier);
  if (!file) continue;
  const symbols = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
  for (const symbol of symbols.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    console.log(`${specifier} ${symbol.name}\n    ${describe(symbol)}`);
  }
}
compiler.close();
