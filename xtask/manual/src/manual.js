// The manual's copy buttons, highlighting and search dialog. The libraries load only when a page needs them.

/** The grammars of highlight.js for each language of a code block. The first is its own, and uses the others. */
const GRAMMARS = new Map([
  ["console", ["shell", "bash"]],
  ["js", ["javascript"]],
  ["json", ["json"]],
  ["jsx", ["javascript", "xml"]],
  ["rust", ["rust"]],
  ["sh", ["bash"]],
  ["yaml", ["yaml"]],
]);
const CONFIRMATION_MS = 2_000;

const dialog = /** @type {HTMLDialogElement} */ (document.getElementById("search-dialog"));
const field = /** @type {HTMLInputElement} */ (dialog.querySelector("input"));
const status = /** @type {HTMLElement} */ (dialog.querySelector("[role=status]"));
const results = /** @type {HTMLElement} */ (dialog.querySelector("ol"));
let searches = 0;

for (const code of document.querySelectorAll("pre > code")) {
  // Only the installation page of a site that carries the npm package has this attribute.
  if (document.documentElement.dataset.package) {
    code.textContent = code.textContent.replace("SITE/", () => new URL("..", import.meta.url).href);
  }
  addCopyButton(code);
  // Without the library, the code stays plain.
  highlight(code).catch(() => {});
}

document.getElementById("open-search")?.addEventListener("click", openSearch);
addEventListener("keydown", (event) => {
  const isShortcut = event.ctrlKey || event.metaKey ? event.key === "k" : event.key === "/";
  if (!isShortcut || dialog.open) return;
  event.preventDefault();
  openSearch();
});
field.addEventListener("input", showResults);
dialog.addEventListener("keydown", onDialogKey);
// A click on the backdrop has the dialog as its target. A result may lead to this same page.
dialog.addEventListener("click", ({ target }) => {
  if (target === dialog || (target instanceof Element && target.closest("a, button"))) dialog.close();
});

// Without service workers, the next visit needs the network.
keepForOffline().catch(() => {});

/** @param {Element} code */
function addCopyButton(code) {
  const button = Object.assign(document.createElement("button"), { type: "button", textContent: "Copy" });
  button.setAttribute("aria-live", "polite");
  button.addEventListener("click", async () => {
    const text = code.textContent;
    try {
      await navigator.clipboard.writeText(code.matches(".language-console") ? commandsOf(text) : text);
      button.textContent = "Copied";
      setTimeout(() => (button.textContent = "Copy"), CONFIRMATION_MS);
    } catch {
      getSelection()?.selectAllChildren(code);
    }
  });
  code.closest(".sample")?.append(button);
}

/** The commands of a terminal session, without their prompts and their output. @param {string} session */
function commandsOf(session) {
  return Array.from(session.matchAll(/^\$ ((?:.*\\\n)*.*)/gm), ([, command]) => command).join("\n");
}

/** @param {Element} code */
async function highlight(code) {
  const grammars = GRAMMARS.get(code.className.replace("language-", ""));
  if (!grammars) return;
  /** @param {string} name */
  const load = async (name) => (await import(`@highlightjs/cdn-assets/es/${name}.min.js`)).default;
  const [library, ...definitions] = await Promise.all([load("core"), ...grammars.map((it) => load(`languages/${it}`))]);
  grammars.forEach((name, index) => library.getLanguage(name) ?? library.registerLanguage(name, definitions[index]));
  code.innerHTML = library.highlight(code.textContent, { language: grammars[0] }).value;
}

function openSearch() {
  dialog.showModal();
  field.select();
  showResults();
}

async function showResults() {
  const number = ++searches;
  if (!results.hasChildNodes()) status.textContent = "Loading the index…";
  try {
    const search = await (await import("./search.js")).load();
    // Every key that was typed while the index loaded waits here. Rendering again would take the focus off a result.
    if (number !== searches) return;
    const query = field.value.trim();
    const { items, total } = search(query);
    results.replaceChildren(...items);
    status.textContent = query ? summary(items.length, total) : "Type a topic, a function or an error message.";
  } catch {
    status.textContent = "The search index could not be loaded. Check your connection, and reload the page.";
  }
}

/** @param {number} shown @param {number} total */
function summary(shown, total) {
  if (total === 0) return "No section has all of these words.";
  return shown < total ? `The best ${shown} of ${total} sections` : `${total} ${total === 1 ? "section" : "sections"}`;
}

/** @param {KeyboardEvent} event */
function onDialogKey(event) {
  const stops = [field, ...results.querySelectorAll("a")];
  const at = stops.findIndex((it) => it === event.target);
  if (event.isComposing) return;
  if (event.key === "ArrowDown") stops[at + 1]?.focus();
  else if (event.key === "ArrowUp") stops[at - 1]?.focus();
  else if (event.key === "Enter" && at === 0) stops[1]?.click();
  // In a search field, the first Escape would only clear the text.
  else if (event.key === "Escape") dialog.close();
  else return;
  event.preventDefault();
}

async function keepForOffline() {
  await navigator.serviceWorker.register(new URL("../offline.js", import.meta.url));
  const { active } = await navigator.serviceWorker.ready;
  active?.postMessage([]);
}
