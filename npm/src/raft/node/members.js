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
 * @param {number} round The election timeout, in microseconds.
 */
export async function changeMembers(host, request, change, round) {
  try {
    checkChange(host, change);
    if ("remove" in change) {
      const node = change.remove;
      const isGone = (/** @type {Membership} */ { voters, learners }) => ![...voters, ...learners].includes(node);
      await apply(host, request, { remove: [node] }, isGone, round);
    } else if ("learner" in change) {
      const node = change.learner;
      await apply(host, request, { learners: [node] }, ({ learners }) => learners.includes(node), round);
    } else {
      const node = change.voter;
      const isMember = (/** @type {Membership} */ { voters, learners }) => [...voters, ...learners].includes(node);
      await apply(host, request, { learners: [node] }, isMember, round);
      await caughtUp(host, request, node, round);
      await apply(host, request, { voters: [node] }, ({ voters }) => voters.includes(node), round);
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
      host.kernel.step({ do: "transfer", to: next.node });
      host.schedule();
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
  const isChange = ["voter", "learner", "remove"].includes(kind) && Number.isSafeInteger(node) && node >= 0;
  refuse(!isChange || more.length > 0, "the change must be { voter: id }, { learner: id } or { remove: id }");
  const objection = kind !== "remove" && host.kernel.exclusion(node);
  refuse(objection, `${objection}: add it with an empty directory and a new ID`);
}

/**
 * @param {Host} host @param {Request} request @param {import("../types.js").RaftMemberChange} change
 * @param {(membership: Membership) => boolean} isDone @param {number} round
 */
async function apply(host, request, change, isDone, round) {
  if (isDone(host.status().membership)) return;
  let since = now();
  // The change before this one, and the first entry of a new leader, have to be applied first.
  await until(host, request, () => {
    requireLeader(host);
    try {
      if (host.kernel.changeSafely({ do: "change_members", ...change }, since)) return true;
    } catch (error) {
      if (!(error instanceof QuorateError && error.is("busy"))) throw error;
      since = now();
    }
    if (now() - since > 2 * round) refuseIfSilent(host, change);
    return false;
  });
  host.schedule();
  await until(host, request, () => isDone(host.status().membership) || requireLeader(host));
}

/**
 * Gives up a change that waits for voters that are down. If they are merely slow, it keeps waiting.
 *
 * @param {Host} host @param {import("../types.js").RaftMemberChange} change
 */
function refuseIfSilent(host, { voters = [], learners = [], remove = [] }) {
  const { progress, membership } = host.status();
  const needed = [...membership.voters, ...voters].filter((node) => ![...learners, ...remove].includes(node));
  const silent = progress.filter(({ node, active }) => !active && needed.includes(node)).map(({ node }) => node);
  if (2 * silent.length < needed.length) return;
  const what = "the change would leave the group without a majority, so it was not made";
  throw new QuorateError("unsafe-change", `${what}; first restart or remove the silent nodes: ${silent.join(", ")}`);
}

/** The time of the kernel, in microseconds. */
function now() {
  return performance.now() * 1000;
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
 * Resolves after the turn that makes something true; never, if the request has ended before.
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
