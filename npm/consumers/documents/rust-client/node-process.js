// A server or the owner of a directory, for a test to kill. It ends when its parent does.

const role = process.argv[2];
const options = JSON.parse(process.argv[3]);
process.on("disconnect", () => process.exit());

if (role === "server") {
  const { serveDocuments } = await import("quorate/server");
  const { port } = await serveDocuments(options);
  process.send({ port });
} else {
  const { Doc, init } = await import("quorate");
  const { storeInDirectory } = await import("quorate/directory");
  await init();
  const doc = new Doc();
  const log = await storeInDirectory(doc, options.dir);
  doc.list("items").push("node");
  await log.saved;
  process.send({});
}
