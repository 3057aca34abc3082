// Answers the calls of all tabs, in the tab that holds the lock.

import { QuorateError } from "../../error.js";
import { IndexedDbStorage } from "../../hosting/browser/indexeddb.js";
import { editOnce, keepCallers } from "../../quorate_replica.js";
import { Driver } from "../host/driver.js";
import { namesOf } from "./messages.js";

/** The replica has no peer, so its rounds only prune. They need not wake the tab often. */
const ROUND = 1_000_000;

/** @typedef {import("./messages.js").Call} Call */
/** @typedef {import("../types.js").TagChange} TagChange */

/** Starts the one replica of the tabs with this name. @param {string} name @returns {Promise<Driver>} */
export async function openReplica(name) {
  const { storage, tabLock } = namesOf(name);
  const { held = [] } = await navigator.locks.query();
  const options = { group: name, id: 0, members: [0], syncInterval: ROUND, warn: console.warn };
  const driver = await Driver.open(options, await IndexedDbStorage.open(storage));
  // A tab takes its lock before its first call, so one without a lock has closed, or has made no call.
  const locks = held.flatMap(({ name = "" }) => (name.startsWith(tabLock) ? [name] : []));
  keepCallers(driver.replica, locks.map((lock) => Number(lock.slice(tabLock.length))));
  return driver;
}

/**
 * Runs the calls of one tab at once, and resolves when all that they have changed or read is durable. So no tab ever
 * sees a tag that closing the leader could take back.
 *
 * @param {Driver} driver @param {number} caller @param {Call[]} calls
 * @returns {Promise<import("./messages.js").Message>}
 */
export async function answer(driver, caller, calls) {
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
