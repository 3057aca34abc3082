// Both kinds of the server's storage, for the tests that hold them to one behaviour.

import { execFile } from "node:child_process";
import { symlink } from "node:fs/promises";
import { join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";

import { Doc } from "quorate";

import { TOKEN, defer, fillDisk, scratch } from "./hosts.js";

const { openStorage } = await import(new URL("open-storage.js", import.meta.resolve("quorate/server")));

/** Each returns the options and the flags of an empty storage, and a way to make its writes fail. */
export function storagesOn(database) {
  return {
    async directory(t) {
      const dir = await scratch(t);
      return { options: { dir }, flags: ["--dir", dir], fail: () => fillDisk(t) };
    },
    async postgres(t) {
      const postgres = database.newSchema();
      const alter = (what) => database.sql(`ALTER TABLE ${postgres.schema}.updates ${what}`);
      const repair = () => alter("DROP CONSTRAINT IF EXISTS is_full");
      async function fail() {
        await alter("ADD CONSTRAINT is_full CHECK (false) NOT VALID");
        defer(t, repair);
        return repair;
      }
      return { options: { postgres }, flags: ["--postgres", database.url, "--postgres-schema", postgres.schema], fail };
    },
  };
}

/** Opens a storage without a server. It closes with the test. */
export async function storageAt(t, options) {
  const storage = await openStorage(options, () => {});
  defer(t, () => storage.close());
  return storage;
}

/** Opens a document of a storage, runs `change` on it, and closes it. */
export async function write(storage, name, change = () => {}, hooks = {}) {
  const doc = new Doc();
  const store = await storage.open(name, doc, { onError() {}, onEnd() {}, ...hooks });
  change(doc);
  await store.close();
  return { doc, deletions: store.deletions };
}

/** The path of a released package, which is not part of the repository. */
export function releasedPackage(file) {
  return resolve(process.env.QUORATE_ROOT ?? "../../..", "../shared/compat", file);
}

/** Unpacks a released package. Returns a function that starts its server, which closes with the test. */
export async function releasedServer(t, file, options) {
  const dir = await scratch(t);
  await promisify(execFile)("tar", ["-xzf", file, "-C", dir]);
  await symlink(fileURLToPath(new URL("node_modules", import.meta.url)), join(dir, "node_modules"));
  const { serveDocuments } = await import(pathToFileURL(join(dir, "package/dist/server/index.js")));
  return async () => {
    const server = await serveDocuments({ ...options, token: TOKEN, port: 0, warn() {} });
    defer(t, () => server.close());
    return server;
  };
}
