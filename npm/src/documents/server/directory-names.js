// The directory of each document.
//
// A directory is named in lower-case ASCII, so that file systems that ignore case or normalize Unicode keep all
// documents apart. Every other byte of a name is percent-encoded: `Trip/1` is stored in `%54rip%2f1`.

import { createHash } from "node:crypto";
import { lstat, readdir } from "node:fs/promises";
import { join } from "node:path";

/** Holds the document's name, if it is too long for the directory's. */
export const NAME_FILE = "name";

/** Earlier releases allowed these names, and used them as directory names unchanged. */
const LEGACY_NAME = /^[\w-][\w.-]{0,99}$/;
/** A longer directory name is cut, and ends in `~` and the SHA-256 of the document's name. */
const LONGEST = 200;
const KEPT_WHEN_CUT = 128;

/**
 * Finds the directory of a document. It may not exist yet.
 *
 * @param {string} root
 * @param {string} name
 */
export async function directoryOf(root, name) {
  const encoded = encode(name);
  if (!LEGACY_NAME.test(name)) return join(root, encoded);
  // Where case is ignored, a legacy directory `Trip` occupies the place of `trip`, which then uses `%74rip`.
  const escaped = encoded === name ? escape(name.charCodeAt(0)) + name.slice(1) : encoded;
  if (await exists(root, escaped)) return join(root, escaped);
  if (!(await exists(root, name))) return join(root, encoded);
  return join(root, (await isSpelledExactly(root, name)) ? name : escaped);
}

/**
 * The name of the document in a directory, unless the directory's name was cut or is not an encoded name.
 *
 * @param {string} directory
 */
export function nameOf(directory) {
  try {
    return directory.includes("~") ? undefined : decodeURIComponent(directory);
  } catch {
    return undefined;
  }
}

/** @param {string} name */
function encode(name) {
  const bytes = Buffer.from(name).toString("latin1");
  const encoded = bytes.replace(/^\.|[^a-z0-9_.-]/g, (byte) => escape(byte.charCodeAt(0)));
  if (encoded.length <= LONGEST) return encoded;
  return `${encoded.slice(0, KEPT_WHEN_CUT)}~${createHash("sha256").update(name).digest("hex")}`;
}

/** @param {number} byte */
function escape(byte) {
  return `%${byte.toString(16).padStart(2, "0")}`;
}

/**
 * Whether an existing entry has exactly this spelling. Lists the directory only if the file system may ignore case.
 *
 * @param {string} root
 * @param {string} name
 */
async function isSpelledExactly(root, name) {
  const other = [name.toLowerCase(), name.toUpperCase()].find((spelling) => spelling !== name);
  return other === undefined || !(await exists(root, other)) || (await readdir(root)).includes(name);
}

/**
 * @param {string} root
 * @param {string} name
 */
export async function exists(root, name) {
  try {
    await lstat(join(root, name));
    return true;
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code === "ENOENT") return false;
    throw error;
  }
}

/** @param {NodeJS.ErrnoException} error */
export function ifMissing(error) {
  if (error.code !== "ENOENT") throw error;
  return undefined;
}
