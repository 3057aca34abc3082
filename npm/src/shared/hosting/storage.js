// What a host needs of its storage.

/**
 * One change to the files. `write` creates or replaces a file, and `append` extends one that exists. `rename`
 * atomically replaces any file that has the new name. `remove` accepts a missing file. After `sync`, the contents of
 * a file must be durable, and after `syncDirectory`, the names of all files.
 *
 * @typedef {{ do: "write" | "append", file: string, bytes: Uint8Array }
 *   | { do: "sync" | "remove", file: string }
 *   | { do: "rename", file: string, to: string }
 *   | { do: "syncDirectory" }} StorageOperation
 */
/**
 * The files of one member. Only one host may use them at a time.
 *
 * @typedef {object} HostStorage
 * @property {() => Promise<string[]>} names Returns the names of all files.
 * @property {(file: string) => Promise<Uint8Array | undefined>} read Returns a whole file, if it exists.
 * @property {(operations: StorageOperation[]) => Promise<void>} run Performs operations in order, and rejects at the
 *   first failure. Calls may overlap, but then use different files.
 * @property {() => Promise<void>} close Releases the files. The host calls it when it stops.
 */

export {};
