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

// `cargo xtask build` adds the npm package to the site, and names its file here.
const tarball = document.documentElement.dataset.package;
if (tarball) {
  byId("npm-command").textContent = `curl -fLO ${new URL(tarball, location.href).href} && npm install ./${tarball}`;
  byId("from-source").classList.add("for-rust");
  byId("from-site").hidden = false;
}

// The samples keep their language after a reload, and after a visit to a guide.
try {
  const rust = /** @type {HTMLInputElement} */ (byId("rust"));
  if (sessionStorage.getItem(LANGUAGE) === "rust") rust.checked = true;
  byId("install").addEventListener("change", () => sessionStorage.setItem(LANGUAGE, rust.checked ? "rust" : ""));
} catch {
  // Without storage, the page opens with JavaScript.
}
