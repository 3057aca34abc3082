// Keeps the workers that run the seeds: one for each core, and at most four. `measure.html` inlines this script.

window.quorateRunners = (() => {
  const MAX_RUNNERS = 4;
  /** A run cannot be interrupted. If a withdrawn job takes longer than this, its worker is replaced. */
  const PATIENCE_MS = 1_000;

  /**
   * @typedef {object} Runner
   * @property {Worker} worker
   * @property {"starting" | "idle" | "busy"} state
   * @property {Uint8Array} [next] The job to start as soon as the worker is idle.
   * @property {number} [replacement] The timer that replaces the worker.
   */

  /** @type {Runner[]} */
  const runners = [];

  /**
   * @param {number} index
   * @param {Uint8Array} [next]
   */
  function create(index, next) {
    /** @type {Runner} */
    const runner = { worker: window.quorateNewWorker("runner"), state: "starting", next };
    runner.worker.addEventListener("message", ({ data }) => {
      // An array reports a panic, after which the worker is unusable.
      if (Array.isArray(data)) return;
      if (data instanceof Uint8Array) window.quorateEngine.postMessage(data);
      clearTimeout(runner.replacement);
      runner.replacement = undefined;
      startNext(runner);
    });
    runners[index] = runner;
  }

  /** @param {Runner} runner */
  function startNext(runner) {
    runner.state = runner.next ? "busy" : "idle";
    if (runner.next) runner.worker.postMessage(runner.next);
    runner.next = undefined;
  }

  return {
    count: () => Math.min(navigator.hardwareConcurrency || 2, MAX_RUNNERS),

    /**
     * Withdraws a runner's job, and gives it another if there is one.
     *
     * @param {number} index
     * @param {Uint8Array} [job]
     */
    assign(index, job) {
      const runner = runners[index];
      if (!runner) return create(index, job);
      runner.next = job;
      if (runner.state === "idle") return startNext(runner);
      if (runner.state === "starting") return;
      runner.replacement ??= setTimeout(() => {
        runner.worker.terminate();
        create(index, runner.next);
      }, PATIENCE_MS);
    },
  };
})();
