// Changes of membership, with the waiting that they need: one at a time, and no vote for a node without the log.

import { QuorateError } from "../../error.js";
import { refuse } from "./options.js";

/**
 * A change to one member.
 *
 * @typedef {{ voter: number } | { learner: number } | { remove: number }} MemberChange
 * @typedef {import("./host.js").Host} Host
 * @typedef {import("./requests.js").Request} Request
 * @typedef {import("../types.js").RaftStatus["membership"]} Membership
 */

/**
 * Changes one member. It is over when this node, which has to lead, has applied it.
 *
 * @param {Host} host
 * @param {Request} request Told how it ends.
 * @param {MemberChange} change
 * @param {number} round How long the last of what a new voter lacks may take to reach it, in microseconds.
 */
export async function changeMembers(host, request, change, round) {
  try {
    checkChange(host, change);
    if ("remove" in change) {
      const node = change.remove;
      const isGone = (/** @type {Membership} */ { voters, learners }) => ![...voters, ...learners].includes(node);
      await apply(host, request, { remove: [node] }, isGone);
    } else if ("learner" in change) {
      const node = change.learner;
      await apply(host, request, { learners: [node] }, ({ learners }) => learners.includes(node));
    } else {
      const node = change.voter;
      const isMember = (/** @type {Membership} */ { voters, learners }) => [...voters, ...learners].includes(node);
      await apply(host, request, { learners: [node] }, isMember);
      await caughtUp(host, request, node, round);
      await apply(host, request, { voters: [node] }, ({ voters }) => voters.includes(node));
    }
    request.resolve(undefined);
  } catch (error) {
    request.reject(error);
  }
}

/**
 * Has the voter lead that has most of the log, if this node leads.
 *
 * @param {Host} host @param {Request} request Told when that is so.
 */
export async function handOver(host, request) {
  const { id, role, progress, membership } = host.status();
  const voters = progress.filter(({ node, active }) => active && membership.voters.includes(node));
  const [next] = voters.sort((a, b) => b.matchIndex - a.matchIndex);
  try {
    if (role === "leader" && next) {
      host.step({ do: "transfer", to: next.node });
      await until(host, request, () => ![undefined, id].includes(host.status().leader));
    }
    request.resolve(undefined);
  } catch (error) {
    request.reject(error);
  }
}

/** @param {Host} host @param {MemberChange} change */
function checkChange(host, change) {
  const [[kind, node] = ["", NaN], ...more] = Object.entries(change);
  const isChange = ["voter", "learner", "remove"].includes(kind) && Number.isSafeInteger(node);
  refuse(!isChange || more.length > 0, "the change must be { voter: id }, { learner: id } or { remove: id }");
  const objection = kind !== "remove" && host.objection(node);
  refuse(objection, `${objection}: add it with an empty directory and a new ID`);
}

/**
 * @param {Host} host @param {Request} request @param {import("../types.js").RaftMemberChange} change
 * @param {(membership: Membership) => boolean} isDone
 */
async function apply(host, request, change, isDone) {
  if (isDone(host.status().membership)) return;
  // The change before this one, and the first entry of a new leader, have to be applied first.
  await until(host, request, () => {
    requireLeader(host);
    try {
      host.step({ do: "change_members", ...change });
      return true;
    } catch (error) {
      if (error instanceof QuorateError && error.is("busy")) return false;
      throw error;
    }
  });
  await until(host, request, () => isDone(host.status().membership) || requireLeader(host));
}

/**
 * Waits until a node has the log: in rounds, each up to what was committed when it began, until one is short.
 *
 * @param {Host} host @param {Request} request @param {number} node @param {number} round
 */
async function caughtUp(host, request, node, round) {
  for (let isShort = false; !isShort; ) {
    const [goal, start] = [host.status().commitIndex, performance.now()];
    await until(host, request, () => {
      requireLeader(host);
      const peer = host.status().progress.find((peer) => peer.node === node);
      return peer !== undefined && peer.matchIndex >= goal;
    });
    isShort = (performance.now() - start) * 1000 < round;
  }
}

/**
 * Resolves after the step that makes something true; never, if the request has ended before.
 *
 * @param {Host} host @param {Request} request @param {() => boolean} isTrue
 * @returns {Promise<void>}
 */
function until(host, request, isTrue) {
  return new Promise((resolve, reject) => {
    const look = () => {
      host.watchers.delete(look);
      if (!request.isOpen) return;
      try {
        if (isTrue()) resolve();
        else host.watchers.add(look);
      } catch (error) {
        reject(error);
      }
    };
    look();
  });
}

/** @param {Host} host @returns {false} */
function requireLeader(host) {
  const { role, leader } = host.status();
  if (role === "leader") return false;
  if (leader === undefined) throw new QuorateError("no-leader", "no leader is known: check `status()`, and try again");
  throw new QuorateError("not-leader", `call changeMembers on the leader, which is node ${leader}`);
}
