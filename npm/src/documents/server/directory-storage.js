// The server's storage on a local disk: one directory for each document.

import { randomBytes, randomUUID } from "node:crypto";
import { mkdir, open, readFile, readdir, rm } from "node:fs/promises";
import { basename, join, resolve } from "node:path";

import { Directory, JOURNAL } from "../../shared/disk/directory.js";
import { requireUnlocked } from "../../shared/disk/lock.js";
import { DirectoryLog, loadJournal } from "../sync/directory-log.js";
import { messageOf, storageAdvice } from "../sync/failures.js";
import { Writer } from "../sync/writer.js";
import { adoptRecord, deleteStored } from "./deletion-records.js";
import { StoredBasePath } from "./directory-base-path.js";
import { settle, statusOf, writeRecords } from "./directory-deletions.js";
import { NAME_FILE, directoryOf, exists, ifMissing, nameOf } from "./directory-names.js";
import { DirectoryQueues } from "./directory-queue.js";
import { withFirstContents } from "./first-contents.js";
import { scheduleLoad, scheduleWrite } from "./scheduler.js";
import { withTemporaryDoc } from "./temporary.js";

/** Holds the path prefix under which clients first opened the document. */
const PREFIX_FILE = "prefix";
/** A file system may keep a smaller file in its inode, even when it has no free block. */
const PROBE_BYTES = 4_096;

/**
 * @param {string} dir
 * @param {(text: string) => void} warn
 * @returns {import("./storage.js").Storage}
 */
export function directoryStorage(dir, warn) {
  const root = resolve(dir);
  /** The directories that did not open because another process had them. @type {Set<string>} */
  const contested = new Set();
  const hasJournal = (/** @type {string} */ path) => exists(path, JOURNAL);
  const queues = new DirectoryQueues({ root, merge, list: (prefix) => namesIn(root, prefix, hasJournal, () => {}) });
  const basePath = new StoredBasePath(root);
  return {
    queues,
    basePath,
    async open(name, doc, { fill, onError }) {
      const path = await directoryOf(root, name);
      const directory = await Directory.open(path).catch((error) => {
        if (error.code === "directory-in-use") contested.add(path);
        throw error;
      });
      contested.delete(path);
      await basePath.save();
      const status = await prepare(directory, name, fill).catch(async (error) => {
        await directory.close();
        throw error;
      });
      afterEachWrite(directory, () => queues.changed(name));
      const scheduler = { scheduleLoad, scheduleWrite };
      const onPruneError = (/** @type {unknown} */ error) =>
        warn(`cannot erase deleted data in ${path} (${messageOf(error)}). ${storageAdvice(error)}`);
      const log = await DirectoryLog.open(doc, directory, { onError, onPruneError, lendsIds: true, scheduler });
      if (!status.exists) queues.changed(name);
      return storeOf(directory, log, status.deletions);
    },
    async read(name, doc) {
      const path = await directoryOf(root, name);
      return (await readInto(doc, path)) ? { prefix: await readPrefix(path) } : undefined;
    },
    async find(name) {
      const path = await directoryOf(root, name);
      const { exists: isStored, deletions } = await statusOf(path);
      return isStored || deletions.length > 0 ? { prefix: await readPrefix(path) } : undefined;
    },
    list: (prefix) => namesIn(root, prefix, hasJournal, warn),
    listDeleted: (prefix) => namesIn(root, prefix, async (path) => (await statusOf(path)).deletions.length > 0, warn),
    status: async (name) => statusOf(await directoryOf(root, name)),
    async delete(name) {
      const path = await directoryOf(root, name);
      const existed = await hasJournal(path);
      try {
        return (await recordDeletion(path, name, deleteStored)) === "deleted";
      } finally {
        // A deletion that fails may have removed the journal.
        if (existed) queues.changed(name);
      }
    },
    addDeletion: async (name, version) => recordDeletion(await directoryOf(root, name), name, adoptRecord(version)),
    async check() {
      for (const path of contested) {
        await requireUnlocked(path).catch(ifMissing);
        contested.delete(path);
      }
      await probeWrites(root);
    },
    async close() {},
  };
}

/**
 * Reports each write to the journal before the log can acknowledge it.
 *
 * @param {Directory} directory
 * @param {() => void} onWrite
 */
