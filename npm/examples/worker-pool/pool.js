// A pool of child processes with one queue. It is both the metric provider and the executor of a `Controller`.

import { fork } from "node:child_process";

/** A worker is 100% used at one core, and at this much memory. */
const MEMORY_BYTES = 256 * 2 ** 20;
/** A worker that cannot start is not restarted in a tight loop. */
const RESTART_DELAY_MS = 500;

export class Pool {
  /** The workers by their node IDs, which must be numbers. */
  workers = new Map();
  #queue = [];
  #nextId = 1;
  /** The requested size. It differs from the number of workers while one that has died is replaced. */
  #size = 0;

  /** Resolves with the job's result. If a worker dies, another one repeats its job. */
  run(job) {
    return new Promise((resolve) => {
      this.#queue.push({ job, resolve });
      this.#dispatch();
    });
  }

  /** Reports every metric in thousandths: of a worker for CPU and memory, and of a job for the queue. */
  async observe() {
    const workers = [...this.workers];
    const ready = workers.filter(([, worker]) => stateOf(worker) === "ready").length;
    const queue = Math.round((1000 * this.#queue.length) / Math.max(ready, 1));
    const samples = workers.map(async ([node, worker]) => {
      const state = stateOf(worker);
      if (state !== "ready") return { node, state };
      worker.child.send({ type: "measure" });
      const usage = await next(worker.child, "usage");
      if (!usage) return { node, state: "unready" };
      const memory = Math.round((1000 * usage.bytes) / MEMORY_BYTES);
      return { node, state, cpu: Math.round(1000 * usage.cores), memory, queue };
    });
    return { nodes: await Promise.all(samples), ordered: this.#size };
  }

  /** Sets the size instead of adding to it, because the controller may repeat an order. */
  scaleTo({ to, remove }) {
    for (const node of remove) {
      this.workers.get(node)?.child.kill();
      this.workers.delete(node);
    }
    this.#size = to;
    this.#fill();
  }

  async drain({ node }) {
    const worker = this.workers.get(node);
    if (!worker) return;
    worker.isDraining = true;
    await worker.running;
  }

  cancelDrain({ nodes }) {
    for (const [node, worker] of this.workers) {
      if (nodes.includes(node)) worker.isDraining = false;
    }
    this.#dispatch();
  }

  close() {
    this.scaleTo({ to: 0, remove: [...this.workers.keys()] });
  }

  #fill() {
    while (this.workers.size < this.#size) this.#start(this.#nextId++);
  }

  async #start(node) {
    const child = fork(new URL("worker.js", import.meta.url));
    const worker = { child, isReady: false, isDraining: false, running: undefined };
    this.workers.set(node, worker);
    child.on("error", () => child.kill());
    child.on("close", () => {
      // `scaleTo` has already deleted a worker that it ended on purpose.
      if (this.workers.delete(node)) setTimeout(() => this.#fill(), RESTART_DELAY_MS);
    });
    await next(child, "ready");
    worker.isReady = true;
    this.#dispatch();
  }

  #dispatch() {
    for (const worker of this.workers.values()) {
      if (this.#queue.length > 0 && stateOf(worker) === "ready") {
        worker.running ??= this.#work(worker, this.#queue.shift());
      }
    }
  }

  async #work(worker, task) {
    worker.child.send({ type: "job", job: task.job });
    const result = await next(worker.child, "result");
    if (result === undefined) this.#queue.unshift(task);
    else task.resolve(result);
    worker.running = undefined;
    this.#dispatch();
  }
}

function stateOf({ isReady, isDraining }) {
  if (isDraining) return "draining";
  return isReady ? "ready" : "starting";
}

/** Resolves with the value of the child's next message of this type, or with `undefined` if the child ends first. */
function next(child, type) {
  return new Promise((resolve) => {
    const onClose = () => onMessage({ type });
    function onMessage(message) {
      if (message.type !== type) return;
      child.off("message", onMessage).off("close", onClose);
      resolve(message.value);
    }
    child.on("message", onMessage).on("close", onClose);
  });
}
