// Decides when this tab leads: when it is its turn, or when the leader keeps it waiting.
//
// Two tabs may lead at once for a while. `storage.js` lets only one of them write or answer.

/** How long a leader may leave this tab's calls unanswered, in milliseconds. */
const PATIENCE = 2_500;
/** If this tab has itself been busy or frozen, the answers that have arrived meanwhile get this much time. */
const GRACE = 250;

export class Election {
  #names;
  #lead;
  /** Its wait for the lead, and then its term. @type {{ term: AbortController, isHolder: boolean } | undefined} */
  #attempt;
  #steals = false;
  #patience = PATIENCE;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** Set while the page is frozen. @type {PromiseWithResolvers<void> | undefined} */
  #resumed;

  /**
   * @param {ReturnType<typeof import("./messages.js").namesOf>} names
   * @param {(term: AbortController) => Promise<void>} lead Leads until the term is aborted, or this tab stops.
   */
  constructor(names, lead) {
    this.#names = names;
    this.#lead = lead;
  }

  /** Takes part until `signal` is aborted. It rejects if `lead` fails within its term. @param {AbortSignal} signal */
  async run(signal) {
    // A tab of Quorate 0.9.0 cannot steal the lead, so a tab leaves the lead and the queue before it freezes.
    const freeze = () => {
      this.#resumed ??= Promise.withResolvers();
      this.#attempt?.term.abort();
    };
    const resume = () => {
      this.#resumed?.resolve();
      this.#resumed = undefined;
    };
    globalThis.document?.addEventListener("freeze", freeze, { signal });
    globalThis.document?.addEventListener("resume", resume, { signal });
    signal.addEventListener("abort", resume);
    try {
      while (!signal.aborted) await (this.#resumed?.promise ?? this.#takeTurn(signal));
    } finally {
      this.#attempt = undefined;
      clearTimeout(this.#timer);
    }
  }

  /** Starts to wait for an answer, unless this tab already does. */
  expectAnswer() {
    const steal = () => {
      this.#timer = undefined;
      if (!this.#attempt) return;
      if (!this.#attempt.isHolder) {
        this.#steals = true;
        // A leader may only be slow, as with a large file. Tabs that kept interrupting each other would never finish.
        this.#patience *= 2;
        this.#attempt.term.abort();
      }
      this.expectAnswer();
    };
    this.#timer ??= setTimeout(() => (this.#timer = setTimeout(steal, GRACE)), this.#patience);
  }

  /** Ends the wait for an answer. @param {{ isAnswered: boolean }} how Otherwise another leader has taken over. */
  endWait({ isAnswered }) {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (isAnswered) this.#patience = PATIENCE;
  }

  /** @param {AbortSignal} stopping */
  async #takeTurn(stopping) {
    const attempt = { term: new AbortController(), isHolder: false };
    this.#attempt = attempt;
    const { term } = attempt;
    const signal = AbortSignal.any([stopping, term.signal]);
    const options = this.#steals ? { steal: true } : { signal };
    this.#steals = false;
    /** @type {Promise<void> | undefined} */
    let leading;
    const ended = new Promise((resolve) => term.signal.addEventListener("abort", resolve));
    // A tab that freezes must release the locks at once, and finishes its term when it resumes.
    const lead = () => (signal.aborted ? undefined : Promise.race([(leading = this.#lead(term)), ended]));
    const hold = () => {
      attempt.isHolder = true;
      // A tab of 0.9.0 holds this lock alone. It does not check for a theft, so the lock is never stolen.
      return navigator.locks.request(this.#names.leaderLock, { mode: "shared", signal }, lead);
    };
    try {
      await navigator.locks.request(this.#names.turnLock, options, hold);
    } catch (error) {
      // That is how a wait ends, and how a holder learns of a theft.
      if (Object(error).name !== "AbortError") throw error;
    } finally {
      term.abort();
    }
    await leading?.catch(() => {});
  }
}
