// The home page around the dashboard: dropped files and the install box. Trunk inlines it.

const LANGUAGE = "quorate.language";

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

// The samples keep their language after a reload, and after a visit to a guide.
try {
  const rust = /** @type {HTMLInputElement} */ (byId("rust"));
  if (sessionStorage.getItem(LANGUAGE) === "rust") rust.checked = true;
  byId("install").addEventListener("change", () => sessionStorage.setItem(LANGUAGE, rust.checked ? "rust" : ""));
} catch {
  // Without storage, the page opens with JavaScript.
}
