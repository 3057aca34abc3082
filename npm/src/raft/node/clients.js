// What the program of this node wants: commands to be executed, and reads.
//
// A command goes into the log at the leader, wherever that is, and is answered here when this node applies it. On the
// way it may get lost, so it is sent again until it comes; a session keeps it from being executed twice. One call is
// under way at a time, and all that is proposed meanwhile goes with the next. Reads do the same.

import { randomBytes, randomInt } from "node:crypto";

import { QuorateError } from "../../error.js";
import { NodeKernel } from "../../quorate_raft.js";
import { Sessions } from "../member.js";
import { MARK_BYTES } from "./machine.js";

/** The most bytes of commands in one call; a single command may have more. */
const CALL_BYTES = 1 << 20;
/** The longest wait before an entry is proposed again, in election timeouts. */
const LONGEST_WAIT = 16;
/** An entry waits one more election timeout for each multiple of this size, because it may still be in transit. */
const BYTES_PER_WAIT = 64 << 10;
/** Refusals that pass: what was refused is sent again. */
const PASSING = ["no-leader", "not-leader", "busy", "action-refused"];

/**
 * @typedef {import("../types.js").SessionOutcome} Outcome
 * @typedef {import("./requests.js").Request} Request
 * @typedef {{ entry: Uint8Array, age: number, wait: number, resolve(outcome: Outcome): void }} Submitted
 * @typedef {Request & { command: string }} Proposal
 * @typedef {Request & { view: () => unknown }} Reader
 */

export class Clients {
  #kernel;
  #schedule;
  #requests;
  /** @type {number | undefined} */
  #leader;
  #term = 0;
  #sentInTerm = 0;
  #mark = randomBytes(MARK_BYTES).readBigUInt64BE();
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
  /** The ID of the last read. It must be unique across restarts. */
  #read = randomInt(2 ** 48 - 1);
  /** The first ID that was used for `#asking`. On a slow link, its answer can arrive after a retry. */
  #firstRead = Infinity;

  /**
   * @param {import("./kernel.js").Kernel} kernel @param {() => void} schedule Requests a turn.
   * @param {import("./requests.js").Requests} requests
   */
  constructor(kernel, schedule, requests) {
    this.#kernel = kernel;
    this.#schedule = schedule;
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
      if (!this.#isServing) this.#schedule();
    }, (request) => this.#unanswered(request));
  }

