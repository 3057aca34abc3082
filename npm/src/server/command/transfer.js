// `quorate-server import` and `quorate-server export`. Neither changes its source, so servers can keep running.

import { once } from "node:events";
import { stat } from "node:fs/promises";

import { init } from "../../node.js";
import { messageOf } from "../../sync/failures.js";
import { openStorage } from "../open-storage.js";
import { withTemporaryDoc } from "../temporary.js";
import { storageOf, usage } from "./settings.js";

/** @typedef {import("./settings.js").Settings} Settings */
/** @typedef {import("../storage.js").Doc} Doc */
/** @typedef {ReturnType<typeof storageOf>} Location */

const PROGRESS_MS = 2_000;

/** @param {Settings} settings */
export function importDocuments(settings) {
  if (!settings.dir || !settings.postgres) throw usage("import needs both --dir and --postgres");
  return transfer("imported", { dir: settings.dir }, storageOf(settings), settings.prefix);
}

/** @param {Settings} settings */
export function exportDocuments(settings) {
  // As in `quorate-server export | head`.
  process.stdout.on("error", (error) => {
    if (error.code !== "EPIPE") console.error(`quorate-server: cannot write the output: ${messageOf(error)}`);
    process.exit(1);
  });
  return transfer("exported", storageOf(settings), settings.out ? { dir: settings.out } : undefined, settings.prefix);
}

/**
 * Copies every document, and continues after one that fails.
 *
 * @param {string} verb
 * @param {Location} from
 * @param {Location | undefined} to Without it, the documents are printed.
 * @returns {Promise<boolean>} Whether all went well.
 */
async function transfer(verb, from, to, prefix = "") {
  if (from.dir && !(await stat(from.dir).catch(() => undefined))?.isDirectory()) {
    throw usage(`there is no directory ${JSON.stringify(from.dir)}`);
  }
  await init();
  let [copied, problems] = [0, 0];
  const warn = (/** @type {string} */ text) => {
    problems++;
    console.error(`quorate-server: ${text}`);
  };
  const source = await openStorage(from, warn, { isReadOnly: true });
  const target = to && (await openStorage(to, warn));
  const progress = setInterval(() => console.error(`${verb} ${count(copied, "document")} so far`), PROGRESS_MS);
  for await (const name of source.list(prefix.normalize("NFC"))) {
    await withTemporaryDoc(async (doc) => {
      const found = await source.read(name, doc);
      if (!found) return;
      await (target ? merge(target, name, doc, found.prefix) : print(name, doc));
      copied++;
    }).catch((error) => warn(`${JSON.stringify(name)} was not ${verb}: ${messageOf(error)}`));
  }
  clearInterval(progress);
  if (copied + problems === 0) warn("found no documents. Check the source and --prefix.");
  await Promise.all([source.close(), target?.close()]);
  const advice = problems > 0 ? `, with ${count(problems, "problem")}. It is safe to run the command again.` : "";
  console.error(`${verb} ${count(copied, "document")}${advice}`);
  return problems === 0;
}

/**
 * @param {import("../storage.js").Storage} target
 * @param {string} name
 * @param {Doc} source
 * @param {string | undefined} prefix
 */
function merge(target, name, source, prefix) {
  const fill = async (/** @type {Doc} */ doc) => {
    const missing = source.deltaSince(doc.version());
    if (missing) doc.apply(missing);
  };
  return withTemporaryDoc(async (doc) => {
    // `saved` reports both kinds of failure.
    const store = await target.open(name, doc, { fill, onError() {}, onEnd() {} });
    try {
      const recorded = prefix && (await store.recordPrefix(prefix));
      if (recorded !== prefix) throw new Error(`it belongs below ${prefix}, but the target has one below ${recorded}`);
      await fill(doc);
      await store.saved;
    } finally {
      await store.close();
    }
  });
}

/**
 * @param {string} name
 * @param {Doc} doc
 */
async function print(name, doc) {
  const line = JSON.stringify({ name, data: doc }, (_, value) =>
    value instanceof Uint8Array ? { $base64: Buffer.from(value).toString("base64") } : value,
  );
  if (!process.stdout.write(`${line}\n`)) await once(process.stdout, "drain");
}

/**
 * @param {number} number
 * @param {string} noun
 */
function count(number, noun) {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}
