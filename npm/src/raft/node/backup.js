// Copies files to a backup, and from a backup or a surviving directory to a new group.

import { readFile, readdir, stat } from "node:fs/promises";
import { join, resolve } from "node:path";

import { JOURNAL } from "../../shared/disk/directory.js";
import { lock } from "../../shared/disk/lock.js";
import { QuorateError } from "../../shared/error.js";
import { refuse } from "../../shared/hosting/checks.js";
import { Storage } from "../../shared/hosting/node/storage.js";
import { ROSTER } from "../host/files.js";
import { snapshotName } from "../host/snapshots.js";
import { SnapshotFiles, readSnapshot } from "./snapshot-files.js";

/** The name of a backup's journal. */
export const BACKUP = "backup";
const TEMPORARY = "new-0";
const COPY_BYTES = 1 << 20;

/**
 * @param {import("../../quorate_host.js").Host} host @param {Storage} storage @param {string} to
 * @param {() => Promise<void>} checkpoint Replaces the node's snapshot.
 * @param {number} version This node's application version. `host.version` can be 0 while the leader reports more.
 */
export async function writeBackup(host, storage, to, checkpoint, version) {
  const from = storage.path(".");
  const target = await Storage.open(to, storage.mode);
  try {
    await requireUnused(target);
    const sharesVolume = (await stat(from)).dev === (await stat(to)).dev;
    const files = new SnapshotFiles(target, () => (sharesVolume ? host.diskReserve : 0));
    for (let isRepaired = false; ; ) {
      const { index, hasSnapshot, journal } = host.backup();
      try {
        if (hasSnapshot) await copySnapshot(from, target, index, files);
      } catch (error) {
        if (!["ENOENT", "bad-bytes"].includes(Object(error).code)) throw error;
        // A newer snapshot may have replaced it.
        if (host.status().snapshotIndex > index) continue;
        if (isRepaired) throw error;
        await checkpoint();
        isRepaired = true;
        continue;
      }
      files.requireSpace(journal.length);
      // Until the group commits a version, only the roster shows which one wrote the data.
      if (version > 0) {
        const bytes = await readFile(storage.path(ROSTER));
        await target.run([{ do: "write", file: TEMPORARY, bytes }, ...commit(ROSTER)]);
      }
      return await target.run([{ do: "write", file: TEMPORARY, bytes: journal }, ...commit(BACKUP)]);
    }
  } finally {
    await target.close();
  }
}

/** Locks a surviving directory, which shows that its node has stopped. @param {string} source */
export async function lockSource(source) {
  if (!(await readdir(source)).includes(JOURNAL)) return undefined;
  // A failing disk is often read-only or full, and no node can run on it.
  return lock(resolve(source)).catch((error) => {
    if (error.code !== "EROFS" && error.code !== "ENOSPC") throw error;
    return undefined;
  });
}

/** @param {string} source @returns {Promise<import("../../quorate_host.js").Contents>} */
export async function readSource(source) {
  const names = await readdir(source);
  const read = (/** @type {string} */ name) => (names.includes(name) ? readFile(join(source, name)) : undefined);
  // It serves only for a warning, so a failing disk need not give it.
  const roster = await read(ROSTER)?.catch(() => undefined);
  return { names, roster, backup: await read(BACKUP), journal: (await read(JOURNAL)) ?? new Uint8Array() };
}

/** @param {Storage} target */
export async function requireUnused(target) {
  const names = await readdir(target.path("."));
  refuse(names.includes(JOURNAL) || names.includes(BACKUP), `${target.path(".")} holds data: choose a new directory`);
}

/**
 * Verifies a snapshot, and copies it durably.
 *
 * @param {string} from @param {Storage} target @param {number} index @param {SnapshotFiles} files Those of `target`.
 */
export async function copySnapshot(from, target, index, files) {
  const path = join(from, snapshotName(index));
  await readSnapshot(path, async (snapshot) => {
    await snapshot.verify().catch((error) => {
      throw error.code === "bad-bytes" ? new QuorateError(error.code, `${path} is damaged: use another source`) : error;
    });
    await files.write(TEMPORARY, snapshot.pieces(0, COPY_BYTES));
  });
  await target.run(commit(snapshotName(index)));
}

/** @param {string} to @returns {import("../../shared/hosting/node/storage.js").Operation[]} */
function commit(to) {
  return [{ do: "sync", file: TEMPORARY }, { do: "rename", file: TEMPORARY, to }, { do: "syncDirectory" }];
}