  /**
   * Executes a command of a session that the caller keeps.
   *
   * @param {string} command @param {{ session: number, sequence: number }} call @param {number} timeout
   * @returns {Promise<any>}
   */
  call(command, { session, sequence }, timeout) {
    const acknowledged = Math.max(sequence - 1, 0);
    const payload = Sessions.callPayload({ session, sequence, acknowledged, command: Buffer.from(`[${command}]`) });
    return this.#requests.add(timeout, async (request) => {
      request.isSent = true;
      const outcome = await this.submit(payload);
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
      request.resolve(sessionOf(await this.submit(Sessions.openPayload())));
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
      this.#schedule();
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

  /** Proposes the waiting commands, unless earlier ones are in flight. */
  flushCommands() {
    // Without a leader, commands stay here, so that a timeout can report that they were not sent.
    if (!this.#isServing && this.#proposals.length > 0 && this.#leader !== undefined) void this.#serve();
  }

  /** Asks for confirmation of the waiting reads, unless earlier ones are in flight. */
  flushReads() {
    if (this.#asking.length > 0 || this.#readers.length === 0) return;
    this.#asking = this.#readers.splice(0);
    this.#firstRead = this.#read + 1;
    this.#ask();
  }

  async #serve() {
    this.#isServing = true;
    if (this.#session === 0) {
      this.#session = sessionOf(await this.submit(Sessions.openPayload()));
      this.#sequence = 0;
    } else await this.#execute(this.#nextProposals());
    this.#isServing = false;
    if (this.#proposals.length > 0) this.#schedule();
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
    const commands = Buffer.from(`[${proposals.map(({ command }) => command).join()}]`);
    const outcome = await this.submit(NodeKernel.callPayload(this.#session, this.#sequence, commands));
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
  submit(payload) {
    const entry = Buffer.allocUnsafe(MARK_BYTES + payload.length);
    this.#mark = BigInt.asUintN(64, this.#mark + 1n);
    entry.writeBigUInt64BE(this.#mark);
    entry.set(payload, MARK_BYTES);
    return new Promise((resolve) => {
      const submitted = { entry, age: 0, wait: 0, resolve };
      this.#submitted.set(entry.toString("hex", 0, MARK_BYTES), submitted);
      this.#send(submitted, 2);
    });
  }

  /** @param {Submitted} submitted @param {number} wait After how many calls of `retry` it counts as lost. */
  #send(submitted, wait) {
    const isAccepted = this.#try(() => this.#kernel.propose(submitted.entry));
    submitted.age = 0;
    submitted.wait = isAccepted ? wait + Math.floor(submitted.entry.length / BYTES_PER_WAIT) : 1;
  }

  #ask() {
    if (this.#asking.length === 0) return;
    this.#read += 1;
    this.#try(() => this.#kernel.step({ do: "read", id: this.#read }));
  }

  /** Returns whether the kernel has accepted a step. @param {() => void} step */
  #try(step) {
    try {
      step();
      this.#schedule();
      return true;
    } catch (error) {
      if (error instanceof QuorateError && PASSING.includes(error.code)) return false;
      throw error;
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
    this.#sendAll();
  }

  /** Reads that may be served now. @param {number[]} reads */
  confirmed(reads) {
    if (!reads.some((id) => id >= this.#firstRead && id <= this.#read)) return;
    const readers = this.#asking;
    this.#asking = [];
    for (const reader of readers.filter((reader) => reader.isOpen)) {
      try {
        reader.resolve(reader.view());
      } catch (error) {
        reader.reject(error);
      }
    }
    if (this.#readers.length > 0) this.#schedule();
  }

  /** Sends everything again after an election. @param {number | undefined} leader @param {number} term */
  led(leader, term) {
    if (leader === this.#leader && term === this.#term) return;
    [this.#leader, this.#term] = [leader, term];
    if (leader === undefined) return;
    this.#schedule();
    // A follower on a slow link loses its leader again and again, although no message is lost.
    if (term !== this.#sentInTerm) this.#sendAll();
    this.#sentInTerm = term;
  }

  /** Sends everything again over a new connection to the leader. @param {number} peer */
  connected(peer) {
    if (peer === (this.#leader ?? peer)) this.#sendAll();
  }

  /** Sends again what may be lost. The waits double, so that copies do not fill a slow link. */
  retry() {
    this.#ask();
    for (const submitted of this.#submitted.values()) {
      submitted.age += 1;
      if (submitted.age >= submitted.wait) this.#send(submitted, Math.min(2 * submitted.wait, LONGEST_WAIT));
    }
  }

  #sendAll() {
    this.#ask();
    for (const submitted of this.#submitted.values()) this.#send(submitted, 2);
  }
}

/** @param {Outcome} outcome */
function sessionOf(outcome) {
  return "session" in outcome ? outcome.session : 0;
}

/** Tells each request what `apply` returned or threw. @param {Request[]} requests @param {Uint8Array} reply */
function answer(requests, reply) {
  /** @type {import("./machine.js").Answer[]} */
  const answers = JSON.parse(Buffer.from(reply).toString());
  answers.forEach(({ value, error, executed }, at) => {
    if (error === undefined) requests[at]?.resolve(value);
    else if (executed) {
      const message = `the command was executed, but its result is not a JSON value: ${error}`;
      requests[at]?.reject(new QuorateError("bad-result", message));
    } else requests[at]?.reject(new QuorateError("command-refused", error));
  });
}
