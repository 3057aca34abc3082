// The lock that gives a directory to one process. `client/src/disk/lock.rs` must agree with it.
//
// The lock is a Unix socket in the directory, because the kernel knows whether a process still listens on it. Each
// process creates its own socket before it looks for others, so of two that start together, at least one sees the
// other.
//
// A socket of another machine refuses connections even while its owner runs. The name of a socket therefore
// identifies the host and the running kernel, and the owner renews its modification time. A lock of another machine
// counts as held until it has gone without renewal for `STALE_MS`.

import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFile, readdir, rm, stat, utimes } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";

import { QuorateError } from "../error.js";
import { shortPath } from "./short-path.js";

/** @typedef {{ release: () => Promise<void> }} Lock */

/** A lock is named `lock-RANDOM-HOST-KERNEL`. Earlier releases wrote `lock-RANDOM`. */
const PREFIX = "lock-";
/** The longest socket path that every system accepts. */
const SOCKET_PATH_BYTES = 103;
const RENEW_MS = 10_000;
const STALE_MS = 60_000;
const HELD = "another process uses it, or this process has opened it already. Close it there first.";

/** @type {Promise<{ host: string, kernel: string }> | undefined} */
let machine;

/**
 * Locks a directory until `release` is called or the process ends.
 *
 * @param {string} directory An absolute path.
 * @returns {Promise<Lock>}
 */
export async function lock(directory) {
  const { host, kernel } = await (machine ??= identifyMachine());
  const name = `${PREFIX}${randomBytes(6).toString("hex")}-${host}-${kernel}`;
  const file = join(directory, name);
  const short = await shortPath(directory, SOCKET_PATH_BYTES - name.length - 1);
  const server = createServer((other) => other.destroy());
  const renewal = setInterval(() => utimes(file, new Date(), new Date()).catch(() => {}), RENEW_MS).unref();
  const release = async () => {
    clearInterval(renewal);
    server.close();
    // A socket that stays behind is stale, and the next owner removes it.
    await rm(file, { force: true }).catch(() => {});
  };
  try {
    // Other users must be able to connect, or they could not tell a stale lock from a held one.
    server.listen({ path: join(short.path, name), exclusive: true, writableAll: true }).unref();
    await once(server, "listening");
    // A failure to accept a connection does not affect the lock.
    server.on("error", () => {});
    for (const other of await readdir(directory)) {
      if (!other.startsWith(PREFIX) || other === name) continue;
      await requireStale(directory, short.path, other);
      await rm(join(directory, other), { force: true });
    }
    // Between `bind` and `listen` the socket looks stale, so another process may have removed it.
    await stat(file);
    return { release };
  } catch (error) {
    await release();
    // `listen` notices that removal too, if it comes before the socket's mode is set.
    const { code, syscall } = /** @type {NodeJS.ErrnoException} */ (error);
    const isRemoved = code === "ENOENT" && (syscall === "stat" || syscall === "uv_pipe_chmod");
    throw isRemoved ? inUse(directory, HELD) : error;
  } finally {
    await short.close();
  }
}

/**
 * Rejects with `directory-in-use` if a directory is locked. Unlike `lock`, it never keeps another process out.
 *
 * @param {string} directory An absolute path.
 */
export async function requireUnlocked(directory) {
  for (const name of await readdir(directory)) {
    if (!name.startsWith(PREFIX)) continue;
    const short = await shortPath(directory, SOCKET_PATH_BYTES - name.length - 1);
    await requireStale(directory, short.path, name).finally(short.close);
  }
}

/**
 * @param {string} directory
 * @param {string} alias A short path to the directory.
 * @param {string} name Of a lock.
 */
async function requireStale(directory, alias, name) {
  const file = join(directory, name);
  const objection = (await checkSocket(join(alias, name), file)) ?? (await checkMachine(name, file));
  if (objection) throw inUse(directory, objection);
}

/**
 * @param {string} directory
 * @param {string} reason
 */
function inUse(directory, reason) {
  return new QuorateError("directory-in-use", `cannot lock ${directory}: ${reason}`);
}

/**
 * Says why a lock counts as held, unless no process on this machine listens on it.
 *
 * @param {string} address
 * @param {string} file
 * @returns {Promise<string | undefined>}
 */
async function checkSocket(address, file) {
  const socket = connect(address);
  try {
    await once(socket, "connect");
    return HELD;
  } catch (error) {
    const { code } = /** @type {NodeJS.ErrnoException} */ (error);
    if (code === "ECONNREFUSED" || code === "ENOENT") return undefined;
    return `another process may be using it (${code}). If none is, delete ${file}.`;
  } finally {
    socket.destroy();
  }
}

/**
 * Says why a lock counts as held, if another machine has renewed it recently.
 *
 * @param {string} name
 * @param {string} file
 * @returns {Promise<string | undefined>}
 */
async function checkMachine(name, file) {
  const [, , host, kernel] = name.split("-");
  const own = await machine;
  // The same kernel is a restarted container, and the same host name is a rebooted machine.
  if (kernel === undefined || kernel === own?.kernel || host === own?.host) return undefined;
  const renewed = await stat(file).then(
    ({ mtimeMs }) => mtimeMs,
    (error) => (error.code === "ENOENT" ? 0 : Promise.reject(error)),
  );
  const seconds = Math.ceil((renewed + STALE_MS - Date.now()) / 1000);
  if (seconds <= 0) return undefined;
  return (
    "a process on another machine uses it. Give each machine its own directory. " +
    `If that process has ended, try again in ${seconds} s, or delete ${file}.`
  );
}

async function identifyMachine() {
  const digest = (/** @type {string} */ text) => createHash("sha256").update(text).digest("hex").slice(0, 8);
  const bootId = await readFile("/proc/sys/kernel/random/boot_id", "utf8").catch(() => hostname());
  return { host: digest(hostname()), kernel: digest(bootId) };
}
