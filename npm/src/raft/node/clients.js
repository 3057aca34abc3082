// What the program of this node wants: commands to be executed, and reads.
//
// A command goes into the log at the leader, wherever that is, and is answered here when this node applies it. On the
// way it may get lost, so it is sent again until it comes; a session keeps it from being executed twice. One call is
// under way at a time, and all that is proposed meanwhile goes with the next. Reads do the same.

import { randomBytes, randomInt } from "node:crypto";

import { QuorateError } from "../../error.js";
import { Sessions } from "../member.js";
import { MARK_BYTES } from "./machine.js";

/** The most bytes of commands in one call; a single command may have more. */
const CALL_BYTES = 1 << 20;
/** Refusals that pass: what was refused is sent again. */
const PASSING = ["no-leader", "not-leader", "busy", "action-refused"];

/**
 * @typedef {import("../types.js").RaftInput} RaftInput
 * @typedef {import("../types.js").SessionOutcome} Outcome
 * @typedef {import("./requests.js").Request} Request
 * @typedef {{ entry: Uint8Array, isOld: boolean, resolve(outcome: Outcome): void }} Submitted
 * @typedef {Request & { command: string }} Proposal
 * @typedef {Request & { view: () => unknown }} Reader
 */

export class Clients {
  #step;
  #requests;
  /** @type {number | undefined} */
  #leader;
  #leaderKnown = () => {};
  /** Entries that were not applied here yet, by mark. @type {Map<string, Submitted>} */
  #submitted = new Map();
  /** @type {Proposal[]} */
  #proposals = [];
  #isServing = false;
  /** The session of this node; zero if it has none. */
  #session = 0;
  #sequence = 0;
  /** How often a snapshot was taken over, and entries passed by unseen. */
  #jumps = 0;
  /** @type {Reader[]} */
  #readers = [];
  /** Those whose read is being confirmed. @type {Reader[]} */
  #asking = [];
  /** The name of the last read. It must be new in all lives of the node. */
  #read = randomInt(2 ** 48 - 1);

  /** @param {(input: RaftInput) => void} step @param {import("./requests.js").Requests} requests */
  constructor(step, requests) {
    this.#step = step;
    this.#requests = requests;
  }

  /**
   * Executes a command once.
   *
   * @param {string} command As JSON.
   * @param {number} timeout In microseconds, as all times.
   * @returns {Promise<any>} What it returned.
   */
  propose(command, timeout) {
    return this.#requests.add(timeout, (request) => {
      this.#proposals.push(Object.assign(request, { command }));
      if (!this.#isServing) void this.#serve();
    }, (request) => this.#unanswered(request));
  }

