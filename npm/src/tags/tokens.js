// What a client has written and read, as the tokens that its next request waits for.
//
// The first three parts of a token name a server process, and the fourth counts its writes. A token covers the
// earlier ones of its process, and the tokens of an answer cover those that its request has waited for.

// An exported token of a read has a zero before its last part, a hexadecimal checksum that no server pads. Every
// released server and client accepts that spelling, and the mark survives when a program joins lists of tokens.
const READ_MARK = /-0(?=[^-]+$)/;

export class Tokens {
  /** The number of times that the tokens of reads were given up. */
  losses = 0;
  /** @type {string[]} */
  #written = [];
  /** @type {string[]} */
  #read = [];
  /** @type {number | undefined} The start of the first request that was `behind` since the last answer. */
  #behindSince;

  /** @returns {string[]} */
  get all() {
    return union(this.#written, this.#read);
  }

  /**
   * The tokens as text, for another client. Those of reads are marked, so that the other client can give them up too.
   * @returns {string}
   */
  export() {
    const read = without(this.#read, this.#written).map((token) => token.replace(/-(?=[^-]+$)/, "-0"));
    return [...this.#written, ...read].join();
  }

  /** @param {string} text The result of `export`, or any list of tokens. */
  import(text) {
    [this.#written, this.#read, this.#behindSince] = [[], [], undefined];
    // Covered tokens are dropped. Otherwise a session that joins its tokens would double them with each request.
    for (const token of text ? text.split(",") : []) {
      if (READ_MARK.test(token)) this.#read = union(this.#read, [token.replace(READ_MARK, "-")]);
      else this.#written = union(this.#written, [token]);
    }
  }

  /**
   * @param {string} token
   * @param {string[]} covered
   */
  addWrite(token, covered) {
    this.#written = union(without(this.#written, covered), [token]);
    this.addRead([], covered);
  }

  /**
   * @param {string[]} tokens
   * @param {string[]} covered
   */
  addRead(tokens, covered) {
    this.#read = union(without(this.#read, covered), tokens);
  }

  /** Notes that a node had all tokens of a request. An event does not show that, because its request is older. */
  noteAnswer() {
    this.#behindSince = undefined;
  }

  /**
   * Gives up the tokens of reads if they seem lost, and returns whether it did. They also stand for other clients'
   * writes, so one lost write would otherwise stop every reader of its node for good.
   * @param {string} code The error of a request.
   * @param {number} start When that request began.
   * @param {number} limitMs How long requests must have been `behind`.
   */
  giveUpReads(code, start, limitMs) {
    const isOverdue = code === "behind" && performance.now() - (this.#behindSince ??= start) >= limitMs;
    if (!(isOverdue || code === "foreign_token") || this.#read.length === 0) return false;
    [this.#read, this.#behindSince] = [[], undefined];
    this.losses++;
    return true;
  }
}

/** @type {(token: string, other: string) => boolean} */
function covers(token, other) {
  const process = `${token.split("-", 3).join("-")}-`;
  const count = (/** @type {string} */ it) => parseInt(it.slice(process.length), 16);
  return token === other || (other.startsWith(process) && count(token) >= count(other));
}

/** @type {(tokens: string[], covering: string[]) => string[]} */
const without = (tokens, covering) => tokens.filter((token) => !covering.some((it) => covers(it, token)));

/** @type {(first: string[], second: string[]) => string[]} */
function union(first, second) {
  const kept = without(first, second);
  return [...kept, ...without(second, kept)];
}
