// Keeps the visitor's open documents for a reload of this tab.
import { keepFile, keptFile } from "./handover.js";

const KEY = "quorate.devices.files";

/** The open files, each with its key in the browser's storage. @type {{ key: string, name: string }[]} */
let open = [];

/**
 * @param {File[]} files The files that the worker has opened.
 * @param {boolean} isAdded Whether they were opened beside the first of the previous ones.
 */
export function keepFiles(files, isAdded) {
  const entries = files.map((file) => {
    const key = `${Date.now()}-${Math.random()}`;
    keepFile(key, file);
    return { key, name: file.name };
  });
  open = isAdded ? [...open.slice(0, 1), ...entries] : entries;
  try {
    sessionStorage.setItem(KEY, JSON.stringify(open));
  } catch {
    // Without storage, a reload shows the example.
  }
}

/** Returns the files that this tab had open, or none if one of them is gone. @returns {Promise<File[]>} */
export async function keptFiles() {
  try {
    open = JSON.parse(sessionStorage.getItem(KEY) ?? "[]");
  } catch {
    return [];
  }
  const files = [];
  for (const { key, name } of open) {
    const file = await keptFile(key);
    if (!file) return [];
    files.push(new File([file], name));
  }
  return files;
}
