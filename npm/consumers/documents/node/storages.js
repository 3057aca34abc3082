// Both kinds of the server's storage, for the tests that hold them to one behaviour.

import { Doc } from "quorate";

import { defer, fillDisk, scratch } from "./hosts.js";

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
