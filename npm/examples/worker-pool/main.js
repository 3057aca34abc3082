// Grows a pool of processes under a burst of jobs, and shrinks it afterwards.
// In an installed package, run this file with `node`. In a checkout, first run `cargo xtask pack`, and then
// `npm install` in this folder.

import { EventEmitter, once } from "node:events";
import { Controller, init } from "quorate/autoscale";
import { Pool } from "./pool.js";

const policy = {
  strategy: {
    kind: "threshold",
    cpu_up: 800, // Thousandths of a worker.
    memory_up: 850,
    queue_up: 20, // Whole jobs for each worker.
    queue_down: 0,
    cooldown_micros: "1s", // A service would wait much longer.
  },
  guards: { bounds: { min_nodes: 1, max_nodes: 3 } },
  evaluation_interval_micros: "1s",
};

await init();
const pool = new Pool();
const events = new EventEmitter();
const controller = new Controller(policy, {
  provider: pool,
  executor: pool,
  onEvent({ event, decision, message }) {
    if (event === "evaluated" && decision.action !== "none") console.log(message);
    events.emit(event);
  },
});
controller.start();

// Send batches of jobs until the pool has its largest size.
const job = { password: "example", salt: "example", rounds: 5000 };
while (pool.workers.size < policy.guards.bounds.max_nodes) {
  await Promise.all(Array.from({ length: 100 }, () => pool.run(job)));
}
console.log("All jobs are done.");

while (pool.workers.size > 1) await once(events, "scale_in_completed");
await controller.stop();
pool.close();
