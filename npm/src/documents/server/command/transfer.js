// `quorate-server import` and `quorate-server export`. Neither changes its source, so servers can keep running.

import { once } from "node:events";
import { stat } from "node:fs/promises";

import { init } from "../../../node.js";
import { messageOf } from "../../sync/failures.js";
import { openStorage } from "../open-storage.js";
import { withTemporaryDoc } from "../temporary.js";
import { mergeDeletions, mergeDocument } from "./merge.js";
import { isOn, storageOf, usage } from "./settings.js";

/** @typedef {import("./settings.js").Settings} Settings */
/** @typedef {import("../storage.js").Doc} Doc */
/** @typedef {import("../storage.js").Storage} Storage */
/** @typedef {ReturnType<typeof storageOf>} Location */

const PROGRESS_MS = 2_000;

/** @param {Settings} settings */
export function importDocuments(settings) {
  if (!settings.dir || !settings.postgres) throw usage("import needs both --dir and --postgres");
  return transfer("imported", { dir: settings.dir }, storageOf(settings), settings.prefix);
}

/** @param {Settings} settings */
export async function exportDocuments(settings) {
  // As in `quorate-server export | head`.
  process.stdout.on("error", (/** @type {NodeJS.ErrnoException} */ error) => {
    if (error.code !== "EPIPE") console.error(`quorate-server: cannot write the output: ${messageOf(error)}`);
    process.exit(1);
  });
  if (settings.out && !isOn(settings, "merge")) await requireNoDocuments(settings.out, settings.prefix);
  return transfer("exported", storageOf(settings), settings.out ? { dir: settings.out } : undefined, settings.prefix);
}

/**
 * Refuses a directory with an earlier backup. Merging would delete from it whatever the source has deleted since, which
 * may be what that backup was kept for.
 *
 * @param {string} dir
 */
async function requireNoDocuments(dir, prefix = "") {
  if (!(await stat(dir).catch(() => undefined))?.isDirectory()) return;
  await init();
  const earlier = await openStorage({ dir }, () => {}, { isReadOnly: true });
  try {
    for await (const name of earlier.list(prefix.normalize("NFC"))) {
      throw usage(
        `${JSON.stringify(dir)} already has documents, such as ${JSON.stringify(name)}. Nothing was changed. ` +
          "Pass a new directory as --out. To update these documents, with the source's deletions, add --merge",
      );
    }
  } finally {
    await earlier.close();
  }
}

/**
 * Copies every document and deletion record, and continues after one that fails.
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
  const tally = new Tally(verb);
  const source = await openStorage(from, tally.warn, { isReadOnly: true });
  const target = to && (await openStorage(to, tally.warn));
  const progress = setInterval(() => console.error(`${verb} ${count(tally.copied, "document")} so far`), PROGRESS_MS);
  const copy = (/** @type {string} */ name) =>
    copyName(name, source, target, tally).catch((error) => {
      tally.warn(`${JSON.stringify(name)} was not ${verb}: ${messageOf(error)}`);
    });
  for await (const name of source.list(prefix.normalize("NFC"))) await copy(name);
  // These come last, so that a deletion during the first loop reaches the target too.
  for await (const name of target ? source.listDeleted(prefix.normalize("NFC")) : []) {
    if (!tally.withRecords.has(name)) await copy(name);
  }
  clearInterval(progress);
  await Promise.all([source.close(), target?.close()]);
  return tally.finish();
}

/**
 * @param {string} name
 * @param {Storage} source
 * @param {Storage | undefined} target
 * @param {Tally} tally
 */
function copyName(name, source, target, tally) {
  const quoted = JSON.stringify(name);
  return withTemporaryDoc(async (doc) => {
    // In this order, the records are at least as new as the document. They are copied even if it is damaged.
    const reading = source.read(name, doc);
    await reading.catch(() => {});
    const { deletions } = target ? await source.status(name) : { deletions: [] };
    if (deletions.length > 0) tally.withRecords.add(name);
    const outcomes = target ? await mergeDeletions(target, name, deletions) : [];
    if (outcomes.includes("deleted")) {
      tally.note(`${quoted} was deleted from the target, because it was deleted permanently in the source`);
    } else if (outcomes.includes("kept")) {
      const what = "the name was deleted permanently in the source, and the target's document may be from before that";
      throw new Error(`${what}. It was kept. Delete it if it is an old copy, and run the command again`);
    }
    const found = await reading;
    if (!found) return;
    if (!target) await print(name, doc);
    // With this prefix, a server of the target finds the document at the same path, even without a base path.
    const basePath = await source.basePath?.read();
    const prefix = found.prefix ?? (basePath === "/" ? undefined : basePath);
    if (!target || (await mergeDocument(target, name, { doc, prefix, deletions }))) tally.copied++;
    else tally.noteSkipped(`${quoted} was skipped, because it was deleted permanently`);
  });
}

/** Counts what a transfer did, and reports it on standard error. */
class Tally {
  #verb;
  #problems = 0;
  #skipped = 0;
  copied = 0;
  /** The names that have deletion records in the source. @type {Set<string>} */
  withRecords = new Set();

  /** @param {string} verb */
  constructor(verb) {
    this.#verb = verb;
  }

  /** @param {string} text */
  note(text) {
    console.error(`quorate-server: ${text}`);
  }

  /** @param {string} text */
  noteSkipped(text) {
    this.#skipped++;
    this.note(text);
  }

  warn = (/** @type {string} */ text) => {
    this.#problems++;
    this.note(text);
  };

  /** Returns whether all went well. */
  finish() {
    const deleted = this.withRecords.size;
    if (this.copied + deleted + this.#skipped + this.#problems === 0) {
      this.warn("found no documents. Check the source and --prefix.");
    }
    const problems = this.#problems;
    const records = deleted > 0 ? ` and the deletion records of ${count(deleted, "name")}` : "";
    const again = this.#verb === "exported" ? "again, with --merge if it has --out" : "again";
    const advice = problems > 0 ? `, with ${count(problems, "problem")}. It is safe to run the command ${again}.` : "";
    console.error(`${this.#verb} ${count(this.copied, "document")}${records}${advice}`);
    return problems === 0;
  }
}

/**
 * @param {string} name
 * @param {Doc} doc
 */
async function print(name, doc) {
  const line = JSON.stringify({ name, data: doc }, (_, value) =>
    value instanceof Uint8Array ? { $base64: value.toBase64() } : value,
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
