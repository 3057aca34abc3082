// A TCP proxy on loopback: a load balancer, or the address that follows a database's primary.

import { once } from "node:events";
import { connect, createServer } from "node:net";

import { defer } from "./hosts.js";

/** Forwards each connection to the port that `target` returns, or drops it if there is none. */
export async function proxy(t, target) {
  const sockets = new Set();
  const server = createServer({ noDelay: true }, (near) => {
    const port = target();
    if (!port) return near.destroy();
    const far = connect({ host: "127.0.0.1", port, noDelay: true });
    for (const [from, to] of [
      [near, far],
      [far, near],
    ]) {
      sockets.add(from);
      from.on("error", () => to.destroy()).on("close", () => sockets.delete(from));
      from.pipe(to);
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const cut = () => sockets.forEach((socket) => socket.destroy());
  defer(t, () => (server.close(), cut()));
  return { port: server.address().port, cut };
}
