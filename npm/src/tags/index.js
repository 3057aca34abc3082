// `quorate/tags`: a client for the program `quorate-tags`. It needs only `fetch`.

import { Nodes } from "./nodes.js";

export { TagError } from "./error.js";

/**
 * @typedef {string | number | boolean | { decimal: string } | { time: string } | { bytes: string }} Scalar
 * @typedef {Scalar | Scalar[]} Value
 * @typedef {Scalar | bigint | Date | Uint8Array} ScalarInput
 * @typedef {ScalarInput | readonly ScalarInput[]} ValueInput
 * @typedef {{ key: string, tags: Record<string, Value>, labels: string[] }} TaggedObject
 * @typedef {{ changed: number, token: string, repeated?: boolean }} Receipt
 * @typedef {{ gt?: ScalarInput, gte?: ScalarInput, lt?: ScalarInput, lte?: ScalarInput }} Bounds
 * @typedef {({ tag: string, eq?: ValueInput } & Bounds) | { label: string }
 *   | { all: Condition[] } | { any: Condition[] } | { not: Condition }} Condition
 * @typedef {{ where?: Condition, prefix?: string, cursor?: string | null, limit?: number,
 *   count?: boolean, objects?: boolean }} Query
 * @typedef {{ keys: string[], cursor: string | null, count?: number, objects?: TaggedObject[] }} Page
 * @typedef {{ tag?: string, where?: Condition, cursor?: Scalar | null, limit?: number }} FacetQuery
 * @typedef {{ values: { value: Scalar, count: number }[], cursor: Scalar | null }} Facets
 * @typedef {{ where?: Condition, prefix?: string, cursor?: string | null }} FeedQuery
 * @typedef {{ names: { name: string, count: number }[], cursor: string | null }} Names
 */

/**
 * @typedef {object} Change
 * @property {boolean} [delete] Deletes the object, before the other fields apply.
 * @property {Record<string, ValueInput | null>} [tags] The tags to set. `null` removes one.
 * @property {readonly string[]} [addLabels]
 * @property {readonly string[]} [removeLabels]
 */

/**
 * @typedef {object} FeedPage
 * @property {boolean} reset Clear your copy before you apply this page.
 * @property {TaggedObject[]} objects Each replaces the object with its key.
 * @property {string[]} removed Delete these keys, if you have them.
 * @property {boolean} more If `false`, your copy now equals the matching objects of one node.
 * @property {string} cursor Store it together with this page, and pass it to `follow` after a restart.
 */

/**
 * A program may have neither the types of Node nor those of the DOM.
 * @typedef {typeof globalThis extends { AbortSignal: { prototype: infer T } } ? T : unknown} Signal
 * @typedef {typeof globalThis extends { fetch: infer T } ? T : unknown} Fetch
 */

/**
 * @typedef {object} ClientOptions
 * @property {string} [accessToken] The server's `--token` or `--read-token`.
 * @property {number} [timeoutMs] The time for a call, on all nodes together. The default is 10,000.
 * @property {number} [copies] The number of nodes that must store a write. The default is the server's `--copies`, or
 *   else a majority.
 * @property {number} [contact] Use only nodes that have caught up since their start, and reach this many members,
 *   including themselves. The default is 1. With 0, a node that is catching up answers from its old data.
 * @property {boolean} [repeatWrites] Whether to send a write again if its answer was lost. The first attempt can then
 *   still arrive later, and bring back a tag that you have removed since. The default is to throw `unknown_outcome`.
 * @property {number} [forgetReadsMs] How long calls fail with `behind` before the client stops waiting for what it has
 *   read. By default, one call fails. With `Infinity`, the client never returns older data.
 * @property {Fetch | undefined} [fetch]
 */

/** @typedef {{ timeoutMs?: number, copies?: number, signal?: Signal }} CallOptions */

/**
 * A node that has seen `id` skips the write. It keeps the ID for `idLifetime` seconds, or else for good.
 * @typedef {CallOptions & { id?: string, idLifetime?: number }} WriteOptions
 */

/**
 * Uses one node until it fails, and then the next. A call sees what the client has written and read, or throws.
 *
 * If no node has what the client has read, the call throws `behind`. Later calls then go on without it.
 */
export class TagClient {
  #nodes;

  /**
   * @param {string | readonly string[]} urls The addresses of the nodes, in the order in which to try them.
   * @param {ClientOptions} [options]
   */
  constructor(urls, options = {}) {
    this.#nodes = new Nodes([urls].flat(), options);
  }

