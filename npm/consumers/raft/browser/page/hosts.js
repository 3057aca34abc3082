// What pages and workers share.

import * as quorate from "../node_modules/quorate/dist/raft/browser/index.js";

export { quorate };

/** Starts or restarts a host that appends commands to a list. By default, it is a group of its own on IndexedDB. */
export async function startHost({ name = "member", ports = [], group, ...options }) {
  const { IndexedDbStorage, PortTransport, RaftHost, init } = quorate;
  await init();
  const state = { list: [] };
  const machine = { state, apply: (word) => state.list.push(word) };
  const storage = options.storage ?? (await IndexedDbStorage.open(name));
  const all = { id: 1, members: [1], machine, storage, transport: new PortTransport(...ports, { group }) };
  const start = (await RaftHost.exists(storage)) ? RaftHost.open : RaftHost.create;
  const host = await start({ ...all, timeout: Infinity, ...options });
  host.closed.catch(() => {});
  return Object.assign(host, { state });
}
