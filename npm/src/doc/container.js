// What all containers of a document have in common.
//
// A container is a handle: an address, and the session of the document. Two handles of one container are
// interchangeable.

import { QuorateError } from "../error.js";
import { shownType, unpack } from "./values.js";

/** @typedef {import("../quorate.js").DocState} DocState */
/** @typedef {import("./session.js").Session} Session */

/** What the generated code calls the containers. */
export const SHAPES = { map: 77, list: 76, set: 83, counter: 67, flag: 70, text: 84 };

/** The address of a container, which must be one. @type {(container: unknown) => Uint8Array} */
export let addressOf;

/** The base class of all containers. */
export class Container {
  static {
    addressOf = (container) => {
      if (container instanceof Container) return container.#address;
      throw new QuorateError("bad-argument", `expected a container of a document, not ${shownType(container)}`);
    };
  }

  /** @type {Session} */
  #session;
  #address;

  /**
   * @param {Session} session
   * @param {Uint8Array} address
   */
  constructor(session, address) {
    this.#session = session;
    this.#address = address;
    // A property that can be neither cloned nor forgotten by `JSON.stringify`: a handle is no data.
    this.toJSON = () => this.read((state, address) => unpack(state.json(address)));
  }

  /**
   * @protected
   * @template R
   * @param {(state: DocState, address: Uint8Array) => R} read
   * @returns {R}
   */
  read(read) {
    return read(this.#session.state, this.#address);
  }

  /**
   * The keys of a map, the elements of a set.
   *
   * @protected
   * @returns {readonly string[]}
   */
  names() {
    return this.#session.names(this.#address);
  }

  /**
   * @protected
   * @template R
   * @param {(state: DocState, address: Uint8Array) => R} write
   * @param {string} [element] Of a set, if nothing else is changed.
   * @returns {R}
   */
  write(write, element) {
    const [session, address] = [this.#session, this.#address];
    /** @type {import("./names.js").Element | undefined} */
    const changed = element === undefined ? undefined : [address, element];
    return session.transact(() => write(session.state, address), undefined, changed);
  }

  /**
   * @protected
   * @template C
   * @param {new (session: Session, address: Uint8Array, id?: string) => C} kind
   * @param {Uint8Array} address
   * @param {string} [id]
   * @returns {C}
   */
  open(kind, address, id) {
    return new kind(this.#session, address, id);
  }

  /** Removes all contents. */
  clear() {
    this.write((state, address) => state.clear(address));
  }
}
