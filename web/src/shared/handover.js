// Passes dropped files to the page that can open them. They stay in IndexedDB until that page has loaded.

const DOCUMENTS = "documents.html";
const WORKBENCH = "workbench.html";
const KEPT = "quorate-workbench-files";
const KEPT_MS = 24 * 3_600_000;

/** Passes on files that were dropped on the laboratory, except for a scenario and for a trace that it has asked for. */
export async function routeDrop(files, awaitsTrace) {
  const kinds = await Promise.all(files.map(kindOf));
  // The laboratory takes one file, so several recordings go to the workbench, which asks what to do with them.
  const own = files.find((_, index) => kinds[index] === "scenario" || (awaitsTrace && String(kinds) === "trace"));
  if (!own) return handOver(files, kinds.includes("document") ? DOCUMENTS : WORKBENCH);
  const transfer = new DataTransfer();
  transfer.items.add(own);
  const input = document.getElementById("file-input");
  input.files = transfer.files;
  input.dispatchEvent(new Event("change", { bubbles: true }));
}

/** Opens a policy in the workbench if it was chosen in the laboratory's file dialog. */
export async function routeChoice(files) {
  if (files.length > 0 && (await kindOf(files[0])) === "policy") await handOver(files, WORKBENCH);
}

/** Opens files that were dropped on the home page. @param {File[]} files */
export async function routeFromHome(files) {
  await handOver(files, await pageFor(files));
}

/** Passes on the files that the page of documents cannot open. Returns whether it did. @param {File[]} files */
export async function routeFromDocuments(files) {
  const page = await pageFor(files);
  if (page !== DOCUMENTS) await handOver(files, page);
  return page !== DOCUMENTS;
}

/** @param {File[]} files */
async function pageFor(files) {
  const kinds = await Promise.all(files.map(kindOf));
  if (kinds.includes("document")) return DOCUMENTS;
  if (kinds.includes("scenario")) return "lab.html";
  // The page of documents explains what is wrong with any other file.
  const isForWorkbench = ({ name }, index) => kinds[index] === "policy" || /\.(csv|tsv|json)$/i.test(name);
  return files.some(isForWorkbench) ? WORKBENCH : DOCUMENTS;
}

/** Returns the files that were handed over, and deletes them. */
export async function takeOver() {
  if (location.search !== "?files") return [];
  history.replaceState(null, "", location.pathname + location.hash);
  return exchange([]);
}

/** Only chooses the page. That page's reader has the last word. */
async function kindOf(file) {
  // A frame starts with "QR" and a small number. In a log, it follows a header of 4 or 9 bytes.
  const start = new Uint8Array(await file.slice(0, 12).arrayBuffer().catch(() => new ArrayBuffer(0)));
  if ([0, 4, 9].some((at) => start[at] === 0x51 && start[at + 1] === 0x52 && start[at + 2] < 0x20)) return "document";
  const text = await file.slice(0, 1 << 20).text().catch(() => "");
  if (/^\s*\{/.test(text) && /"(voters|seed)"\s*:/.test(text)) return "scenario";
  return /\.(ya?ml|hcl|nomad)$/i.test(file.name) || /"(strategy|apiVersion)"\s*:/.test(text) ? "policy" : "trace";
}

async function handOver(files, page) {
  const isStored = await exchange(files).then(() => true, () => false);
  if (!isStored) alert("The browser could not pass on your files. Drop them again on the page that opens next.");
  location.assign(isStored ? `${page}?files` : page);
}

/**
 * Stores the workbench's files for a reload of this tab.
 *
 * @param {Map<string, unknown>} files
 */
export async function keep(files) {
  try {
    // Keys sort by time, so that those of closed tabs can expire.
    const key = `${Date.now()} ${Math.random()}`;
    await transact((store) => {
      const previous = sessionStorage.getItem(KEPT);
      if (previous) store.delete(previous);
      store.delete(IDBKeyRange.bound("", String(Date.now() - KEPT_MS)));
      sessionStorage.setItem(KEPT, key);
      return store.put(files, key);
    });
  } catch {
    // Without storage, the page asks for the files again after a reload.
  }
}

/** @returns {Promise<Map<string, unknown> | undefined>} What `keep` stored, unless the page was opened afresh. */
export async function takeKept() {
  if (performance.getEntriesByType("navigation")[0]?.type === "navigate") return undefined;
  return transact((store) => store.get(sessionStorage.getItem(KEPT) ?? "")).catch(() => undefined);
}

/** Replaces the stored files, and returns the previous ones. */
async function exchange(files) {
  const previous = await transact((store) => {
    const request = store.get(0);
    store.put(files, 0);
    return request;
  });
  return previous ?? [];
}

/** @param {(store: IDBObjectStore) => IDBRequest} work */
async function transact(work) {
  const database = await new Promise((resolve, reject) => {
    const opening = indexedDB.open("quorate-handover");
    opening.onupgradeneeded = () => opening.result.createObjectStore("files");
    opening.onerror = () => reject(opening.error);
    opening.onsuccess = () => resolve(opening.result);
  });
  const transaction = database.transaction("files", "readwrite");
  const request = work(transaction.objectStore("files"));
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve(request.result);
    transaction.onabort = () => reject(transaction.error);
  });
}
