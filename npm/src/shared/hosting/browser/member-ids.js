// Ensures that each member ID is used by only one host on a channel.
//
// A founder accepts the first host that it meets under each ID. If two groups without names share a channel, it cannot
// tell that this host belongs to the other group. So a second host with that ID is refused before it sends anything.
//
// There are two checks. `reserveId` covers every kind of port, but sees only this page or worker. `lockId` sees all
// pages and workers of the origin, but covers only a `BroadcastChannel`, because other ports have no name to lock.

import { QuorateError } from "../../error.js";
import { hasLocks, takeLock } from "./locks.js";

/** @typedef {import("../links.js").Identity} Identity */
/**
 * @typedef {object} Reservation
 * @property {object | string} channel A port, or the name of a `BroadcastChannel`.
 * @property {string} group The name of the group, which is empty by default.
 * @property {Identity} member Its `service` is absent for Raft.
 */

/** One for each port of each host that runs in this page or worker. @type {Set<Reservation>} */
const reservations = new Set();

/**
 * Reserves a member's ID on a port. Throws if another host in this page or worker has that ID, or other founders.
 *
 * @param {object} port @param {string} group @param {Identity} member
 * @returns {() => void} A function that releases the ID.
 */
export function reserveId(port, group, member) {
  const channel = channelName(port) ?? port;
  for (const reservation of reservations) {
    const other = reservation.member;
    const isSameGroup = reservation.channel === channel && reservation.group === group;
    if (!isSameGroup || other.service !== member.service) continue;
    if (other.id === member.id) throw idInUse(member);
    if (member.founders && other.founders && member.founders !== other.founders) {
      throw groupConflict(`member ${other.id} on this channel has other founders: give all founders the same members`);
    }
  }
  const reservation = { channel, group, member };
  reservations.add(reservation);
  return () => void reservations.delete(reservation);
}

/**
 * Takes a Web Lock for a member's ID on a `BroadcastChannel`. Rejects if another page or worker holds it.
 *
 * @param {object} port @param {string} group @param {Identity} member
 * @returns {Promise<() => unknown>} A function that releases the ID.
 */
export async function lockId(port, group, member) {
  const channel = channelName(port);
  // Where locks are missing or denied, the host starts anyway. Its peers then refuse a second host by its disk ID.
  const releaseNothing = () => {};
  if (channel === undefined || !hasLocks()) return releaseNothing;
  const name = `quorate-${member.service ?? "member"}:${JSON.stringify([channel, group, member.id])}`;
  const release = await takeLock(name).catch(() => releaseNothing);
  if (!release) throw idInUse(member);
  return release;
}

/** All `BroadcastChannel`s with one name are one channel. @param {object} port */
function channelName(port) {
  return typeof BroadcastChannel === "function" && port instanceof BroadcastChannel ? port.name : undefined;
}

/** Only a Raft group can lack a name, so only its error advises one. @param {Identity} member */
function idInUse({ id, service }) {
  const what = `another host runs as member ${id} on this channel: close that one first`;
  return service ? new QuorateError("bad-argument", what) : groupConflict(what);
}

/** @param {string} what */
function groupConflict(what) {
  const advice = 'If these are two groups, name each: `new PortTransport(channel, { group: "jobs" })`';
  return new QuorateError("bad-argument", `${what}. ${advice}`);
}
