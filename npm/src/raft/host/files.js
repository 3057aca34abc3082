// The names of a member's files, and the remedy for their loss.

export const JOURNAL = "journal";
export const ROSTER = "node.json";

/** What the operator does about a node that cannot run again. */
export const REPLACE = "remove this node from its group, and add one with a new ID";

/**
 * @param {Pick<import("../../shared/hosting/storage.js").HostStorage, "names" | "read">} storage
 * @returns {Promise<import("../../quorate_host.js").Contents>}
 */
export async function readContents(storage) {
  return { names: await storage.names(), journal: await storage.read(JOURNAL), roster: await storage.read(ROSTER) };
}
