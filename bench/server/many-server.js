// The servers of `many.js`. Each keeps a document of 2 kB in a file or a directory of its own.

import { randomBytes } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";

const randomText = () => randomBytes(1_500).toString("base64");

/** @type {(library: string, dir: string, count: number) => Promise<void>} */
export async function fill(library, dir, count) {
  if (library === "hocuspocus") {
    const Y = await import("yjs");
    for (let number = 0; number < count; number++) {
      const doc = new Y.Doc();
      doc.getText("body").insert(0, randomText());
      await writeFile(join(dir, `${number}`), Y.encodeStateAsUpdate(doc));
    }
    return;
  }
  const { serveDocuments } = await import(`${library}/server`);
  const server = await serveDocuments({ dir, token: () => true, noServer: true });
  for (let number = 0; number < count; number++) {
    const { doc, release } = await server.open(`${number}`);
    doc.text("body").insert(0, randomText());
    await release();
  }
  await server.close();
}

/** @type {(library: string, dir: string, isShared: boolean) => Promise<number>} Returns the port. */
export async function listen(library, dir, isShared) {
  if (library !== "hocuspocus") {
    const { serveDocuments } = await import(`${library}/server`);
    const limits = isShared ? { documentsPerSocket: 1_000 } : {};
    return (await serveDocuments({ dir, token: () => true, basePath: "/", port: 0, limits })).port;
  }
  const { Server } = await import("@hocuspocus/server");
  const { Database } = await import("@hocuspocus/extension-database");
  const extensions = [new Database({ fetch: ({ documentName }) => readFile(join(dir, documentName)) })];
  const server = new Server({ address: "127.0.0.1", port: 0, quiet: true, extensions });
  await server.listen();
  return server.address.port;
}

/** The CPU time of all threads of this process so far. */
export function cpuMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
