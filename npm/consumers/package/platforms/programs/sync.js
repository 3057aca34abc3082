// Sends a text from one client to another through a server, with the runtime's own WebSocket.

import { Doc } from "quorate";
import { serveDocuments } from "quorate/server";
import { connect } from "quorate/websocket";

import { merge } from "./merge.js";
import { initOthers } from "./modules.js";

const [name, dir] = process.argv.slice(2);
const token = "sixteen letters!";
const text = await merge(name);
await initOthers();

const server = await serveDocuments({ dir, token, host: "127.0.0.1", port: 0 });
const [writer, reader] = [new Doc(), new Doc()];
writer.text("note").insert(0, text);
for (const doc of [writer, reader]) {
  const connection = connect(doc, `ws://127.0.0.1:${server.port}/note`, { token });
  await connection.saved;
  connection.close();
}
await server.close();
console.log(reader.text("note").toString());
