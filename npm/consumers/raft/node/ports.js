// Hosts of `quorate/raft/browser` in the process of the test, with their files in memory.

import { PortTransport, RaftHost, init } from "quorate/raft/browser";

await init();

/** Returns a storage on a map from names to bytes. */
export function storageOf(files = new Map()) {
  const perform = ({ do: action, file, bytes, to }) => {
    if (action === "write") files.set(file, Buffer.from(bytes));
    if (action === "append") files.set(file, Buffer.concat([files.get(file), bytes]));
    if (action === "rename") files.set(to, files.get(file));
    if (action === "rename" || action === "remove") files.delete(file);
  };
  return {
    names: async () => [...files.keys()],
    read: async (file) => files.get(file),
    run: async (operations) => operations.forEach(perform),
    close: async () => {},
  };
}

/** A machine that appends each command to a list, and returns its length. */
export function listMachine() {
  const state = { list: [] };
  return { state, apply: (word) => state.list.push(word) };
}

/** Delivers every message to all of its ports, like a `BroadcastChannel` whose members are in different workers. */
export class Bus {
  #listeners = new Set();

  port() {
    return {
      postMessage: (message) => {
        const data = structuredClone(message);
        setImmediate(() => this.#listeners.forEach((listener) => listener({ data })));
      },
      addEventListener: (_, listener) => this.#listeners.add(listener),
      removeEventListener: (_, listener) => this.#listeners.delete(listener),
    };
  }
}

/**
 * Starts a host until the test ends. It is a group of its own by default.
 *
 * `how` is "create" or "open". `release` has the classes of another version.
 */
export async function startHost(t, how, options, release = { RaftHost }) {
  const defaults = { machine: listMachine(), storage: storageOf(), transport: new PortTransport() };
  const all = { id: 1, members: [1], ...defaults, electionTimeout: 100_000, timeout: Infinity, warn() {}, ...options };
  const host = await release.RaftHost[how](all);
  host.closed.catch(() => {});
  t.after(() => host.close());
  return Object.assign(host, { machine: all.machine, storage: all.storage });
}
