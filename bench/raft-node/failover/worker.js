// One RaftHost that counts its writes, on IndexedDB and a BroadcastChannel.

import { IndexedDbStorage, PortTransport, RaftHost, init } from "/quorate/raft/browser/index.js";

const parameters = new URLSearchParams(location.search);
const [id, members] = [Number(parameters.get("id")), parameters.get("members").split(",").map(Number)];
let writes = 0;
const machine = {
  apply: () => (writes += 1),
  snapshot: () => new TextEncoder().encode(`${writes}`),
  restore: (bytes) => void (writes = Number(new TextDecoder().decode(bytes))),
};

async function start() {
  await init();
  const storage = await IndexedDbStorage.open(`member-${id}`);
  const transport = new PortTransport(new BroadcastChannel("failover"));
  const options = { id, members, machine, storage, transport, timeout: 60_000_000 };
  return (await RaftHost.exists(storage)) ? RaftHost.open(options) : RaftHost.create(options);
}

const started = start();
const calls = {
  read: (host) => host.read(() => writes),
  leader: (host) => host.status().leader,
  write: (host) => host.propose("value"),
};
self.onmessage = ({ data, ports: [port] }) => {
  started.then(calls[data]).then((result) => port.postMessage(result), reportError);
};
