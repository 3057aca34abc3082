// Starts the driver on a directory and on WebSockets.

import { refuse } from "../../shared/hosting/checks.js";
import { Certificate } from "../../shared/hosting/node/certificate.js";
import { Storage } from "../../shared/hosting/node/storage.js";
import { Transport } from "../../shared/hosting/node/transport.js";
import { Host } from "../../quorate_host.js";
import { Driver } from "../host/driver.js";
import { REPLACE, readContents } from "../host/files.js";
import { settings } from "../host/options.js";
import { BACKUP, copySnapshot, lockSource, readSource, requireUnused } from "./backup.js";
import { SnapshotFiles } from "./snapshot-files.js";

/** @typedef {import("./options.js").Options} Options */
/** @typedef {import("../../shared/hosting/node/transport.js").Owner} Owner */
/** @typedef {ReturnType<typeof import("./options.js").checkedSource>} Source */
/** @typedef {{ driver: Driver, storage: Storage, transport: Transport }} Parts */

/** How errors name the class and its options. */
const NAMES = { className: "RaftNode", storageOption: "dir", membersOption: "peers" };

/**
 * Restarts a node, or starts one that joins.
 *
 * @param {Options} options
 * @param {{ founds?: boolean, source?: Source }} [newGroup] Founds a group instead, or restores one from `source`.
 * @returns {Promise<Parts>}
 */
export async function openNode(options, { founds = false, source } = {}) {
  const certificate = new Certificate(options);
  if (options.tls) await certificate.set(options.tls);
  const storage = await Storage.open(options.dir, options.fileMode);
  storage.remedy = REPLACE;
  let parts;
  try {
    const host = await (source ? restoreHost(options, storage, source) : openHost(options, storage, founds));
    const torn = host.tornBytes;
    if (torn > 0) options.warn(`discarded ${torn} bytes in ${options.dir}: a crash interrupted the last write`);
    parts = assemble(options, host, storage, certificate, !source && host.status().term > 0);
    await parts.driver.start();
    return parts;
  } catch (error) {
    await (parts ? parts.driver.stop() : storage.close());
    throw error;
  }
}

/**
 * @param {Options} options @param {Host} host @param {Storage} storage @param {Certificate} certificate
 * @param {boolean} isRestart
 * @returns {Parts}
 */
function assemble(options, host, storage, certificate, isRestart) {
  /** @type {Transport} */
  let transport;
  const driver = new Driver(options, host, {
    storage,
    snapshots: new SnapshotFiles(storage, () => host.diskReserve),
    connect(own, peers) {
      transport = new Transport(own, options, comparingFoundersAtFirst(host, peers), certificate);
      return {
        open: () => transport.open(isRestart),
        learn: (peer, url) => transport.learn(peer, url),
        close: () => transport.close(),
      };
    },
  });
  // @ts-expect-error: TypeScript does not know that the driver has called `connect`.
  return { driver, storage, transport };
}

/**
 * Hides a peer's founders from the host once the group has an ID, which then tells groups apart. Otherwise a group
 * that Quorate 0.7.0 has founded from different lists would fall apart.
 *
 * @param {Host} host @param {Owner} peers
 * @returns {Owner}
 */
function comparingFoundersAtFirst(host, peers) {
  return {
    accept: (peer, link) => peers.accept(host.group === undefined ? peer : { id: peer.id, disk: peer.disk }, link),
    advertise: (url) => peers.advertise(url),
    isConnected: (peer) => peers.isConnected(peer),
  };
}

/** @param {Options} options @param {Storage} storage @param {boolean} founds */
async function openHost(options, storage, founds) {
  const contents = await readContents(storage);
  const isBackup = !contents.journal && contents.names.includes(BACKUP);
  refuse(isBackup, `${options.dir} holds a backup: pass it to RaftNode.restore`);
  const founders = founds ? [options.id, ...Object.keys(options.peers).map(Number)] : [];
  const host = new Host({ ...settings(options), ...NAMES, founders }, contents);
  for (const name of contents.names.filter((it) => /^(journal|node\.json|snapshot-\d+)$/.test(it))) {
    storage.setMode(name);
  }
  return host;
}

/** @param {Options} options @param {Storage} storage @param {Source} source */
async function restoreHost(options, storage, { directory, ...restoring }) {
  await requireUnused(storage);
  const held = await lockSource(directory);
  try {
    const all = { ...settings(options), ...NAMES, ...restoring, restores: true };
    const host = new Host(all, await readSource(directory));
    const files = new SnapshotFiles(storage, () => 0);
    if (host.hasSnapshot) await copySnapshot(directory, storage, host.status().snapshotIndex, files);
    return host;
  } finally {
    await held?.release();
  }
}
