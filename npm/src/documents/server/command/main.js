#!/usr/bin/env node
// The command `quorate-server`.

import { readFile } from "node:fs/promises";

import { QuorateError } from "../../../shared/error.js";
import { messageOf } from "../../sync/failures.js";
import { serve } from "./serve.js";
import { HELP, readSettings } from "./settings.js";
import { exportDocuments, importDocuments } from "./transfer.js";

const COMMANDS = { serve, import: importDocuments, export: exportDocuments };

try {
  const { command, settings } = readSettings(process.argv.slice(2), process.env);
  if (command === "help") {
    console.log(HELP);
  } else if (command === "version") {
    console.log(JSON.parse(await readFile(new URL("../../../../package.json", import.meta.url), "utf8")).version);
  } else {
    process.exitCode = (await COMMANDS[command](settings)) ? 0 : 1;
  }
} catch (error) {
  console.error(`quorate-server: ${messageOf(error)}`);
  process.exitCode = error instanceof QuorateError && error.is("bad-argument") ? 2 : 1;
}
// The hooks may have left timers or connections of their own open.
process.stdout.write("", () => process.stderr.write("", () => process.exit()));
