// Starts the dashboard, and fills its placeholder until it runs. Trunk inlines it.

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** Each part that the module fills, with a copy of its placeholder. */
const placeholders = [...document.querySelectorAll("#dashboard .slot")].map((it) => [it, it.cloneNode(true)]);
let hasFailed = false;

window.quorateFailed = (_title, detail) => fail(detail);

if (!window.quorateOtherPage()) begin();

function begin() {
  if (!navigator.connection?.saveData) return load();
  const button = Object.assign(document.createElement("button"), { className: "btn primary", onclick: load });
  button.append("Load the simulator");
  show("The simulator is not loaded yet.", "Your browser asks to save data.", button);
}

async function load() {
  const [label, bar] = [document.createElement("label"), document.createElement("progress")];
  label.append("Downloading", bar);
  show("Loading the simulator…", "The cluster starts by itself when it is ready.", label);
  const files = await window.quorateStart("dashboard", (share) => (bar.value = share), fail);
  if (files.length === 0) return;
  // The service worker then stores the manual too.
  await import("./store-offline.js").then(({ storeOffline }) => storeOffline(files)).catch(() => {});
}

/**
 * Writes the placeholder's sentence, and fills the centre of its ring.
 *
 * @param {string} headline
 * @param {string} detail
 * @param {HTMLElement[]} centre
 */
function show(headline, detail, ...centre) {
  const [first, second] = byId("waiting").children;
  first.textContent = headline;
  second.textContent = detail;
  byId("wait").replaceChildren(...centre);
}

/**
 * Shows the first failure. The last picture of a run would look live, so the placeholder returns.
 *
 * @param {string} reason
 */
function fail(reason) {
  if (hasFailed) return;
  hasFailed = true;
  const hadStarted = !document.getElementById("waiting");
  window.quorateEngine?.terminate();
  for (const [slot, placeholder] of placeholders) slot.replaceWith(placeholder);
  if (hadStarted) show("The simulator has stopped.", `Reload the page to start it again. ${reason}`);
  else show("The simulator did not start.", reason);
}
