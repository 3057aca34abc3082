// Answers the calls of all tabs, in the tab that holds the lock.

import { QuorateError } from "../../../shared/error.js";
import { editOnce, keepCallers } from "../../../quorate_replica.js";
import { Driver } from "../host/driver.js";
import { namesOf } from "./messages.js";
import { TabStorage } from "./storage.js";

/** The replica has no peer, so its rounds only prune. They need not wake the tab often. */
const ROUND = 1_000_000;

/** @typedef {import("./messages.js").Call} Call */
/** @typedef {import("../types.js").TagChange} TagChange */
/** @typedef {{ id: number, driver: Driver, storage: TabStorage, term: AbortController }} Leader */

/**
 * Starts the one replica of the tabs with this name.
 *
 * @param {string} name @param {number} id The ID of this term, whose lock the caller holds.
 * @param {AbortController} term
 * @returns {Promise<Leader>}
 */
export async function openReplica(name, id, term) {
  const names = namesOf(name);
  const { held = [] } = await navigator.locks.query();
  const locks = held.flatMap(({ name = "" }) => (name.startsWith(names.tabLock) ? [name] : []));
  const others = locks.map((lock) => Number(lock.slice(names.tabLock.length))).filter((other) => other !== id);
  const storage = await TabStorage.open(names.storage, { id, others, term });
  // The writes of a leader that has been replaced are meant to fail.
  const warn = (/** @type {string} */ text) => void (term.signal.aborted || console.warn(text));
  const driver = await Driver.open({ group: name, id: 0, members: [0], syncInterval: ROUND, warn }, storage);
  // A tab takes its lock before its first call, so one without a lock has closed, or has made no call.
  keepCallers(driver.replica, others);
  return { id, driver, storage, term };
}

/**
 * Runs the calls of one tab at once, and resolves when all that they have changed or read is durable. So no tab ever
 * sees a tag that closing the leader could take back.
 *
 * @param {Leader} leader @param {number} caller @param {Call[]} calls
 * @returns {Promise<import("./messages.js").Message>}
 */
export async function answer({ driver, storage }, caller, calls) {
  const { replica } = driver;
  /** @type {TagChange[]} */
  const changes = [];
  const results = calls.map((call) => {
    try {
      return { number: call.number, value: run(replica, caller, call, changes) };
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      return { number: call.number, error: { code: error.code, message: error.message } };
    }
  });
  await driver.whenDurable();
  // A tab that has just resumed may not know yet that it was replaced, or that the storage was cleared.
  await storage.confirm();
  return { kind: "results", to: caller, results, changes };
}

/** @param {Driver["replica"]} replica @param {number} caller @param {Call} call @param {TagChange[]} changes */
function run(replica, caller, { number, request }, changes) {
  if (request.method === "of") return replica.of(request.object);
  if (request.method === "objects") return replica.objects(request.prefix);
  const { object, tag } = request;
  const isPresent = request.method === "add";
  if (editOnce(replica, caller, number, object, tag, isPresent)) changes.push({ object, tag, isPresent });
  return undefined;
}
