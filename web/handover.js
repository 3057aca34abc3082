// Passes dropped files to the page that can open them. They stay in IndexedDB until that page has loaded.

const WORKBENCH = "workbench.html";

/** Passes on files that were dropped on the laboratory, except for a scenario and for a trace that it has asked for. */
export async function routeDrop(files, awaitsTrace) {
  const kinds = await Promise.all(files.map(kindOf));
  // The laboratory takes one file, so several recordings go to the workbench, which asks what to do with them.
  const own = files.find((_, index) => kinds[index] === "scenario" || (awaitsTrace && String(kinds) === "trace"));
  if (!own) return handOver(files, kinds.includes("document") ? "./" : WORKBENCH);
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

/**
 * Passes on scenarios, recordings and policies that were dropped on the first screen. Returns whether it did.
 *
 * @param {File[]} files
 */
export async function routeFromFront(files) {
  const kinds = await Promise.all(files.map(kindOf));
  // The first screen explains what is wrong with any other file.
  const isKnown = ({ name }, index) => kinds[index] === "policy" || /\.(csv|tsv|json)$/i.test(name);
  const page = kinds.includes("scenario") ? "lab.html" : files.some(isKnown) && WORKBENCH;
  if (!page || kinds.includes("document")) return false;
  await handOver(files, page);
  return true;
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

/** Replaces the stored files, and returns the previous ones. */
function exchange(files) {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open("quorate-handover");
    opening.onupgradeneeded = () => opening.result.createObjectStore("files");
    opening.onerror = () => reject(opening.error);
    opening.onsuccess = () => {
      const transaction = opening.result.transaction("files", "readwrite");
      const previous = transaction.objectStore("files").get(0);
      transaction.objectStore("files").put(files, 0);
      transaction.oncomplete = () => resolve(previous.result ?? []);
      transaction.onabort = () => reject(transaction.error);
    };
  });
}
