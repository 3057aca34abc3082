// A counter that three processes share, each with an HTTP API: GET reads it, and POST increments it.
//
// `node server.js create` founds the group. Later, `node server.js open` starts all three, and `node server.js open 2`
// the second.

import { fork } from "node:child_process";
import { createServer } from "node:http";
import { fileURLToPath } from "node:url";

import { RaftNode } from "quorate/raft/node";

/** Where the nodes talk to each other. */
const PORTS = (process.env.RAFT_PORTS ?? "7001 7002 7003").split(" ");
const STATUS = { "no-leader": 503, busy: 503, timeout: 504 };

const [mode, id] = [process.argv[2], Number(process.argv[3])];
if (mode !== "create" && mode !== "open") throw new Error("pass `create` for the first start, and `open` later");
if (id) await serve();
else for (const node of ["1", "2", "3"]) fork(fileURLToPath(import.meta.url), [mode, node]);

async function serve() {
  // With the process that has started all three, if there is one.
  process.on("disconnect", () => process.exit());
  const machine = {
    state: { count: 0 },
    apply: ({ add }) => (machine.state.count += add),
  };
  const peers = Object.fromEntries(PORTS.map((port, at) => [at + 1, `ws://127.0.0.1:${port}`]));
  delete peers[id];
  const options = {
    id,
    peers,
    port: Number(PORTS[id - 1]),
    dir: `data/${id}`,
    secret: process.env.SECRET ?? "good enough on one machine",
    machine,
  };
  const node = await (mode === "create" ? RaftNode.create(options) : RaftNode.open(options));
  const server = createServer(async (request, response) => {
    try {
      const answer = request.method === "POST" ? node.propose({ add: 1 }) : node.read(() => machine.state.count);
      response.end(`${await answer}\n`);
    } catch (error) {
      response.statusCode = STATUS[error.code] ?? 500;
      response.end(`${error.code}: ${error.message}\n`);
    }
  });
  server.listen(Number(process.env.HTTP_PORT ?? 8000 + id), "127.0.0.1", () => {
    console.log(`node ${id}: http://127.0.0.1:${server.address().port}`);
  });
}
