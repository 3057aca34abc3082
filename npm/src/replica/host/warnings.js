// Decides when a host warns its operator, so that a lasting problem neither floods the log nor stays hidden.

/** The least time between two warnings about one subject, in milliseconds. */
const PAUSE = 60_000;
/** After this many sync rounds without a message, a member is reported. That is ten seconds by default. */
const SILENT_ROUNDS = 50;

/**
 * Returns a function that passes on at most one warning a minute for each subject, which by default is the text.
 *
 * @param {(text: string) => void} warn
 * @returns {(text: string, subject?: string) => void}
 */
export function throttled(warn) {
  /** When each subject was last reported, oldest first. @type {Map<string, number>} */
  const reported = new Map();
  return (text, subject = text) => {
    const now = performance.now();
    for (const [earlier, time] of reported) {
      if (now - time < PAUSE) break;
      reported.delete(earlier);
    }
    if (reported.has(subject)) return;
    reported.set(subject, now);
    warn(text);
  };
}

/** Reports each member that falls silent, once. It counts rounds, so that a pause of this process blames nobody. */
export class Silences {
  #id;
  #warn;
  /** The rounds since each other member was heard. @type {Map<number, number>} */
  #rounds = new Map();

  /** @param {number} id @param {(text: string) => void} warn */
  constructor(id, warn) {
    this.#id = id;
    this.#warn = warn;
  }

  /** @param {readonly number[]} members */
  watch(members) {
    const peers = members.filter((member) => member !== this.#id);
    this.#rounds = new Map(peers.map((peer) => [peer, this.#rounds.get(peer) ?? 0]));
  }

  /** @param {number} peer */
  hear(peer) {
    if (this.#rounds.has(peer)) this.#rounds.set(peer, 0);
  }

  countRound() {
    for (const [peer, rounds] of this.#rounds) {
      this.#rounds.set(peer, rounds + 1);
      if (rounds + 1 !== SILENT_ROUNDS) continue;
      this.#warn(`node ${peer} is silent: check that it runs with the same \`group\`, or remove it from the members`);
    }
  }
}
