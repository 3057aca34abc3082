// A group of nodes, each a process on this machine.

import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

const MEMBER = new URL("member.js", import.meta.url);

export class Group {
  processes = new Map();
  #asked = new Map();
  #last = 0;

  constructor(directory, ports, options) {
    this.directory = directory;
    this.addresses = Object.fromEntries(ports.map((port, at) => [at + 1, `ws://127.0.0.1:${port}`]));
    this.options = options;
  }

  /** Starts nodes 1 to `size`, and resolves when all of them run. `first` has the options of that start alone. */
  static async start(size, options, first = { founds: true }) {
    const directory = await mkdtemp(join(tmpdir(), "quorate-"));
    const group = new Group(directory, await freePorts(size), options);
    await Promise.all(group.ids.map((id) => group.spawn(id, first)));
    return group;
  }

  get ids() {
    return Object.keys(this.addresses).map(Number);
  }

  /** Adds the next node to the group, as a voter. */
  async add(options) {
    const id = Math.max(...this.ids) + 1;
    const [port] = await freePorts(1);
    this.addresses[id] = `ws://127.0.0.1:${port}`;
    await this.spawn(id, { join: true, ...options });
    await this.change({ voter: id });
  }

  /** Removes a node from the group. Its process ends by itself. */
  async remove(id) {
    const child = this.processes.get(id);
    const exit = once(child, "exit");
    await this.change({ remove: id });
    await exit;
    delete this.addresses[id];
  }

  /** Changes a member at the node that leads, whichever that is by then. */
  async change(change) {
    for (let at = 0; ; at += 1) {
      const id = this.ids[at % this.ids.length];
      try {
        return await this.ask(id, "change", { change });
      } catch (error) {
        // A leader that removes itself may end before it has answered.
        if (![undefined, "not-leader", "no-leader"].includes(error.code)) throw error;
      }
    }
  }

  /** Starts a node with what its directory has, and resolves when it runs. */
  async spawn(id, more) {
    const { [id]: own, ...peers } = this.addresses;
    const port = Number(new URL(own).port);
    const dir = join(this.directory, `${id}`);
    const options = { id, peers, port, dir, secret: "the secret of this test", ...this.options, ...more };
    const child = fork(MEMBER, [JSON.stringify(options)]);
    this.processes.set(id, child);
    const ready = this.#answer(child, 0);
    child.on("message", ({ id, value, error }) => {
      const { resolve, reject } = this.#asked.get(id) ?? ready;
      if (error) reject(Object.assign(new Error(error.message), { code: error.code }));
      else resolve(value);
    });
    await ready.promise;
  }

  /** Has a node do something. Rejects if the process ends first. */
  ask(id, what, request) {
    const child = this.processes.get(id);
    this.#last += 1;
    const answer = this.#answer(child, this.#last);
    child.send({ id: this.#last, what, ...request }, (error) => error && answer.reject(error));
    return answer.promise;
  }

  #answer(child, name) {
    const answer = {};
    const gone = () => answer.reject(new Error("the process has ended"));
    answer.promise = new Promise((resolve, reject) => Object.assign(answer, { resolve, reject })).finally(() => {
      child.off("exit", gone);
      this.#asked.delete(name);
    });
    child.on("exit", gone);
    child.setMaxListeners(0);
    if (name > 0) this.#asked.set(name, answer);
    return answer;
  }

  /** Ends a process at once, whatever it does. */
  async kill(id) {
    const child = this.processes.get(id);
    if (child.exitCode !== null || child.signalCode !== null) return;
    child.kill("SIGKILL");
    await once(child, "exit");
  }

  /** Who leads, as far as a node knows. */
  async leader(id) {
    return (await this.ask(id, "status")).leader;
  }

  async stop() {
    await Promise.all(this.ids.map((id) => this.kill(id)));
    await rm(this.directory, { recursive: true });
  }
}

/** Ports that the system picks, and that are free again. */
export async function freePorts(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}
