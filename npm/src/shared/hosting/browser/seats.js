// Keeps two unnamed groups, and two hosts with one ID, off one channel.
//
// A founder accepts the first host that it meets under each ID. It cannot tell that this host was meant for another
// group, so the second host for an ID must not speak at all.

import { QuorateError } from "../../error.js";
import { hasLocks, takeLock } from "./locks.js";

/** @typedef {import("../links.js").Identity} Identity */
/** @typedef {{ channel: object | string, group: string, own: Identity }} Seat */

/** The members that run in this page or worker. @type {Set<Seat>} */
const seats = new Set();

/**
 * Reserves a member's place on a port, among the hosts of this page or worker.
 *
 * @param {object} port @param {string} group @param {Identity} own
 * @returns {() => void} A function that frees it.
 */
export function takeSeat(port, group, own) {
  const seat = { channel: channelName(port) ?? port, group, own };
  for (const other of seats) {
    if (other.channel !== seat.channel || other.group !== group || other.own.service !== own.service) continue;
    if (other.own.id === own.id) throw taken(own);
    if (own.founders && other.own.founders && own.founders !== other.own.founders) {
      throw refused(`member ${other.own.id} on this channel has other founders: give all founders the same members`);
    }
  }
  seats.add(seat);
  return () => void seats.delete(seat);
}

/**
 * Reserves a member's place on a `BroadcastChannel`, among all pages and workers that hear that channel.
 *
 * @param {object} port @param {string} group @param {Identity} own
 * @returns {Promise<() => unknown>} A function that frees it.
 */
export async function lockSeat(port, group, own) {
  const [channel, nothing] = [channelName(port), () => {}];
  if (channel === undefined || !hasLocks()) return nothing;
  // Without locks, the peers refuse the second host by its disk.
  const name = `quorate-${own.service ?? "member"}:${JSON.stringify([channel, group, own.id])}`;
  const release = await takeLock(name).catch(() => nothing);
  if (!release) throw taken(own);
  return release;
}

/** All `BroadcastChannel`s with one name are one channel. @param {object} port */
function channelName(port) {
  return typeof BroadcastChannel === "function" && port instanceof BroadcastChannel ? port.name : undefined;
}

/** @param {Identity} own */
function taken({ id, service }) {
  const what = `another host runs as member ${id} on this channel: close that one first`;
  return service ? new QuorateError("bad-argument", what) : refused(what);
}

/** @param {string} what */
function refused(what) {
  const advice = 'If these are two groups, name each: `new PortTransport(channel, { group: "jobs" })`';
  return new QuorateError("bad-argument", `${what}. ${advice}`);
}
