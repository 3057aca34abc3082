// Passes dropped files to the page that can open them. They stay in IndexedDB until that page has loaded.
// The workbench keeps its files there too, by the hash of their contents.

const DOCUMENTS = "documents.html";
const WORKBENCH = "workbench.html";
const KEPT_MS = 24 * 3_600_000;
const MAX_COPIED_BYTES = 32 << 20;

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
 * Stores a file of the workbench for reloads and other tabs.
 *
 * @param {string} hash
 * @param {File} file
 * @returns {Promise<File>} A copy that later changes on the disk do not affect, unless the file is too large for one.
 */
export async function keepFile(hash, file) {
  // In a private window, WebKit can store bytes but not a `File`.
  const bytes = file.size <= MAX_COPIED_BYTES ? await file.arrayBuffer().catch(() => undefined) : undefined;
  const stored = transact((store) => {
    store.put(bytes ?? file, `file ${hash}`);
    return store.put(Date.now(), `used ${hash}`);
  }).then(deleteExpired).catch(() => {
    // Without storage, the page asks for the file again after a reload.
  });
  // The page must not wait while the browser copies a large file.
  if (!bytes) return file;
  await stored;
  return new File([bytes], file.name);
}

/**
 * @param {string} hash
 * @returns {Promise<File | undefined>} The file that `keepFile` stored, unless it has expired.
 */
export async function keptFile(hash) {
  try {
    await deleteExpired();
    const contents = await transact((store) => store.get(`file ${hash}`));
    if (!contents) return undefined;
    await transact((store) => store.put(Date.now(), `used ${hash}`));
    return new File([contents], hash);
  } catch {
    return undefined;
  }
}

/** Deletes the workbench's files that no tab has opened for a day. */
function deleteExpired() {
  const limit = Date.now() - KEPT_MS;
  return transact((store) => {
    // The keys of releases up to 0.7.0 start with the time at which they were stored.
    store.delete(IDBKeyRange.bound("", String(limit)));
    const request = store.openCursor(IDBKeyRange.bound("used ", "used ~"));
    request.onsuccess = () => {
      const cursor = request.result;
      if (cursor?.value < limit) {
        store.delete(String(cursor.key).replace("used", "file"));
        cursor.delete();
      }
      cursor?.continue();
    };
    return request;
  });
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
  // The connection closes when the transaction has ended.
  database.close();
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve(request.result);
    transaction.onabort = () => reject(transaction.error);
  });
}
