// `quorate/raft/browser`: a member of a group in a page or a worker.

import { module } from "../host/module.js";

export * from "../../shared/error.js";
export { RaftHost } from "./host.js";
export { IndexedDbStorage } from "../../shared/hosting/browser/indexeddb.js";
export { PortTransport } from "../../shared/hosting/browser/ports.js";

/**
 * @template Command, Result
 * @template [Machine=StateMachine<Command, Result>]
 * @typedef {import("./host.js").RaftHostOptions<Command, Result, Machine>} RaftHostOptions
 */
/**
 * @template Command, Result
 * @typedef {import("../host/commands.js").StateMachine<Command, Result>} StateMachine
 */
/**
 * @template Command, Result
 * @typedef {import("../host/commands.js").ManagedStateMachine<Command, Result>} ManagedStateMachine
 */
/** @typedef {import("../host/commands.js").ApplyContext} ApplyContext */
/** @typedef {import("../../shared/hosting/storage.js").HostStorage} RaftStorage */
/** @typedef {import("../../shared/hosting/storage.js").StorageOperation} StorageOperation */
/** @typedef {import("../../shared/hosting/links.js").HostTransport} RaftTransport */
/** @typedef {import("../../shared/hosting/links.js").Link} Link */
/** @typedef {import("../../shared/hosting/links.js").Identity} Identity */
/** @typedef {import("../../shared/hosting/links.js").Receiver} Receiver */
/** @typedef {import("../../shared/hosting/browser/ports.js").Port} Port */
/** @typedef {import("../../shared/hosting/browser/ports.js").PortTransportOptions} PortTransportOptions */

/**
 * Loads the WebAssembly module of `quorate/raft/browser`. Await it before you start a `RaftHost`.
 * Calling it again has no effect. If it rejects with `load-failed`, a later call tries again.
 *
 * @param {import("../../shared/types.js").ModuleSource | Promise<import("../../shared/types.js").ModuleSource>} [source]
 *   By default, the package's own file.
 * @returns {Promise<void>}
 */
export function init(source) {
  return module.loadOnce(() => source);
}
