// A member that appends words to a list as fast as it can, with frequent snapshots. It reports each acknowledgement.

import { IndexedDbStorage, PortTransport, RaftHost, init } from "quorate/raft/browser";

const machine = { state: [], apply: (word) => machine.state.push(word) - 1 };
const transport = new PortTransport();
const ports = new Map();

self.onmessage = ({ data: { port, peer, ...start } }) => {
  if (!port) return void run(start).catch(reportError);
  transport.remove(ports.get(peer));
  transport.add(port);
  ports.set(peer, port);
};

async function run({ id, name, proposes }) {
  await init();
  const storage = await IndexedDbStorage.open(`member-${id}`);
  const options = { id, members: [1, 2, 3], machine, storage, transport, snapshotBytes: 500, timeout: Infinity };
  const start = (await RaftHost.exists(storage)) ? RaftHost.open : RaftHost.create;
  const host = await start({ ...options, electionTimeout: 150_000 });
  host.closed.catch(reportError);
  for (let number = 0; proposes; number++) {
    const word = `${name}.${number}`;
    postMessage({ word, position: await host.propose(word) });
  }
  postMessage({ list: await host.read(() => machine.state), snapshotIndex: host.status().snapshotIndex });
}