  /**
   * Stands for this client's writes, reads and events. Give it unchanged to another client, for example in a cookie,
   * and that one waits for them in the same way. Set it to `undefined` to stop waiting for a write whose only node is
   * lost.
   * @returns {string | undefined}
   */
  get token() {
    return this.#nodes.tokens.export() || undefined;
  }

  set token(token) {
    this.#nodes.tokens.import(token ?? "");
  }

  /**
   * Reads an object, or `null` if the key has no tags or labels.
   * @param {string} key
   * @param {CallOptions} [options]
   * @returns {Promise<TaggedObject | null>}
   */
  async get(key, options) {
    return (await this.getMany([key], options))[0] ?? null;
  }

  /**
   * Reads up to 1,000 objects at one moment.
   * @param {readonly string[]} keys
   * @param {CallOptions} [options]
   * @returns {Promise<(TaggedObject | null)[]>}
   */
  async getMany(keys, options) {
    return (await this.#nodes.post("/read", { keys }, options)).objects;
  }

  /**
   * Sets and removes tags and labels of an object.
   * @param {string} key
   * @param {Change} change
   * @param {WriteOptions} [options]
   * @returns {Promise<Receipt>}
   */
  update(key, change, options) {
    return this.batch([{ ...change, key }], options);
  }

  /**
   * Removes all tags and labels of an object.
   * @param {string} key
   * @param {WriteOptions} [options]
   * @returns {Promise<Receipt>}
   */
  delete(key, options) {
    return this.update(key, { delete: true }, options);
  }

  /**
   * Applies changes in order. They become visible together on every node.
   * @param {readonly (Change & { key: string })[]} changes
   * @param {WriteOptions} [options]
   * @returns {Promise<Receipt>}
   */
  batch(changes, options) {
    const { id, idLifetime, ...rest } = options ?? {};
    return this.#nodes.post("/batch", { changes, id, idLifetime }, rest);
  }

  /**
   * Returns one page of matching keys.
   * @param {Query} [query]
   * @param {CallOptions} [options]
   * @returns {Promise<Page>}
   */
  query(query = {}, options = {}) {
    return this.#nodes.post("/query", query, options);
  }

  /**
   * Yields all matching objects in the order of their keys, and fetches the pages as needed.
   * @param {Condition} [where]
   * @param {CallOptions & { prefix?: string }} [options] `prefix` selects keys. The others apply to each page.
   * @returns {AsyncGenerator<TaggedObject>}
   */
  async *find(where, options) {
    const { prefix, ...rest } = options ?? {};
    /** @type {Page | undefined} */
    let page;
    while (page?.cursor !== null) {
      page = await this.query({ where, prefix, cursor: page?.cursor, limit: 1_000, objects: true }, rest);
      yield* page.objects ?? [];
    }
  }

  /**
   * Returns one page of a tag's values, or of the labels, with the number of matching objects for each.
   * @param {FacetQuery} [query]
   * @param {CallOptions} [options]
   * @returns {Promise<Facets>}
   */
  facets(query = {}, options = {}) {
    return this.#nodes.post("/facets", query, options);
  }

  /**
   * Returns one page of the tag names, with the number of objects that have each.
   * @param {{ cursor?: string | null, limit?: number }} [query]
   * @param {CallOptions} [options]
   * @returns {Promise<Names>}
   */
  names(query = {}, options = {}) {
    return this.#nodes.post("/names", query, options);
  }

  /**
   * Yields all matching objects and then their changes, in pages, and moves between nodes until you abort. With the
   * `cursor` of a page, it continues after that page. The first page comes at once, and an empty one every ten seconds.
   * It throws `unavailable` if proxies or certificates have refused it on every address for `timeoutMs`.
   * @param {FeedQuery} [query]
   * @param {{ signal?: Signal }} [options]
   * @returns {AsyncGenerator<FeedPage>}
   */
  follow(query = {}, options = {}) {
    return this.#nodes.poll(query, options);
  }

  /**
   * Yields the keys that change, and reconnects until you abort. After a `reset`, which also comes first, read
   * everything again. Read with this client, which waits on any node for what the events have reported.
   * It cannot resume, so prefer `follow`.
   * @param {{ signal?: Signal }} [options]
   * @returns {AsyncGenerator<{ type: "reset" } | { type: "change", keys: string[] }>}
   */
  async *changes({ signal } = {}) {
    for await (const { type, keys } of this.#nodes.follow("/changes", signal)) {
      if (type === "reset") yield { type };
      if (type === "change") yield { type, keys };
    }
  }

  /** Keeps Vue from wrapping this object in a proxy, which cannot reach its private state. @protected */
  get [Symbol.toStringTag]() {
    return "TagClient";
  }
}
