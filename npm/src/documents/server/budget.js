// Limits the memory that clients can make a server hold.
//
// All documents share one WebAssembly memory, and running out of it would end them all. Over the limit, the server
// sheds large transfers first and then the largest documents, so the clients of small documents are not affected.

import { sessionOf } from "../doc/session.js";

/** @typedef {import("./storage.js").Doc} Doc */
/** @typedef {{ bufferedBytes: () => number, shed: () => void }} User */
/** @typedef {{ bytes: number, users: Map<User, number>, detach: () => void }} Account */

/** A client that buffers this much is uploading or downloading a large update. */
const TRANSFER_BYTES = 256 << 10;

export class Budget {
  #limit;
  /** @type {Map<Doc, Account>} */
  #accounts = new Map();
  #isShedding = false;
  /** The size of the documents that have clients, and of those clients' buffers. */
  bytes = 0;

  /** @param {number} limit */
  constructor(limit) {
    this.#limit = limit;
  }

  /**
   * Counts a client and its document until `remove` is called, which `user.shed` must do.
   *
   * @param {Doc} doc
   * @param {User} user
   */
  add(doc, user) {
    const account = this.#accounts.get(doc) ?? this.#open(doc);
    account.users.set(user, 0);
    return {
      /** Call it after the client's buffers may have changed. */
      update: () => {
        this.#measure(account, user);
        this.#enforce();
      },
      remove: () => {
        this.bytes -= account.users.get(user) ?? 0;
        if (!account.users.delete(user) || account.users.size > 0) return;
        this.bytes -= account.bytes;
        account.detach();
        this.#accounts.delete(doc);
      },
    };
  }

  /** @param {Doc} doc */
  #open(doc) {
    const session = sessionOf(doc);
    const measure = () => {
      const bytes = session.state.footprint();
      this.bytes += bytes - account.bytes;
      account.bytes = bytes;
      this.#enforce();
    };
    /** @type {Account} */
    const account = { bytes: 0, users: new Map(), detach: session.attachStore(measure) };
    this.#accounts.set(doc, account);
    return account;
  }

  /**
   * @param {Account} account
   * @param {User} user
   */
  #measure({ users }, user) {
    const before = users.get(user);
    if (before === undefined) return 0;
    const bytes = user.bufferedBytes();
    users.set(user, bytes);
    this.bytes += bytes - before;
    return bytes;
  }

  #enforce() {
    if (this.bytes <= this.#limit || this.#isShedding) return;
    this.#isShedding = true;
    const accounts = [...this.#accounts.values()];
    const documents = accounts.map(({ bytes, users }) => ({ bytes, users: [...users.keys()] }));
    // Of equal transfers, the newest goes first, so that the older ones can finish.
    const transfers = accounts
      .flatMap((account) => [...account.users.keys()].map((user) => ({ account, user })))
      .map(({ account, user }) => ({ bytes: this.#measure(account, user), users: [user] }))
      .filter(({ bytes }) => bytes >= TRANSFER_BYTES)
      .reverse();
    for (const { users } of [transfers, documents].flatMap((all) => all.sort((a, b) => b.bytes - a.bytes))) {
      if (this.bytes > this.#limit) for (const user of users) user.shed();
    }
    this.#isShedding = false;
  }
}
