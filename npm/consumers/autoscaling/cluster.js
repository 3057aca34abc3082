// A Deployment under load, as Kubernetes and Prometheus show it. Times are simulated seconds, and work is in pods.

/** Each request for the Deployment's size lets this time pass. */
const ROUND = 15;
/** A new pod is pending, and then runs, until it is ready. Its start takes all its CPU, until after it is ready. */
const [RUNS_AFTER, READY_AFTER, WARM_AFTER] = [30, 60, 120];
/** Prometheus scrapes at this interval, gets a counter of this age, and averages it over this window. */
const [SCRAPE, DELAY, WINDOW] = [30, 15, 120];

const date = (second) => new Date(Date.UTC(2030, 0, 1) + second * 1000);

export class Cluster {
  second = 0;
  /** The requested size, the number of ready pods and the load, for each second. */
  history = [];
  #pods = [];
  /** Every pod that has ever run. Prometheus keeps the samples of a deleted one. */
  #series = [];

  /** `load(second)` is the work. `isFailing(second, index)` says whether a pod fails its readiness probe. */
  constructor(replicas, load, isFailing = () => false) {
    Object.assign(this, { load, isFailing, second: -3600 });
    this.#resize(replicas);
    while (this.second < 0) this.#step();
    this.history = [];
  }

  /** Answers a request to either system, with a status, a body and headers. */
  answer = (request) => [200, this.#body(request), { date: date(this.second).toUTCString() }];

  #body({ method, pathname, searchParams, body }) {
    if (pathname.endsWith("/query")) return this.#query(searchParams.get("query"));
    if (pathname.endsWith("/pods")) return { kind: "PodList", items: this.#pods.map((pod) => this.#describe(pod)) };
    if (method === "PUT") this.#resize(JSON.parse(body).spec.replicas);
    else for (let step = 0; step < ROUND; step++) this.#step();
    const replicas = this.#pods.length;
    return { kind: "Scale", spec: { replicas }, status: { replicas, selector: "app=web" } };
  }

  /** Removes the newest pods first, as a ReplicaSet does. */
  #resize(replicas) {
    while (this.#pods.length < replicas) {
      const { second } = this;
      const pod = { name: `web-${this.#series.length}`, created: second, changed: second, used: 0, samples: [] };
      this.#pods.push(pod);
      this.#series.push(pod);
    }
    this.#pods.length = replicas;
  }

  #step() {
    const second = ++this.second;
    for (const [index, pod] of this.#pods.entries()) {
      const isReady = second - pod.created >= READY_AFTER && !this.isFailing(second, index);
      if (isReady !== Boolean(pod.isReady)) Object.assign(pod, { isReady, changed: second });
    }
    const [ready, load] = [this.#pods.filter((pod) => pod.isReady).length, this.load(second)];
    for (const pod of this.#pods.filter(({ created }) => second - created >= RUNS_AFTER)) {
      const work = pod.isReady ? Math.min(1, load / ready) : 0;
      pod.used += second - pod.created < WARM_AFTER ? 1 : work;
      if (second % SCRAPE === 0) pod.samples.push({ second, used: pod.used });
    }
    this.history.push({ replicas: this.#pods.length, ready, load });
  }

  #describe({ name, created, changed, isReady }) {
    const [startTime, lastTransitionTime] = [created, changed].map((second) => date(second).toISOString());
    const phase = this.second - created < RUNS_AFTER ? "Pending" : "Running";
    const conditions = [{ type: "Ready", status: isReady ? "True" : "False", lastTransitionTime }];
    return { metadata: { name, creationTimestamp: startTime }, status: { phase, startTime, conditions } };
  }

  /** Answers the query for the samples' ages, or the one for their rate, which needs two samples. */
  #query(query) {
    const result = this.#series.flatMap(({ name, samples }) => {
      const recent = samples.filter(({ second }) => second > this.second - WINDOW && second <= this.second - DELAY);
      if (recent.length < 2) return [];
      const [first, last] = [recent[0], recent.at(-1)];
      const rate = (1000 * (last.used - first.used)) / (last.second - first.second);
      const value = query.includes("timestamp(") ? this.second - last.second : rate;
      return [{ metric: { pod: name }, value: [date(this.second) / 1000, `${value}`] }];
    });
    return { status: "success", data: { resultType: "vector", result } };
  }
}
