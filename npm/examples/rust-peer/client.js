// Syncs a to-do list with the Rust example `doc_sync`. Each line that you type becomes an item, and Ctrl-D ends.
// On the wire, each message follows its length in four big-endian bytes.

import { connect } from "node:net";
import { createInterface } from "node:readline";

import { Doc, init } from "quorate";
import { Exchange } from "quorate/exchange";

await init();
const doc = new Doc();
const todos = doc.list("todos");
doc.on("change", () => {
  console.log(`To do: ${[...todos].map(({ title, author }) => `${title} (${author})`).join(", ")}`);
});

const socket = connect(Number(process.argv[2] ?? 7070), "127.0.0.1");
const exchange = new Exchange(doc, (message) => {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(message.length);
  socket.write(Buffer.concat([length, message]));
});
exchange.start();

let received = Buffer.alloc(0);
socket.on("data", (data) => {
  received = Buffer.concat([received, data]);
  while (received.length >= 4 && received.length >= 4 + received.readUInt32BE()) {
    const end = 4 + received.readUInt32BE();
    exchange.receive(received.subarray(4, end));
    received = received.subarray(end);
  }
});
socket.on("error", (error) => {
  console.error(`The connection failed: ${error.message}. Is doc_sync running?`);
  process.exitCode = 1;
});
socket.on("close", () => {
  exchange.close();
  process.stdin.destroy();
});

createInterface({ input: process.stdin })
  .on("line", (title) => todos.push({ title, author: "Node" }))
  .on("close", () => socket.end());
