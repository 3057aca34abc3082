// A member of a group, on a storage and a transport that the program passes in.

import { whenLost } from "../../../shared/hosting/browser/indexeddb.js";
import { inUse, refuse, requireId, requireKnown, requireParts } from "../../../shared/hosting/checks.js";
import { requireListener } from "../../../shared/hosting/events.js";
import { Driver } from "../host/driver.js";
import { recoverFile } from "../host/file.js";
import { Member, TUNING } from "../host/member.js";
import { init } from "../index.js";

const KNOWN = ["group", "id", "members", "storage", "transport", "warn", "onEvent", ...TUNING];

/** @typedef {import("../../../shared/hosting/storage.js").HostStorage} HostStorage */
/** @typedef {import("../../../shared/hosting/events.js").NodeEvent} NodeEvent */
/**
 * @typedef {object} TagHostOptions
 * @property {string} group The name of the group. Members with different names do not sync.
 * @property {number} id The ID of this member, a whole number.
 * @property {readonly number[]} members The IDs of all members, including this one.
 * @property {HostStorage} storage The file of this member. The host closes it when it stops, or fails to start.
 * @property {import("../../../shared/hosting/links.js").HostTransport} transport The network. The host closes it too.
 * @property {(text: string) => void} [warn] Receives messages for the operator. `console.warn` by default.
 * @property {(event: NodeEvent) => unknown} [onEvent] Receives absent members, a slow disk and other events.
 * @property {import("../../../shared/types.js").Micros} [syncInterval] As for `TagReplica`.
 * @property {number} [maxTombstones] As for `TagReplica`.
 */

/** A member of a group that replicates tags, for workers. For the tabs of a browser, use `TagTabs`. */
export class TagHost extends Member {
  #driver;

  /**
   * Starts a member from its storage, which may be empty. It does not wait for the other members.
   *
   * @param {TagHostOptions} options
   * @returns {Promise<TagHost>}
   */
  static async open(options) {
    const { storage, transport } = options ?? {};
    // Every other refusal closes the storage, which here would stop the other host.
    refuse(inUse.has(storage), "options.storage belongs to another host: open one for each");
    try {
      check(options);
    } catch (error) {
      await storage?.close?.();
      throw error;
    }
    const claimed = claim(storage, transport);
    await init().catch((error) => claimed.close().then(() => Promise.reject(error)));
    const driver = await Driver.open({ ...options, warn: options.warn ?? console.warn }, claimed, (links) => ({
      open: () => transport.open(links.own, (peer, link) => links.accept(peer, link)),
      close: () => transport.close(),
    }));
    void whenLost(storage).then((error) => driver.fail(error));
    return new TagHost(driver);
  }

  /**
   * Drops the damaged record from the file of a stopped member, and moves it to `tags.dropped`. It needs no other
   * member. If the file would still not open, it rejects with `bad-bytes`, and changes nothing.
   *
   * @param {HostStorage} storage It stays open.
   * @returns {Promise<number>} The length of that record, or 0 if there is no damage.
   */
  static async recover(storage) {
    refuse(typeof storage?.run !== "function", "pass the storage of the member, such as an `IndexedDbStorage`");
    refuse(inUse.has(storage), "the storage belongs to a running host: close that first");
    await init();
    return recoverFile(storage);
  }

  /** @private @param {Driver} driver */
  constructor(driver) {
    refuse(!(driver instanceof Driver), "start a host with `await TagHost.open(options)`");
    super(driver);
    this.#driver = driver;
  }

  /**
   * Replaces the list of members. Call it on every member, and pass the new list to every later `open`.
   *
   * @param {readonly number[]} members The IDs of all members, including this one.
   */
  setMembers(members) {
    this.#driver.setMembers(members);
  }
}

/** @param {TagHostOptions} options */
function check(options) {
  requireKnown(options, KNOWN);
  requireParts(options);
  requireId(options.id);
  requireListener(options);
  refuse(options.warn && typeof options.warn !== "function", "options.warn must be a function");
}

/**
 * Keeps other hosts from a storage and a transport, until the returned storage is closed.
 *
 * @param {HostStorage} storage @param {object} transport
 * @returns {HostStorage}
 */
function claim(storage, transport) {
  for (const part of [storage, transport]) inUse.add(part);
  return {
    names: () => storage.names(),
    read: (file) => storage.read(file),
    run: (operations) => storage.run(operations),
    async close() {
      for (const part of [storage, transport]) inUse.delete(part);
      await storage.close();
    },
  };
}
