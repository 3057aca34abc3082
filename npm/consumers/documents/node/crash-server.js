// A document server for a test to kill. It ends when its parent does.

import { serveDocuments } from "quorate/server";

const [dir, token] = process.argv.slice(2);
const server = await serveDocuments({ dir, token, port: 0 });
process.on("disconnect", () => process.exit());
process.send(server.port);
