// One tab's view of the tags that all tabs share. `messages.js` describes how they work together.

import { QuorateError } from "../../../shared/error.js";
import { hasLocks } from "../../../shared/hosting/browser/locks.js";
import { refuse } from "../../../shared/hosting/checks.js";
import { Listeners } from "../host/listeners.js";
import { init } from "../index.js";
import { Election } from "./election.js";
import { answer, openReplica } from "./leader.js";
import { namesOf, randomId } from "./messages.js";

/** @typedef {import("./messages.js").Message} Message */
/** @typedef {import("./messages.js").Call} Call */
/** @typedef {import("../types.js").TagChange} TagChange */

/** Keeps others from calling the constructor. */
const OPENING = Symbol();
/** The most calls that a tab has with the leader. An import must not keep it busy for so long that it seems frozen. */
const WINDOW = 5_000;

/** The same tags in every tab of a browser, however many are open. They are stored in IndexedDB. */
export class TagTabs {
  #name;
  #names;
  #channel;
  #election;
  #id = randomId();
  /** The ID of the leader, while one is known. @type {number | undefined} */
  #leader;
  /** The replica, if this tab leads. @type {import("./leader.js").Leader | undefined} */
  #own;
  #lastNumber = 0;
  /** The unanswered calls, oldest first. @type {Map<number, { call: Call } & PromiseWithResolvers<any>>} */
  #pending = new Map();
  /** Those that the leader has not been sent. @type {Call[]} */
  #unsent = [];
  /** @type {Listeners<TagChange[] | undefined>} */
  #listeners = new Listeners();
  /** Why it takes no more calls. @type {unknown} */
  #refusal;
  /** @type {unknown} */
  #failure;
  #stopping = new AbortController();
  /** @type {Promise<void>} */
  #stopped;

  /**
   * Opens the tags with this name, and creates them if there are none.
   *
   * @param {string} name
   * @param {never[]} rest It takes no options.
   * @returns {Promise<TagTabs>}
   */
  static async open(name, ...rest) {
    refuse(typeof name !== "string" || name === "", 'TagTabs.open takes a name, such as "photos"');
    const [option] = Object.keys(Object(rest[0]));
    const advice =
      "it shares tags only among the tabs of this browser. To sync with a server, use a Doc, or with peers, TagHost";
    refuse(option, `TagTabs.open has no option \`${option}\`: ${advice}`);
    if (!hasLocks() || !globalThis.indexedDB) {
      throw new QuorateError("unsupported", "TagTabs needs a browser, and a page from HTTPS or localhost");
    }
    await init();
    const tabs = new TagTabs(OPENING, name);
    // The answer shows that a leader has read the storage.
    await tabs.of("").catch((error) => tabs.close().then(() => Promise.reject(error)));
    return tabs;
  }

