// Serves the page and its document on one port. The README lists the settings.

import { randomBytes } from "node:crypto";

import { shared } from "quorate";
import { serveDocuments } from "quorate/server";
import { createServer, preview } from "vite";

const CARDS = [
  ["todo", "Open this page in a second window", "Type into the same card in both. Every letter stays."],
  ["todo", "Go offline and keep working", "Your edits are stored in the browser, and merge when you reconnect."],
  ["todo", "Vote for a card", ""],
  ["doing", "Move a card", "Drag it by its handle, or focus the handle and press the arrow keys."],
  ["doing", "Delete a card, then undo", "Undo reverts only your own edits."],
  ["done", "Start the server", ""],
];

/** Only the server writes initial cards. If the clients did, each would add its own copies. */
function onCreate(doc) {
  for (const [column, title, notes] of CARDS) {
    doc.list("cards").pushMap({ column, title: shared.text(title), notes: shared.text(notes), votes: shared.set() });
  }
}

const { TOKEN: token = randomBytes(12).toString("hex"), DIR: dir = "documents", PORT = 8080 } = process.env;
const address = { host: "127.0.0.1", port: Number(PORT), strictPort: true };
const { httpServer: server } = process.argv.includes("--dev")
  ? await (await createServer({ server: address })).listen()
  : await preview({ preview: address });
await serveDocuments({ server, basePath: "/sync", token, dir, onCreate });
console.log(`http://127.0.0.1:${server.address().port}/?token=${token}`);
