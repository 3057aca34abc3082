// Three members, each in a process of its own that runs `member.js`.

import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";

import { SECRET } from "./support.js";

export const IDS = [1, 2, 3];
/** Nothing listens on port 0. */
const UNKNOWN = Object.fromEntries(IDS.map((id) => [id, `ws://127.0.0.1:0/${id}`]));

class Process {
  #calls = new Map();
  #lastNumber = 0;

  constructor(options) {
    this.child = fork("member.js", [JSON.stringify(options)]);
    this.exited = once(this.child, "exit");
    this.child.on("message", ({ number, value }) => this.#calls.get(number)(value));
    this.port = this.#answer(0);
  }

  /** Resolves with the result of a method, or rejects if the process ends first. */
  call(method, ...parameters) {
    this.child.send({ number: ++this.#lastNumber, method, parameters }, () => {});
    return this.#answer(this.#lastNumber);
  }

  async kill() {
    this.child.kill("SIGKILL");
    assert.deepEqual(await this.exited, [null, "SIGKILL"]);
  }

  #answer(number) {
    const answered = new Promise((resolve) => this.#calls.set(number, resolve));
    return Promise.race([answered, this.exited.then(() => Promise.reject(new Error("the process has ended")))]);
  }
}

export class Group {
  processes = new Map();
  peers = { ...UNKNOWN };

  constructor(path) {
    this.path = path;
  }

  /** Starts a member that knows no address, so that it has only the tags of its own directory. */
  async start(id, options) {
    const dir = join(this.path, `${id}`);
    const started = new Process({ ...options, group: "mail", id, peers: UNKNOWN, port: 0, dir, secret: SECRET });
    this.processes.set(id, started);
    this.peers[id] = `ws://127.0.0.1:${await started.port}`;
    return started;
  }

  all(method, ...parameters) {
    return Promise.all([...this.processes.values()].map((member) => member.call(method, ...parameters)));
  }
}
