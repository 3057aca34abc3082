// What a document shares with its containers, connections and stores: the WebAssembly object, and the loop that
// delivers its events.

import { QuorateError } from "../../shared/error.js";
import { Deferred } from "./deferred.js";
import { NOTHING, takeBytes, takeJson } from "./direct.js";
import { Listener, Scope, registrations } from "./listeners.js";
import { Names } from "./names.js";
import { Origins } from "./origins.js";
import { Paths, withoutValues } from "./paths.js";
import { unpack } from "./values.js";

/** @typedef {import("../../quorate.js").DocState} DocState */
/** @typedef {import("./listeners.js").Audience & { kind: number, id: number, data: any }} QueuedEvent */

/**
 * What the other side of a link did with the edits. It says `received` if it cannot promise that they are stored,
 * and `declined` if the link is read-only.
 *
 * @typedef {"stored" | "received" | "declined"} Confirmation
 */

/**
 * @typedef {object} LinkHooks
 * @property {() => void} flush
 * @property {() => void} heard
 * @property {(revision: number, outcome: Confirmation) => void} confirmed
 */

/** The kinds of `DocState.event`. The one that is left is a confirmation without storage. */
const [UPDATE, CHANGE, REPEAT, PRESENCE, HISTORY, HEARD, STORED, DECLINED, TEXT] = [0, 1, 2, 3, 4, 5, 7, 8, 9];
/** The interests of `DocState.listen`. */
export const [PATCHES, VALUES, TEXT_EDITS] = [0, 1, 2];
/** `TICK` in the crate. */
const TICK_MS = 5_000;
/** A document is loaded once this many calls wait for that, because each takes memory. */
const MOST_AWAITING_LOAD = 10_000;

/** The prototype of a freed state. Unlike a check in every method, it costs nothing until then. */
const FREED = new Proxy(Object.create(null), {
  get() {
    throw new QuorateError("freed", "this document was freed");
  },
});

/** @type {WeakMap<object, Session>} */
export const sessions = new WeakMap();

/** @param {object} doc */
export function sessionOf(doc) {
  const session = sessions.get(doc);
  if (session) return session;
  throw new QuorateError("bad-argument", "the document must be a Doc of this package");
}

export class Session {
  /** How often all tombstones were pruned. A store then also deletes its other copies of old data. */
  erasures = 0;
  /** The name of the document in each place that syncs or stores it. @type {Map<string, string>} */
  boundNames = new Map();
  /** The connections of `connectTabs`. @type {Set<{ close: () => void, restart: () => void }>} */
  tabs = new Set();
  /** The stores that do not know yet whether the site's data was cleared. `tabs` wait for them. @type {Set<object>} */
  storesInDoubt = new Set();
  /** How often a history was told to undo. */
  undos = 0;
  /**
   * The early listeners keep copies of the contents. They hear of a step as soon as it ends, even while an earlier one
   * is being delivered, so no other listener can find a copy that is out of date. They must not edit.
   * `edit` tells of every change that did not arrive on a link, without the cost of encoding it.
   *
   * @type {Record<"update" | "presence" | "relay" | "history" | "edit" | "earlyChange", Set<Function>>}
   */
  listeners = {
    update: new Set(),
    presence: new Set(),
    relay: new Set(),
    history: new Set(),
    edit: new Set(),
    earlyChange: new Set(),
  };
  origins = new Origins();
  isFreed = false;
  /** What `keepHistory` returns without options. @type {object | undefined} */
  history;
  /** @type {Map<number, LinkHooks>} */
  #links = new Map();
  /** The arguments of `attachStore`. @type {Map<() => void, () => Promise<void>>} */
  #stores = new Map();
  /** Resolves when the document is freed. @type {PromiseWithResolvers<void> | undefined} */
  #freed;
  #names = new Names();
  #paths = new Paths();
  #scopes = new Scope();
  /** How many steps are open within each other. */
  #depth = 0;
  /** That of the open step. @type {unknown} */
  #origin;
  /**
   * Set once a listener is added after edits of the open step: its order, and how far the step was reported to it.
   *
   * @type {{ order: number, reported: number } | undefined}
   */
  #late;
  /** Events that wait for delivery. @type {QueuedEvent[]} */
  #queue = [];
  #isDelivering = false;
  #hasMore = false;
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #timer;
  #state;
  /** @type {((state: DocState) => void)[]} */
  #awaitingLoad = [];
  /** The text listeners by event and text. @type {Map<string, Set<Listener>>} */
  #byText = new Map();

