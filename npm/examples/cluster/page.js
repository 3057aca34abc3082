// Starts and stops the workers, passes clicks to them, and shows what they report.

/**
 * @typedef {import("quorate/replica").Stability
 *   & { role: string, term: number, size: number, decision: string, jobs: string[] }} Status
 */

/** @param {ParentNode} parent @param {string} selector */
const find = (parent, selector) => /** @type {HTMLButtonElement} */ (parent.querySelector(selector));

for (const id of [1, 2, 3, 4, 5]) addMember(id);

/** @param {number} id */
function addMember(id) {
  const template = /** @type {HTMLTemplateElement} */ (document.querySelector("template"));
  const card = /** @type {HTMLElement} */ (template.content.firstElementChild?.cloneNode(true));
  find(document, "main").append(card);
  find(card, "h2").textContent = `Member ${id}`;
  /** @type {Worker | undefined} */
  let worker;

  /** @param {string} text */
  function showDown(text) {
    find(card, ".role").textContent = text;
    find(card, ".power").textContent = worker ? "Stop" : "Start";
    find(card, "fieldset").disabled = true;
  }

  /** @param {string} [reason] */
  function stop(reason = "stopped") {
    worker?.terminate();
    worker = undefined;
    showDown(reason);
  }

  function start() {
    const started = new Worker(new URL("./member.js", import.meta.url), { type: "module" });
    started.postMessage(id);
    worker = started;
    started.onerror = (event) => stop(event.message);
    started.onmessage = ({ data: { status, saved } }) => {
      if (saved) log(`Member ${id} saved that ${saved.job} has ${saved.isRunning ? "started" : "ended"}.`);
      else if (worker === started) show(card, status);
    };
    showDown("starting");
  }

  find(card, ".power").onclick = () => (worker ? stop() : start());
  find(card, ".add").onclick = () => {
    worker?.postMessage({ job: `job-${crypto.randomUUID().slice(0, 6)}`, isRunning: true });
  };
  find(card, ".jobs").onclick = ({ target }) => {
    if (target instanceof HTMLButtonElement) worker?.postMessage({ job: target.textContent, isRunning: false });
  };
  start();
}

/** @param {HTMLElement} card @param {Status} status */
function show(card, { role, term, size, decision, jobs, tombstones, waitingFor }) {
  find(card, "fieldset").disabled = false;
  find(card, ".role").textContent = `${role.replace("_", "-")} in term ${term}`;
  const waiting = waitingFor.length > 0 ? `, waiting for member ${waitingFor.join(", ")}` : "";
  find(card, ".tombstones").textContent = `Tombstones: ${tombstones}${waiting}`;
  if (decision) find(document, "#pool").textContent = `Nodes in the pool: ${size}. ${decision}`;
  // Replacing a button would cancel a click on it.
  const list = find(card, ".jobs");
  if (list.textContent === jobs.join("")) return;
  list.replaceChildren(...jobs.map((job) => Object.assign(document.createElement("button"), { textContent: job })));
}

/** @param {string} text */
function log(text) {
  find(document, "#log").prepend(Object.assign(document.createElement("li"), { textContent: text }));
}
