// Keeps the visitor's open documents and their edits, for a reload of this tab and for its Back button.
//
// Each opening of files is a *visit*. The address has only its name, and the tab's session storage has the rest.
import { keepFile, keptFile } from "./handover.js";

/** Starts the name of a visit, and also the value that holds its steps. */
export const WITH_FILES = "f1.";

const KEY = "quorate.devices.";

/** The latest visit, with each file's key in the browser's storage. */
let visit = { name: "", files: /** @type {{ key: string, name: string }[]} */ ([]) };

const newKey = () => crypto.getRandomValues(new Uint32Array(1))[0].toString(36);

/**
 * Starts a visit, and returns its name.
 *
 * @param {File[]} files The files that the worker has opened.
 * @param {boolean} isAdded Whether they were opened beside the first of the previous ones.
 */
export function keepFiles(files, isAdded) {
  const entries = files.map((file) => {
    const key = `${Date.now()}-${newKey()}`;
    keepFile(key, file);
    return { key, name: file.name };
  });
  visit = { name: WITH_FILES + newKey(), files: isAdded ? [...visit.files.slice(0, 1), ...entries] : entries };
  return visit.name;
}

/** Stores the steps of the latest visit, and returns its name. @param {string} value */
export function keepSteps(value) {
  try {
    sessionStorage.setItem(KEY + visit.name, JSON.stringify({ files: visit.files, value }));
  } catch {
    // Without storage, a reload shows the example.
  }
  return visit.name;
}

/**
 * Returns a visit's files and steps, unless one of them is gone. `resume` makes it the latest visit.
 *
 * @param {string} name
 * @returns {Promise<{ files: File[], value: string, resume: () => void } | undefined>}
 */
export async function keptVisit(name) {
  let stored;
  try {
    stored = JSON.parse(sessionStorage.getItem(KEY + name) ?? "");
  } catch {
    return undefined;
  }
  const files = [];
  for (const entry of stored.files) {
    const file = await keptFile(entry.key);
    if (!file) return undefined;
    files.push(new File([file], entry.name));
  }
  return { files, value: stored.value, resume: () => (visit = { name, files: stored.files }) };
}
