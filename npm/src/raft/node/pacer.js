// Group commit: decides when new commands wait, so that more of them share each packet and each sync.
//
// A leader starts the next round of appends when the last one is committed. A follower that is syncing sends its
// commands together with its acknowledgement. Nothing waits in an idle group.

/** A leader starts the next round after this many milliseconds anyway, so that distant nodes keep a pipeline. */
const LONGEST_ROUND = 10;

export class Pacer {
  #kernel;
  #journal;
  #schedule;
  /** The last index of the current round, or zero if the round has taken too long. */
  #awaited = 0;
  #sent = 0;
  /** @type {NodeJS.Timeout | undefined} */
  #timer;
  #syncs = 0;

  /**
   * @param {import("./kernel.js").Kernel} kernel @param {import("./journal.js").Journal} journal
   * @param {() => void} schedule Requests a turn.
   */
  constructor(kernel, journal, schedule) {
    this.#kernel = kernel;
    this.#journal = journal;
    this.#schedule = schedule;
  }

  /**
   * Starts a turn. Returns whether this turn holds back appends and their records.
   *
   * @param {() => void} propose Called unless this node's commands wait.
   */
  pace(propose) {
    if (this.#kernel.leaderIndex() === 0) this.#follow(propose);
    else if (this.#kernel.commitIndex() < this.#awaited) return true;
    else this.#startRound(propose);
    return false;
  }

  /** @param {() => void} propose */
  #follow(propose) {
    const journal = this.#journal;
    journal.flush();
    // A journal under load is never idle.
    if (!journal.isWriting || journal.syncs > this.#syncs) propose();
    this.#syncs = journal.syncs;
  }

  /** @param {() => void} propose */
  #startRound(propose) {
    propose();
    const last = this.#kernel.leaderIndex();
    if (last === this.#sent) return;
    this.#awaited = this.#sent = last;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#awaited = 0;
      this.#schedule();
    }, LONGEST_ROUND);
  }
}
