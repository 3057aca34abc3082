// A server or the owner of a directory, for a test to kill. It ends when its parent does.

import { createRequire } from "node:module";

const role = process.argv[2];
const { release = import.meta.url, ...options } = JSON.parse(process.argv[3]);
const load = (entry) => import(createRequire(release).resolve(entry));
process.on("disconnect", () => process.exit());

if (role === "server") {
  const { serveDocuments } = await load("quorate/server");
  const { port } = await serveDocuments(options);
  process.send({ port });
} else {
  const { Doc, init } = await load("quorate");
  const { storeInDirectory } = await load("quorate/directory");
  await init();
  const doc = new Doc();
  const log = await storeInDirectory(doc, options.dir);
  doc.list("items").push("node");
  await log.saved;
  process.send({});
}
