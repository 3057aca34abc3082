// The folders of stored releases. Each content is kept once: if an earlier release stored the same bytes,
// `borrowed.json` beside the folders has the path of that copy.

import assert from "node:assert/strict";
import { cpSync, existsSync, readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const BORROWED = "borrowed.json";

const readBorrowed = (root) => JSON.parse(readFileSync(join(root, BORROWED), "utf8"));

/** The relative paths of all files below a folder. */
const filesIn = (folder) =>
  readdirSync(folder, { recursive: true }).filter((path) => statSync(join(folder, path)).isFile());

/** The names of all releases. */
export function listReleases(root) {
  const folders = readdirSync(root).filter((name) => name !== BORROWED);
  return [...new Set([...folders, ...Object.keys(readBorrowed(root))])];
}

/** Maps each content to the path where it is stored. Throws if one is stored twice. */
export function pathsByContent(root) {
  const paths = new Map();
  for (const path of filesIn(root)) {
    const content = readFileSync(join(root, path), "base64");
    const advice = `delete the newer one and list it in ${BORROWED}`;
    assert.ok(!paths.has(content), `${path} duplicates ${paths.get(content)}; ${advice}`);
    paths.set(content, path);
  }
  return paths;
}

/** Copies all files of a release, including the borrowed ones, into `folder`. */
export function restoreRelease(root, release, folder) {
  if (existsSync(join(root, release))) cpSync(join(root, release), folder, { recursive: true });
  for (const [file, path] of Object.entries(readBorrowed(root)[release] ?? {})) {
    cpSync(join(root, path), join(folder, file));
  }
}

/** Adds the files in `folder` as a new release. Writes only contents that are new. */
export function addRelease(root, release, folder) {
  assert.ok(!listReleases(root).includes(release), `release ${release} exists; choose a new name`);
  const [paths, borrowed] = [pathsByContent(root), readBorrowed(root)];
  for (const file of filesIn(folder).sort()) {
    const content = readFileSync(join(folder, file), "base64");
    if (paths.has(content)) {
      (borrowed[release] ??= {})[file] = paths.get(content);
    } else {
      cpSync(join(folder, file), join(root, release, file));
      paths.set(content, `${release}/${file}`);
    }
  }
  writeFileSync(join(root, BORROWED), `${JSON.stringify(borrowed, null, 2)}\n`);
}
