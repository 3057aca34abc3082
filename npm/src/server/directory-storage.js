// The server's storage on a local disk: one directory for each document.

import { randomUUID } from "node:crypto";
import { mkdir, readFile, readdir, rm, rmdir, writeFile } from "node:fs/promises";
import { basename, join, resolve } from "node:path";

import { Directory, JOURNAL } from "../disk/directory.js";
import { DirectoryLog, loadJournal } from "../sync/directory-log.js";
import { IDS_FILE } from "../sync/ids.js";
import { Writer } from "../sync/writer.js";
import { directoryOf, exists, nameOf } from "./directory-names.js";
import { withTemporaryDoc } from "./temporary.js";

/** Holds the path prefix under which clients first opened the document. */
const PREFIX_FILE = "prefix";
/** Holds the document's name, if it is too long for the directory's. */
const NAME_FILE = "name";

/**
 * @param {string} dir
 * @param {(text: string) => void} warn
 * @returns {import("./storage.js").Storage}
 */
export function directoryStorage(dir, warn) {
  const root = resolve(dir);
  return {
    async open(name, doc, { fill, onError }) {
      const directory = await Directory.open(await directoryOf(root, name));
      try {
        await prepare(directory, name, fill);
      } catch (error) {
        await directory.close();
        throw error;
      }
      return storeOf(directory, await DirectoryLog.open(doc, directory, { onError, lendsIds: true }));
    },
    async read(name, doc) {
      const path = await directoryOf(root, name);
      const journal = await readFile(join(path, JOURNAL)).catch(ifMissing);
      if (!journal) return undefined;
      const writer = new Writer(doc, { layout: "log", onPending() {} });
      loadJournal(writer, path, journal);
      writer.close();
      return { prefix: await readPrefix(path) };
    },
    async *list(prefix) {
      const names = (await namesIn(root, warn)).filter((name) => name.startsWith(prefix));
      yield* names
        .map((name) => Buffer.from(name))
        .sort(Buffer.compare)
        .map(String);
    },
    delete: async (name) => erase(await directoryOf(root, name)),
    async check() {
      const probe = join(root, `.health-${randomUUID()}`);
      await mkdir(root, { recursive: true });
      await writeFile(probe, "probe").finally(() => rm(probe, { force: true }));
    },
    async close() {},
  };
}

/**
 * Writes the files of a new document. The document exists once its journal does.
 *
 * @param {Directory} directory
 * @param {string} name
 * @param {import("./storage.js").StoreHooks["fill"]} fill
 */
async function prepare(directory, name, fill) {
  const { path } = directory;
  if (nameOf(basename(path)) !== name && !(await exists(path, NAME_FILE))) await directory.replace(NAME_FILE, name);
  if (!fill || (await exists(path, JOURNAL))) return;
  await withTemporaryDoc(async (doc) => {
    await fill(doc);
    const writer = new Writer(doc, { layout: "log", onPending() {} });
    writer.loadLog(new Uint8Array());
    await directory.replace(JOURNAL, writer.next()?.bytes ?? "");
  });
}

/**
 * @param {Directory} directory
 * @param {DirectoryLog} log
 * @returns {import("./storage.js").Store}
 */
function storeOf(directory, log) {
  /** @type {Promise<string> | undefined} */
  let recorded;
  return {
    ids: log.ids,
    get saved() {
      return log.saved;
    },
    async refresh() {},
    recordPrefix(prefix) {
      return (recorded ??= readOrWritePrefix(directory, prefix).catch((error) => {
        recorded = undefined;
        throw error;
      }));
    },
    async close() {
      await recorded?.catch(() => {});
      await log.close();
    },
  };
}

/**
 * @param {string} root
 * @param {(text: string) => void} warn
 */
async function namesIn(root, warn) {
  const names = [];
  for (const entry of (await readdir(root, { withFileTypes: true }).catch(ifMissing)) ?? []) {
    const path = join(root, entry.name);
    if (entry.isFile() || entry.name === "lost+found" || !(await exists(path, JOURNAL))) continue;
    const name = nameOf(entry.name) ?? (await readFile(join(path, NAME_FILE), "utf8").catch(ifMissing));
    if (name !== undefined && (await directoryOf(root, name)) === path) names.push(name);
    else
      warn(`skipped ${path}, because no document name leads there. Open the document once, or rename the directory.`);
  }
  return names;
}

/** @param {string} path */
async function erase(path) {
  if (!(await exists(path, JOURNAL))) return false;
  const directory = await Directory.open(path);
  try {
    // The IDs go first: after a crash in between, a new document must not lend them.
    for (const file of [IDS_FILE, JOURNAL, PREFIX_FILE]) await directory.remove(file);
    for (const entry of await readdir(path, { withFileTypes: true })) {
      if (entry.isFile()) await directory.remove(entry.name);
    }
  } finally {
    await directory.close();
  }
  // It is not empty if another process has just created the document again.
  await rmdir(path).catch(() => {});
  return true;
}

/** @param {string} path */
async function readPrefix(path) {
  return (await readFile(join(path, PREFIX_FILE), "utf8").catch(ifMissing))?.trim() || undefined;
}

/**
 * @param {Directory} directory
 * @param {string} prefix
 */
async function readOrWritePrefix(directory, prefix) {
  const recorded = await readPrefix(directory.path);
  if (recorded) return recorded;
  await directory.replace(PREFIX_FILE, `${prefix}\n`);
  return prefix;
}

/** @param {NodeJS.ErrnoException} error */
function ifMissing(error) {
  if (error.code !== "ENOENT") throw error;
  return undefined;
}
