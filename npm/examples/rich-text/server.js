// Serves the page and its document on one port. The README lists the settings.

import { randomBytes } from "node:crypto";

import { getSchema } from "@tiptap/core";
import { writeNode } from "quorate/prosemirror";
import { serveDocuments } from "quorate/server";
import { createServer, preview } from "vite";

import { extensions } from "./src/extensions.js";

const schema = getSchema(extensions);
const node = (type, ...content) => schema.node(type, null, content);
const text = (string, mark, attrs) => schema.text(string, mark && [schema.mark(mark, attrs)]);
const item = (...content) => node("listItem", node("paragraph", ...content));
const row = (type, ...cells) => node("tableRow", ...cells.map((cell) => node(type, node("paragraph", text(cell)))));

const comment = text("select words to comment on them", "comment", { note: "Comments can overlap." });
const welcome = node(
  "doc",
  node("heading", text("Write together")),
  node("paragraph", text("Your edits are stored in this browser, and merge when you reconnect.")),
  node(
    "orderedList",
    item(text("Open this page in a second window, and clear "), text("Sync", "bold"), text(" there.")),
    item(text("Make a pair of edits from the table, one in each window.")),
    item(text("Select "), text("Sync", "bold"), text(" again. Both edits stay.")),
  ),
  node(
    "table",
    row("tableHeader", "In one window", "In the other"),
    row("tableCell", "Turn a paragraph into a list", "Type in that paragraph"),
    row("tableCell", "Split a sentence in two", "Make its last word bold"),
  ),
  node("paragraph", text("Undo reverts only your own edits. You can also "), comment, text(".")),
);

/** Only the server writes initial contents. If the clients did, each would add its own copy. */
function onCreate(doc) {
  writeNode(doc.text("body"), welcome);
}

const { TOKEN: token = randomBytes(12).toString("hex"), DIR: dir = "documents", PORT = 8080 } = process.env;
const address = { host: "127.0.0.1", port: Number(PORT), strictPort: true };
const { httpServer: server } = process.argv.includes("--dev")
  ? await (await createServer({ server: address })).listen()
  : await preview({ preview: address });
await serveDocuments({ server, basePath: "/sync", token, dir, onCreate });
console.log(`http://127.0.0.1:${server.address().port}/?token=${token}`);
