// The home page around the dashboard: dropped files and the install box. Trunk inlines it.

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

addEventListener("dragover", (event) => event.dataTransfer?.types.includes("Files") && event.preventDefault());
addEventListener("drop", (event) => {
  const files = [...(event.dataTransfer?.files ?? [])];
  if (files.length === 0) return;
  event.preventDefault();
  import("./handover.js").then(({ routeFromHome }) => routeFromHome(files));
});

// A fragment would lead to the laboratory.
byId("to-install").addEventListener("click", (event) => {
  event.preventDefault();
  byId("install").scrollIntoView();
  byId("install").focus({ preventScroll: true });
});

byId("copy").addEventListener("click", async () => {
  const command = [...document.querySelectorAll(".command code")].find((code) => code.getClientRects().length > 0);
  if (!command) return;
  try {
    await navigator.clipboard.writeText(command.textContent);
    byId("copy").textContent = "Copied";
    setTimeout(() => (byId("copy").textContent = "Copy"), 2_000);
  } catch {
    getSelection()?.selectAllChildren(command);
  }
});