  /** @private @param {symbol} key @param {string} name */
  constructor(key, name) {
    refuse(key !== OPENING, "open the tags with `await TagTabs.open(name)`");
    this.#name = name;
    this.#names = namesOf(name);
    this.#election = new Election(this.#names, (term) => this.#lead(term));
    this.#channel = new BroadcastChannel(this.#names.channel);
    this.#stopped = navigator.locks
      .request(this.#names.tabLock + this.#id, () => this.#run())
      .catch((error) => this.#stop(error))
      .finally(() => this.#channel.close());
  }

  /**
   * Adds a tag. It resolves when the edit is durable. The edit takes effect once, whichever other tabs close meanwhile.
   *
   * @param {string} object @param {string} tag
   * @returns {Promise<void>}
   */
  add(object, tag) {
    return this.#call({ method: "add", object, tag }, { object, tag });
  }

  /**
   * Removes a tag, if the object has it. It resolves like `add`.
   *
   * @param {string} object @param {string} tag
   * @returns {Promise<void>}
   */
  remove(object, tag) {
    return this.#call({ method: "remove", object, tag }, { object, tag });
  }

  /**
   * Resolves with the tags of an object, in the order of their UTF-8 bytes. It sees this tab's earlier edits.
   *
   * @param {string} object
   * @returns {Promise<string[]>}
   */
  of(object) {
    return this.#call({ method: "of", object }, { object });
  }

  /**
   * Resolves with the objects that have a tag, in the order of their UTF-8 bytes.
   *
   * @param {string} [prefix] Lists only those whose names start with it.
   * @returns {Promise<string[]>}
   */
  objects(prefix = "") {
    return this.#call({ method: "objects", prefix }, { prefix });
  }

  /**
   * Calls `listener` when edits of any tab are durable. It gets `undefined` when changes may have gone unannounced:
   * after the tab that stored the tags has closed or frozen, or the storage was cleared. Read the tags again then.
   *
   * @param {(changes: TagChange[] | undefined) => void} listener
   * @returns {() => void} A function that unsubscribes.
   */
  subscribe(listener) {
    return this.#listeners.add(listener);
  }

  /**
   * Resolves after `close`, or rejects with the error that has stopped this object.
   *
   * @returns {Promise<void>}
   */
  get closed() {
    return this.#stopped.then(() => (this.#failure ? Promise.reject(this.#failure) : undefined));
  }

  /**
   * Finishes this tab's calls, and leaves the tags to the other tabs. A tab that closes need not call it.
   *
   * @returns {Promise<void>}
   */
  async close() {
    this.#refusal ??= new QuorateError("closed", "these tags are closed: open them again");
    await Promise.allSettled([...this.#pending.values()].map(({ promise }) => promise));
    this.#stop();
    await this.#stopped;
  }

  /** Follows the leader, and leads when it is this tab's turn. It returns when this tab stops. */
  async #run() {
    this.#channel.onmessage = ({ data }) => this.#receive(data);
    this.#channel.postMessage({ kind: "hello" });
    await this.#election.run(this.#stopping.signal);
  }

  /** @param {AbortController} term */
  async #lead(term) {
    const id = randomId();
    const signal = AbortSignal.any([this.#stopping.signal, term.signal]);
    // This lock shows the next leader whom it must revoke, so it is held until no write can be in flight.
    await navigator.locks.request(this.#names.tabLock + id, async () => {
      const own = await openReplica(this.#name, id, term);
      if (signal.aborted) return own.driver.close();
      signal.addEventListener("abort", () => void own.driver.close());
      this.#own = own;
      this.#post({ kind: "leader", leader: id });
      await own.driver.stopped().finally(() => (this.#own = undefined));
    });
  }

  /** @param {Message} message */
  #post(message) {
    const isForItself = "to" in message && [this.#id, this.#own?.id].includes(message.to);
    const hasChanges = message.kind === "results" && message.changes.length > 0;
    if (!isForItself || hasChanges) this.#channel.postMessage(message);
    this.#receive(message);
  }

  /** @param {Message} message */
  #receive(message) {
    if (this.#stopping.signal.aborted) return;
    if (message.kind === "hello") {
      if (this.#own) this.#post({ kind: "leader", leader: this.#own.id });
    } else if (message.kind === "leader") {
      if (message.leader !== this.#leader) this.#follow(message.leader);
    } else if (message.kind === "calls") {
      const own = this.#own;
      if (message.to !== own?.id) return;
      // Without an answer, the tabs repeat their calls to the next leader.
      const fail = (/** @type {unknown} */ error) => void (own.term.signal.aborted || this.#stop(error));
      answer(own, message.from, message.calls).then((results) => this.#post(results)).catch(fail);
    } else if (message.kind === "results") {
      if (message.changes.length > 0) this.#listeners.call(message.changes);
      if (message.to !== this.#id) return;
      for (const result of message.results) this.#settle(result);
      this.#election.endWait({ isAnswered: true });
      this.#send();
    }
  }

  /** @param {number} leader */
  #follow(leader) {
    this.#leader = leader;
    // A new leader must get all of them in order, because it skips every number below the last that it has seen.
    this.#unsent = [...this.#pending.values()].map(({ call }) => call);
    this.#election.endWait({ isAnswered: false });
    this.#send();
    void this.#watch(leader);
    this.#listeners.call(undefined);
  }

  /** The message of a leader whose term is over can arrive after that of its successor. @param {number} leader */
  async #watch(leader) {
    const { signal } = this.#stopping;
    await navigator.locks.request(this.#names.tabLock + leader, { mode: "shared", signal }, () => {}).catch(() => {});
    if (signal.aborted || this.#leader !== leader) return;
    this.#leader = undefined;
    this.#post({ kind: "hello" });
  }

  /** @param {import("./messages.js").Request} request @param {Record<string, unknown>} texts Its arguments. */
  #call(request, texts) {
    if (this.#refusal) return Promise.reject(this.#refusal);
    // A value that cannot be cloned would fail the other calls of its message.
    const wrong = Object.keys(texts).find((name) => typeof texts[name] !== "string");
    if (wrong) return Promise.reject(new QuorateError("bad-argument", `${wrong} must be a string`));
    const call = { number: ++this.#lastNumber, request };
    const pending = { call, ...Promise.withResolvers() };
    this.#pending.set(call.number, pending);
    if (this.#unsent.push(call) === 1) queueMicrotask(() => this.#send());
    return pending.promise;
  }

  #send() {
    if (this.#pending.size > 0) this.#election.expectAnswer();
    const room = WINDOW - (this.#pending.size - this.#unsent.length);
    if (this.#leader === undefined || this.#unsent.length === 0 || room <= 0) return;
    this.#post({ kind: "calls", from: this.#id, to: this.#leader, calls: this.#unsent.splice(0, room) });
  }

  /** @param {import("./messages.js").Result} result */
  #settle({ number, value, error }) {
    const pending = this.#pending.get(number);
    this.#pending.delete(number);
    if (error) pending?.reject(new QuorateError(error.code, error.message));
    else pending?.resolve(value);
  }

  /** @param {unknown} [failure] */
  #stop(failure) {
    if (this.#stopping.signal.aborted) return;
    this.#failure = failure;
    this.#refusal = failure ?? this.#refusal;
    this.#leader = undefined;
    this.#stopping.abort();
    for (const { reject } of this.#pending.values()) reject(this.#refusal);
    this.#pending.clear();
  }
}
