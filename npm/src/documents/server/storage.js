// The interface between the server and its storage. `directory-storage.js` and `postgres/` implement it, and
// `npm/consumers/documents/node/test/storage.test.js` holds both to it.

/** @typedef {import("../doc/doc.js").Doc<any>} Doc */

/**
 * Where a server keeps its documents. Names are valid and in NFC.
 *
 * @typedef {object} Storage
 * @property {(name: string, doc: Doc, hooks: StoreHooks) => Promise<Store>} open Loads a document into `doc`, and
 *   stores its changes from then on. A document that does not exist is created. Until a change is durable, the server
 *   links of `doc` send nothing that reveals it.
 * @property {(name: string, doc: Doc) => Promise<{ prefix?: string } | undefined>} read Loads a document without
 *   changing the storage, even if a server has it open. Resolves with `undefined` if it does not exist.
 * @property {(name: string) => Promise<{ prefix?: string } | undefined>} find Resolves with `undefined` unless a name
 *   has a document or a deletion record. It loads and changes nothing.
 * @property {(prefix: string) => AsyncIterable<string>} list The names that start with `prefix`, in UTF-8 byte order.
 * @property {(prefix: string) => AsyncIterable<string>} listDeleted Like `list`, for the names with deletion records.
 * @property {(name: string) => Promise<Status>} status Changes nothing.
 * @property {(name: string) => Promise<boolean>} delete Resolves with whether the document existed. This process must
 *   not have it open. It adds a deletion record atomically, even if there is no document. It rejects and changes
 *   nothing if the document cannot be read.
 * @property {(name: string, version: Uint8Array) => Promise<DeletionOutcome>} addDeletion Adds a deletion record of
 *   another storage. If the stored document is a copy of the deleted one, it is deleted atomically.
 * @property {() => Promise<void>} check Rejects if the storage cannot take writes, or while another process
 *   keeps this one from opening a document.
 * @property {() => Promise<void>} close Call it after all stores have closed.
 * @property {import("./follow/queue.js").Queues} queues What each follower has yet to handle.
 * @property {{ read(): Promise<string | undefined>, record(path: string): void }} [basePath] The base path with which a
 *   directory was last served. A recorded one is written before the next document opens.
 * @property {Peers} [peers] Present if other processes can use the storage at the same time.
 */

/**
 * @typedef {object} Status
 * @property {boolean} exists
 * @property {Uint8Array[]} deletions The name's deletion records. Each is what `doc.version()` returned at a
 *   deletion, for an empty document if there was none. Records are never removed.
 */

/** @typedef {"deleted" | "kept" | "absent"} DeletionOutcome What became of the stored document. */

/**
 * @typedef {object} StoreHooks
 * @property {(doc: Doc, deletions: Uint8Array[]) => Promise<Uint8Array | void>} [fill] Writes the first contents into
 *   a temporary document, or resolves with an update to store instead. The stored document is created with all of them
 *   or not at all. If the name gains a deletion record meanwhile, the result is discarded and `fill` is called again.
 * @property {(error: unknown) => void} onError A write has failed. It is retried until `close`.
 * @property {(error: Error) => void} onEnd The open copy can no longer be stored. Close the store.
 */

/**
 * The storage of one open document.
 *
 * @typedef {object} Store
 * @property {Uint8Array[]} deletions The name's deletion records at the moment when this document was found or created.
 * @property {Promise<void>} saved Resolves when every edit so far is durable, and rejects if a write fails first.
 * @property {() => void} hurry Says that a caller waits for the edits so far. Without it, a write may wait a little
 *   longer for others to join it.
 * @property {() => Promise<void>} refresh Resolves when the document has everything that was durable at the call.
 * @property {{ take(): Promise<string | undefined>, give(last: string): Promise<void> }} ids The replica IDs of ended
 *   sessions. Each is lent at most once. Neither method rejects.
 * @property {(prefix: string) => Promise<string>} recordPrefix Records a path prefix durably unless the document has
 *   one, and returns the recorded prefix.
 * @property {() => Promise<void>} close Rejects if edits remain unstored.
 */

/**
 * Passes revocations between processes.
 *
 * @typedef {object} Peers
 * @property {(selector: import("./access.js").Selector) => Promise<void>} disconnect
 * @property {(events: PeerEvents) => void} listen
 */

/**
 * @typedef {object} PeerEvents
 * @property {(selector: import("./access.js").Selector) => void} disconnect Another process has called `disconnect`.
 * @property {() => void} missed Such calls may have been missed.
 */

export {};
