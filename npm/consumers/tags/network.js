// What stands between the processes of a test: slow links, and the proxies with the guide's configurations.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";

import { Node, freePort, membersOf, until } from "./processes.js";
import { PROGRAM, scratch } from "./support.js";

/** Returns ready nodes with slow links. Set a node's `allowance` to hold back what arrives after that many bytes. */
export async function distantCluster(t, count, options) {
  const nodes = [];
  t.after(() => Promise.all(nodes.map((node) => node.stop())));
  while (nodes.length < count) {
    const node = await Node.create(PROGRAM, scratch(), nodes.length + 1, options);
    await addRelay(t, node);
    nodes.push(node);
  }
  for (const node of nodes) node.options.MEMBERS = membersOf(nodes);
  await Promise.all(nodes.map((node) => node.start().then(() => node.ready())));
  return nodes;
}

async function addRelay(t, node) {
  const [host, port] = node.address.split(":");
  async function* delay(chunks) {
    for await (const chunk of chunks) {
      await sleep(3);
      await until(() => node.allowance > 0);
      node.allowance -= chunk.length;
      yield chunk;
    }
  }
  const relay = createServer({ noDelay: true }, (near) => {
    const far = connect({ host, port, noDelay: true });
    const close = () => [near, far].forEach((socket) => socket.destroy());
    pipeline(near, delay, far, close);
    pipeline(far, near, close);
  });
  await once(relay.listen(0, host), "listening");
  t.after(() => {
    // Bytes that are still held back would keep the process alive.
    node.allowance = Infinity;
    relay.close();
  });
  node.options.PEER_LISTEN = node.address;
  Object.assign(node, { address: `${host}:${relay.address().port}`, allowance: Infinity });
}

export function haproxy(t, nodes) {
  return startProxy(t, nodes, "HAProxy", "SIGUSR2", (file, configuration) => {
    writeFileSync(file, `global\n  maxconn 200\n${configuration}`);
    return ["-W", "-db", "-f", file];
  });
}

export function nginx(t, nodes) {
  return startProxy(t, nodes, "nginx", "SIGHUP", (file, configuration) => {
    const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((it) => `${it}_temp_path ${file}.${it};`);
    // Under root, the workers would run as a user who cannot enter the test's folder.
    const main = `${process.getuid() === 0 ? "user root;" : ""} daemon off; pid ${file}.pid; events {}`;
    writeFileSync(file, `${main} http { access_log off; ${paths.join(" ")} ${configuration} }`);
    return ["-e", "stderr", "-c", file];
  });
}

async function startProxy(t, nodes, name, reloadSignal, prepare) {
  const address = `127.0.0.1:${await freePort()}`;
  const guide = readFileSync(join(process.env.QUORATE_ROOT, "docs/guides/tag-operations.md"), "utf8");
  const configuration = guide
    .split(`### ${name}\n`)[1]
    .match(/```text\n(.*?)```/s)[1]
    .replace("127.0.0.1:8080", address)
    .replace("/etc/quorate-tags/ca.pem", nodes[0].options.TLS_CA)
    .replace(/10\.0\.0\.(\d):7400/g, (_, id) => nodes[id - 1].options.LISTEN);
  const child = spawn(name.toLowerCase(), prepare(join(scratch(), "proxy"), configuration));
  // SIGKILL would leave its workers running.
  const stop = () => child.kill("SIGTERM");
  process.on("exit", stop);
  t.after(stop);
  let log = "";
  child.stderr.on("data", (chunk) => (log += chunk));
  const url = `http://${address}`;
  await until(() => {
    if (child.exitCode !== null) throw new Error(log);
    return fetch(`${url}/ready`).then((response) => response.ok, () => false);
  });
  return { url, reload: () => child.kill(reloadSignal) };
}