function afterEachWrite(directory, onWrite) {
  for (const method of /** @type {const} */ (["appendJournal", "replaceJournal"])) {
    const write = directory[method].bind(directory);
    directory[method] = (bytes) => write(bytes).then(onWrite);
  }
}

/**
 * Writes the files of a new document, and returns the earlier status. The document exists once its journal does.
 *
 * @param {Directory} directory
 * @param {string} name
 * @param {import("./storage.js").StoreHooks["fill"]} fill
 */
async function prepare(directory, name, fill) {
  await writeName(directory, name);
  const status = await settle(directory);
  if (!fill || status.exists) return status;
  await withFirstContents(fill, status.deletions, async (doc) => {
    const writer = new Writer(doc, { layout: "log", onPending() {} });
    writer.loadLog(new Uint8Array());
    await directory.replace(JOURNAL, writer.next()?.bytes ?? "");
  });
  return status;
}

/**
 * @param {Directory} directory
 * @param {string} name
 */
async function writeName(directory, name) {
  const { path } = directory;
  if (nameOf(basename(path)) !== name && !(await exists(path, NAME_FILE))) await directory.replace(NAME_FILE, name);
}

/**
 * Merges a journal into a document, and writes nothing. Resolves with whether there is one.
 *
 * @param {import("./storage.js").Doc} doc
 * @param {string} path
 */
async function readInto(doc, path) {
  const journal = await readFile(join(path, JOURNAL)).catch(ifMissing);
  if (journal) merge(doc, path, journal);
  return journal !== undefined;
}

/** @type {import("./directory-queue.js").Documents["merge"]} */
function merge(doc, path, journal) {
  const writer = new Writer(doc, { layout: "log", onPending() {} });
  loadJournal(writer, path, journal);
  writer.close();
}

/**
 * @param {Directory} directory
 * @param {DirectoryLog} log
 * @param {Uint8Array[]} deletions
 * @returns {import("./storage.js").Store}
 */
function storeOf(directory, log, deletions) {
  /** @type {Promise<string> | undefined} */
  let recorded;
  return {
    deletions,
    ids: log.ids,
    get saved() {
      return log.saved;
    },
    hurry() {},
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
 * @param {string} prefix
 * @param {(path: string) => Promise<boolean>} isListed
 * @param {(text: string) => void} warn
 */
async function* namesIn(root, prefix, isListed, warn) {
  const names = [];
  for (const entry of (await readdir(root, { withFileTypes: true }).catch(ifMissing)) ?? []) {
    const path = join(root, entry.name);
    if (entry.isFile() || entry.name === "lost+found" || !(await isListed(path))) continue;
    const name = nameOf(entry.name) ?? (await readFile(join(path, NAME_FILE), "utf8").catch(ifMissing));
    if (name !== undefined && (await directoryOf(root, name)) === path) names.push(name);
    else
      warn(`skipped ${path}, because no document name leads there. Open the document once, or rename the directory.`);
  }
  yield* names
    .filter((name) => name.startsWith(prefix))
    .map((name) => Buffer.from(name))
    .sort(Buffer.compare)
    .map(String);
}

/**
 * @param {string} path
 * @param {string} name
 * @param {import("./deletion-records.js").Decide} decide
 * @returns {Promise<import("./storage.js").DeletionOutcome>}
 */
async function recordDeletion(path, name, decide) {
  const directory = await Directory.open(path);
  try {
    await writeName(directory, name);
    const status = await settle(directory);
    const { version, deletes } = await withTemporaryDoc(async (doc) => {
      await readInto(doc, path);
      return decide(doc);
    });
    await writeRecords(directory, [...status.deletions, version], deletes);
    return status.exists ? (deletes ? "deleted" : "kept") : "absent";
  } finally {
    await directory.close();
  }
}

/**
 * Some file systems report a full or failing disk only at the fsync.
 *
 * @param {string} root
 */
async function probeWrites(root) {
  const path = join(root, `.health-${randomUUID()}`);
  await mkdir(root, { recursive: true });
  const file = await open(path, "wx");
  try {
    await file.writeFile(randomBytes(PROBE_BYTES));
    await file.datasync();
  } finally {
    await file.close().finally(() => rm(path, { force: true }));
  }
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
