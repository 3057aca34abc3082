// Starts the dashboard, fills its placeholder until it runs, and keeps its value. Trunk inlines it.

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** Each part that the module fills, with a copy of its placeholder. */
const placeholders = [...document.querySelectorAll("#dashboard .slot")].map((it) => [it, it.cloneNode(true)]);
let hasFailed = false;
/** The latest value, and whether the address may show it. The tour leaves the address empty. */
let latest = { value: "", isTakenOver: false };
/** What the address shows. */
let fragment = location.hash.slice(1);

window.quorateDashboard = { attach, keep, leave };
window.quorateFailed = (_title, detail) => fail(detail);

if (!window.quorateOtherPage()) begin();

/** @param {(value: string) => void} open */
function attach(open) {
  open(window.quorateAddress.read());
  window.quorateAddress.follow((value) => {
    fragment = value;
    if (!window.quorateOtherPage()) open(fragment);
  });
  // The visitor may be about to copy the address.
  addEventListener("blur", updateAddress);
}

/**
 * Stores every value for this tab. The address follows only notable ones, because browsers list each in their history.
 *
 * @param {string} value
 * @param {boolean} isTakenOver
 * @param {boolean} isNotable
 */
function keep(value, isTakenOver, isNotable) {
  // A change of the address could cancel the redirection to another page.
  if (window.quorateOtherPage()) return;
  latest = { value, isTakenOver };
  if (!isTakenOver) fragment = "";
  else if (isNotable || withoutTime(value) !== withoutTime(fragment)) fragment = value;
  window.quorateAddress.write(value, fragment);
}

/** @param {string} value */
function withoutTime(value) {
  return value.replace(/&t=\d+/, "");
}

function updateAddress() {
  if (latest.isTakenOver) keep(latest.value, true, true);
}

function leave() {
  updateAddress();
  window.quorateAddress.push("");
}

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
