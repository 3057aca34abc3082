// The server's storage on a local disk: one directory for each document.

import { resolve } from "node:path";

import { Directory } from "../disk/directory.js";
import { DirectoryLog } from "../sync/directory-log.js";
import { directoryOf } from "./directory-names.js";

/** Holds the path prefix under which clients first opened the document. */
const PREFIX_FILE = "prefix";

/**
 * @param {string} dir
 * @returns {import("./rooms.js").Storage}
 */
export function directoryStorage(dir) {
  const root = resolve(dir);
  return {
    async open(name, doc, onError) {
      const directory = await Directory.open(await directoryOf(root, name));
      const log = await DirectoryLog.open(doc, directory, { onError, lendsIds: true });
      /** @type {Promise<string> | undefined} */
      let recorded;
      return {
        ids: log.ids,
        get saved() {
          return log.saved;
        },
        recordPrefix(prefix) {
          return (recorded ??= readOrWritePrefix(directory, prefix).catch((error) => {
            recorded = undefined;
            throw error;
          }));
        },
        async close() {
          await recorded?.catch(() => {});
          await log.close();
        },
      };
    },
  };
}

/**
 * @param {Directory} directory
 * @param {string} prefix
 */
async function readOrWritePrefix(directory, prefix) {
  const recorded = (await directory.read(PREFIX_FILE))?.toString().trim();
  if (recorded) return recorded;
  await directory.replace(PREFIX_FILE, `${prefix}\n`);
  return prefix;
}