  /** @param {DocState | Deferred} state */
  constructor(state) {
    this.#state = state;
  }

  /** @returns {DocState} */
  get state() {
    return this.#state instanceof Deferred ? this.#load(this.#state) : this.#state;
  }

  /** @param {Deferred} deferred */
  #load(deferred) {
    const state = (this.#state = deferred.load());
    for (const read of this.#awaitingLoad.splice(0)) read(state);
    return state;
  }

  /**
   * Reads the state as it is now. If it is still to be loaded, the call waits for that, and precedes any change.
   *
   * @param {(state: DocState) => void} read
   */
  readWhenLoaded(read) {
    if (this.isFreed) return;
    const canWait = this.#state instanceof Deferred && this.#awaitingLoad.length < MOST_AWAITING_LOAD;
    if (canWait) this.#awaitingLoad.push(read);
    else read(this.state);
  }

  /** The state, unless it is still to be loaded or was freed. */
  get loadedState() {
    return this.isFreed || this.#state instanceof Deferred ? undefined : this.#state;
  }

  /**
   * The contents of a container, or `undefined` if they have to be read from `state`.
   *
   * @param {Uint8Array} address
   */
  peek(address) {
    return this.#state instanceof Deferred ? this.#state.preview.read(address) : undefined;
  }

  /**
   * The contents of a container as plain data, or of the document if the address is empty.
   *
   * @param {Uint8Array} address
   */
  json(address) {
    return unpack(this.peek(address) ?? this.state.json(address));
  }

  /** Whether a directory, IndexedDB or a server's storage records the document. */
  get hasStore() {
    return this.#stores.size > 0;
  }

  /**
   * Resolves when one of the stores has every edit so far, and rejects if all of them fail. It also resolves when the
   * document is freed, because its stores report nothing afterwards.
   *
   * @returns {Promise<void>}
   */
  async whenStored() {
    const stores = [...this.#stores.values()];
    // The edits of an open step reach the stores only when it ends.
    if (this.isInStep) await Promise.resolve();
    if (this.isFreed) return;
    this.#freed ??= Promise.withResolvers();
    await Promise.race([Promise.any(stores.map((saved) => saved())), this.#freed.promise]);
  }

  /** Whether a step is open. Its edits can be read, but no listener knows of them yet. */
  get isInStep() {
    return this.#depth > 0;
  }

  /**
   * Runs a step. Steps within a step are part of it.
   *
   * @template R
   * @param {() => R} body
   * @param {unknown} [origin]
   * @param {import("./names.js").Element | null} [element] What is changed, if only that; `null` where `body` makes
   *   steps of its own.
   * @returns {R}
   */
  transact(body, origin, element) {
    const before = this.#revision();
    if (this.#depth++ === 0) this.#origin = origin;
    try {
      return body();
    } finally {
      this.#names.change(element);
      if (--this.#depth === 0 && !this.isFreed) {
        this.#commit();
        this.#tellEdit(before);
        this.#deliver();
      }
    }
  }

  /**
   * Calls something other than an edit, and delivers the events that it causes.
   *
   * @template R
   * @param {(state: DocState, tag: number) => R} call
   * @param {boolean | "received"} [mayChange] Whether the contents may be different afterwards, and if a link did it.
   * @param {unknown} [origin] `tag` stands for it.
   * @returns {R}
   */
  run(call, mayChange = false, origin) {
    const before = mayChange === true && this.#revision();
    try {
      return call(this.state, this.origins.tagOf(origin));
    } finally {
      if (mayChange) this.#names.change();
      if (this.#depth === 0) {
        this.#tellEdit(before);
        this.#deliver();
      }
    }
  }

  #commit() {
    const late = this.#late;
    if (late) this.#reportToLate();
    this.state.commit(this.origins.tagOf(this.#origin));
    this.#late = this.#origin = undefined;
    if (late) this.#collect(0, late.order);
  }

  /** A listener that is added during a step must not hear the earlier edits, so it hears the step in parts. */
  #reportToLate() {
    const late = this.#late;
    const reported = this.state.reportSince(late?.reported ?? -1, this.origins.tagOf(this.#origin));
    if (late) this.#collect(late.order, registrations, true);
    if (late || reported > 0) this.#late = { order: late?.order ?? registrations, reported };
  }

  /** @param {Uint8Array} address @param {number} interest @param {Function} callback */
  #createListener(address, interest, callback) {
    if (this.isInStep && !this.isFreed) this.#reportToLate();
    this.#watch(address, interest, 1);
    return new Listener(callback, interest === VALUES);
  }

  #revision() {
    return this.listeners.edit.size > 0 && !this.isFreed && this.state.revision;
  }

  /** @param {number | false} before */
  #tellEdit(before) {
    if (before && before !== this.#revision()) tell(this.listeners.edit);
  }

  /**
   * The keys of a map, the elements of a set.
   *
   * @param {Uint8Array} address
   */
  names(address) {
    return this.#names.of(this.state, address);
  }

  /**
   * Adds a listener, and returns a function that removes it.
   *
   * @param {keyof Session["listeners"]} event
   * @param {Function} listener
   */
  listen(event, listener) {
    const subscribe = () => this.isFreed || this.state.subscribe(this.listeners.update.size > 0);
    this.listeners[event].add(listener);
    subscribe();
    this.#schedule();
    return () => {
      this.listeners[event].delete(listener);
      subscribe();
      this.#schedule();
    };
  }

  /**
   * Adds a listener for the changes of a container or of the document, and returns a function that removes it.
   *
   * @param {Uint8Array} address
   * @param {string[]} path
   * @param {Function} callback
   * @param {{ values?: boolean }} [options]
   */
  listenToChanges(address, path, callback, options) {
    const wantsValues = options?.values !== false;
    const interest = wantsValues ? VALUES : PATCHES;
    // The document calls a function once, however often it was added.
    const others = path.length === 0 ? [...this.#scopes.listeners] : [];
    const same = others.find((it) => it.callback === callback && it.wantsValues === wantsValues);
    const listener = same ?? this.#createListener(address, interest, callback);
    this.#scopes.add(path, listener);
    return () => {
      if (this.#scopes.delete(path, listener)) this.#watch(address, interest, -1);
    };
  }

  /**
   * Adds a listener for the deltas of one text, and returns a function that removes it.
   *
   * @param {"text" | "earlyText"} event
   * @param {Uint8Array} address
   * @param {Function} listener
   */
  listenToText(event, address, listener) {
    const [own, key] = [this.#createListener(address, TEXT_EDITS, listener), event + address.toHex()];
    const listeners = this.#byText.get(key) ?? new Set();
    this.#byText.set(key, listeners.add(own));
    return () => {
      if (!listeners.delete(own)) return;
      if (listeners.size === 0) this.#byText.delete(key);
      this.#watch(address, TEXT_EDITS, -1);
    };
  }

  /** @param {Uint8Array} address @param {number} interest @param {number} count */
  #watch(address, interest, count) {
    if (!this.isFreed) this.state.listen(address, interest, count);
  }

  /**
   * @param {number} id
   * @param {LinkHooks} hooks
   * @returns {() => void} Detaches it.
   */
  attachLink(id, hooks) {
    this.#links.set(id, hooks);
    this.#schedule();
    return () => {
      this.#links.delete(id);
      this.#schedule();
    };
  }

  /**
   * @param {() => void} afterStep
   * @param {() => Promise<void>} [saved] Resolves when the store has every edit so far.
   * @returns {() => void} Detaches it.
   */
  attachStore(afterStep, saved = async () => {}) {
    this.#stores.set(afterStep, saved);
    return () => void this.#stores.delete(afterStep);
  }

  free() {
    if (this.isFreed) return;
    this.isFreed = true;
    this.#freed?.resolve();
    this.#schedule();
    this.#state.free();
    Object.setPrototypeOf(this.#state, FREED);
  }

  /** Ticks while something connects the document with others. */
  #schedule() {
    if (this.isFreed || this.#links.size + this.listeners.relay.size === 0) {
      clearInterval(this.#timer);
      this.#timer = undefined;
    } else if (this.#timer === undefined) {
      this.#timer = setInterval(() => this.run((state) => state.tick()), TICK_MS);
      // It must not keep Node running.
      /** @type {any} */ (this.#timer).unref?.();
    }
  }

  /** Events that listeners cause are delivered after the current one, so every listener hears the same order. */
  #deliver() {
    this.#hasMore = true;
    if (this.#isDelivering) return void this.#collect();
    this.#isDelivering = true;
    try {
      while (this.#hasMore && !this.isFreed) {
        this.#hasMore = false;
        this.#collect();
        // The loop also visits the events that listeners add.
        for (const event of this.#queue) if (!this.isFreed) this.#dispatch(event);
        if (this.#queue.length > 0) this.#queue = [];
        if (this.#stores.size > 0) for (const afterStep of this.#stores.keys()) guarded(afterStep);
        if (this.#links.size > 0) for (const { flush } of this.#links.values()) guarded(flush);
      }
      if (this.origins.hasLoose && !this.isFreed && !this.state.hasWaiting()) this.origins.sweep();
    } finally {
      this.#isDelivering = false;
    }
  }

  /** Queues the new events for a range of listeners. The early listeners hear only whole steps. */
  #collect(from = 0, to = registrations, isPart = false) {
    const { earlyChange } = this.listeners;
    for (let state, size; !this.isFreed && (size = (state = this.state).nextEvent()) !== NOTHING; ) {
      const event = state.event();
      const kind = event % 16;
      const id = Math.floor(event / 16);
      let data = kind === CHANGE || kind === TEXT ? unpack(takeJson(state, size)) : takeBytes(state, size);
      if (kind === CHANGE) {
        data = this.#paths.expand(data);
        if (earlyChange.size > 0 && !isPart) tell(earlyChange, data.map(withoutValues));
      } else if (kind === TEXT && !isPart) {
        this.#tellText("earlyText", { kind, id, data, from, to: Infinity });
      }
      this.#queue.push({ kind, id, data, from, to });
    }
  }

  /** @param {"text" | "earlyText"} name @param {QueuedEvent} event */
  #tellText(name, event) {
    const [text, delta] = event.data;
    for (const listener of [...(this.#byText.get(name + text) ?? [])]) {
      if (listener.isIn(event)) tell([listener.callback], delta, this.origins.get(event.id));
    }
  }

  /** @param {QueuedEvent} event */
  #dispatch(event) {
    const { kind, id, data } = event;
    const { listeners, origins } = this;
    if (kind === UPDATE) tell(listeners.update, data, origins.get(id));
    else if (kind === CHANGE) tellChanges(this.#scopes.distribute(data, event), origins.get(id));
    else if (kind === TEXT) this.#tellText("text", event);
    else if (kind === REPEAT || kind === PRESENCE) {
      if (data.length > 0) tell(listeners.relay, data, origins.get(id));
      if (kind === PRESENCE) tell(listeners.presence);
    } else if (kind === HISTORY) tell(listeners.history, id);
    else if (kind === HEARD) guarded(() => this.#links.get(id)?.heard());
    else this.#links.get(id)?.confirmed(data, kind === STORED ? "stored" : kind === DECLINED ? "declined" : "received");
  }
}

/**
 * @param {Iterable<Function>} listeners
 * @param {unknown} [data]
 * @param {unknown} [origin]
 */
function tell(listeners, data, origin) {
  for (const listener of [...listeners]) guarded(() => listener(data, origin));
}

/** @param {Listener[]} listeners @param {unknown} origin */
function tellChanges(listeners, origin) {
  for (const listener of listeners) {
    const { callback, changes } = listener;
    listener.changes = undefined;
    guarded(() => callback(changes, origin));
  }
}

/**
 * Reports an error as uncaught without interrupting the others: the step is done, and they must hear of it.
 *
 * @param {() => unknown} call
 */
function guarded(call) {
  try {
    call();
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}
