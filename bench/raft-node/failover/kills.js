// The series of kills, for Node and for browsers.

export const KILLS = 40;

/**
 * @typedef {object} Group
 * @property {number[]} ids
 * @property {(id: number) => Promise<number>} read Resolves with the number of writes, from a linearizable read.
 * @property {(id: number) => Promise<number>} leader
 * @property {(id: number) => Promise<unknown>} write
 * @property {(id: number) => Promise<void> | void} kill Ends the node at once, and resolves when it is gone.
 * @property {(id: number) => void} restart
 */

/**
 * Returns the milliseconds from each kill of the leader until a write on a follower has returned.
 *
 * @param {Group} group
 */
export async function measure(group) {
  const times = [];
  for (let kill = 0; kill < KILLS; kill++) {
    for (const id of group.ids) {
      const writes = await group.read(id);
      if (writes !== kill) throw new Error(`node ${id} has applied ${writes} of ${kill} writes`);
    }
    // The varying wait spreads the kills over a heartbeat interval.
    await new Promise((resolve) => setTimeout(resolve, 500 + ((37 * kill) % 100)));
    await group.read(group.ids[0]);
    const leader = await group.leader(group.ids[0]);
    const followers = group.ids.filter((id) => id !== leader);
    const started = performance.now();
    const killed = group.kill(leader);
    await group.write(followers[kill % followers.length]);
    times.push(performance.now() - started);
    await killed;
    group.restart(leader);
  }
  return times;
}