  /**
   * Executes a command of a session that the caller keeps.
   *
   * @param {string} command @param {{ session: number, sequence: number }} call @param {number} timeout
   * @returns {Promise<any>}
   */
  call(command, { session, sequence }, timeout) {
    const payload = callPayload(session, sequence, [command]);
    return this.#requests.add(timeout, async (request) => {
      request.isSent = true;
      const outcome = await this.#submit(payload);
      if ("reply" in outcome) return answer([request], outcome.reply);
      const why =
        "message" in outcome ? outcome.message : `command ${sequence} was already executed, and its reply is gone`;
      request.reject(new QuorateError(outcome.outcome === "expired" ? "session-expired" : "bad-argument", why));
    }, (request) => this.#unanswered(request));
  }

  /** Opens a session. @param {number} timeout @returns {Promise<number>} */
  openSession(timeout) {
    return this.#requests.add(timeout, async (request) => {
      request.isSent = true;
      request.resolve(sessionOf(await this.#submit(Sessions.openPayload())));
    }, (request) => this.#unanswered(request));
  }

  /**
   * Calls `view` when the state has all that was committed before.
   *
   * @param {() => unknown} view @param {number} timeout
   * @returns {Promise<any>}
   */
  read(view, timeout) {
    return this.#requests.add(timeout, (request) => {
      this.#readers.push(Object.assign(request, { view }));
      this.#ask();
    }, () => this.#notDone("timeout", "the read was not confirmed in time"));
  }

  /** The error of a request that has waited long enough. @param {Request} request */
  #unanswered(request) {
    if (request.isSent) {
      const what = "the request timed out: the command may have been executed, or may be executed later";
      return new QuorateError("timeout", `${what}; the leader is ${this.#leader ?? "unknown"}`);
    }
    this.#proposals = this.#proposals.filter((proposal) => proposal !== request);
    return this.#notDone("busy", "the command was not sent, because earlier commands took too long");
  }

  /** @param {import("../../error.js").LaterErrorCode} code @param {string} what */
  #notDone(code, what) {
    if (this.#leader === undefined) return new QuorateError("no-leader", "no leader is known, so nothing was done");
    return new QuorateError(code, `${what}; the leader is ${this.#leader}`);
  }

  async #serve() {
    this.#isServing = true;
    // What is proposed together goes together.
    await undefined;
    while (this.#proposals.length > 0) {
      // What is taken below is sent at once, or it could not be said later that it was not.
      if (this.#leader === undefined) await new Promise((resolve) => (this.#leaderKnown = () => resolve(undefined)));
      else if (this.#session === 0) {
        this.#session = sessionOf(await this.#submit(Sessions.openPayload()));
        this.#sequence = 0;
      } else await this.#execute(this.#nextProposals());
    }
    this.#isServing = false;
  }

  #nextProposals() {
    let bytes = 0;
    const end = this.#proposals.findIndex(({ command }, at) => (bytes += command.length) > CALL_BYTES && at > 0);
    return this.#proposals.splice(0, end < 0 ? this.#proposals.length : end);
  }

  /** @param {Proposal[]} proposals */
  async #execute(proposals) {
    const jumps = this.#jumps;
    for (const proposal of proposals) proposal.isSent = true;
    this.#sequence += 1;
    const commands = proposals.map(({ command }) => command);
    const outcome = await this.#submit(callPayload(this.#session, this.#sequence, commands));
    if ("reply" in outcome) return answer(proposals, outcome.reply);
    // The session had to make room for others. If every entry was seen here, the call was not executed.
    this.#session = 0;
    if (jumps !== this.#jumps) return proposals.forEach((proposal) => proposal.reject(this.#unanswered(proposal)));
    for (const proposal of proposals) proposal.isSent = false;
    this.#proposals.unshift(...proposals.filter((proposal) => proposal.isOpen));
  }

  /**
   * Puts a payload into the log, once at least, and resolves with what it led to here.
   *
   * @param {Uint8Array} payload
   * @returns {Promise<Outcome>}
   */
  #submit(payload) {
    const mark = randomBytes(MARK_BYTES);
    const entry = Buffer.concat([mark, payload]);
    return new Promise((resolve) => {
      this.#submitted.set(mark.toString("hex"), { entry, isOld: false, resolve });
      this.#try({ do: "propose", payload: entry });
    });
  }

  async #ask() {
    await undefined;
    if (this.#asking.length > 0 || this.#readers.length === 0) return;
    this.#asking = this.#readers;
    this.#readers = [];
    this.#askAgain();
  }

  #askAgain() {
    this.#read += 1;
    this.#try({ do: "read", id: this.#read });
  }

  /** @param {RaftInput} input */
  #try(input) {
    try {
      this.#step(input);
    } catch (error) {
      if (!(error instanceof QuorateError && PASSING.includes(error.code))) throw error;
    }
  }

  /** An entry was applied here. @param {string} mark @param {Outcome} outcome */
  applied(mark, outcome) {
    this.#submitted.get(mark)?.resolve(outcome);
    this.#submitted.delete(mark);
  }

  /** The state was taken over from another node. */
  jumped() {
    this.#jumps += 1;
  }

  /** Reads that may be served now. @param {number[]} reads */
  confirmed(reads) {
    if (!reads.includes(this.#read)) return;
    const readers = this.#asking;
    this.#asking = [];
    for (const reader of readers.filter((reader) => reader.isOpen)) {
      try {
        reader.resolve(reader.view());
      } catch (error) {
        reader.reject(error);
      }
    }
    this.#ask();
  }

  /** Tells which node leads. What was sent to another leader is sent again. @param {number | undefined} leader */
  led(leader) {
    if (leader === this.#leader) return;
    this.#leader = leader;
    if (leader === undefined) return;
    this.#leaderKnown();
    this.sendAgain(true);
  }

  /** Sends again what may be lost: all, or what was there at the last call. @param {boolean} all */
  sendAgain(all) {
    if (this.#asking.length > 0) this.#askAgain();
    for (const submitted of [...this.#submitted.values()]) {
      if (all || submitted.isOld) this.#try({ do: "propose", payload: submitted.entry });
      submitted.isOld = true;
    }
  }
}

/** @param {number} session @param {number} sequence @param {string[]} commands */
function callPayload(session, sequence, commands) {
  const acknowledged = Math.max(sequence - 1, 0);
  return Sessions.callPayload({ session, sequence, acknowledged, command: Buffer.from(`[${commands.join()}]`) });
}

/** @param {Outcome} outcome */
function sessionOf(outcome) {
  return "session" in outcome ? outcome.session : 0;
}

/** Tells each request what `apply` returned or threw. @param {Request[]} requests @param {Uint8Array} reply */
function answer(requests, reply) {
  /** @type {{ value?: unknown, error?: string }[]} */
  const answers = JSON.parse(Buffer.from(reply).toString());
  answers.forEach(({ value, error }, at) => {
    if (error === undefined) requests[at]?.resolve(value);
    else requests[at]?.reject(new QuorateError("command-refused", error));
  });
}
