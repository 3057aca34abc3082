// Stores the document in the browser, binds the editor to it, and connects it to other tabs and the server.

import { Editor } from "@tiptap/core";
import { Doc, init } from "quorate";
import { storeInBrowser } from "quorate/indexeddb";
import { connectTabs } from "quorate/tabs";
import { Collaboration } from "quorate/tiptap";
import { connect } from "quorate/websocket";

import { extensions } from "./extensions.js";
import { showComments, showToolbar } from "./toolbar.js";

const NAMES = ["Badger", "Crane", "Falcon", "Gecko", "Heron", "Koala", "Lynx", "Marten", "Otter", "Puffin", "Wren"];

await init();
const doc = new Doc();
await storeInBrowser(doc, "rich-text");
doc.presence.set({ name: (sessionStorage.name ??= NAMES[Math.floor(Math.random() * NAMES.length)]) });

const editor = new Editor({
  element: document.querySelector("main"),
  extensions: [...extensions, Collaboration.configure({ text: doc.text("body"), presence: doc.presence })],
  editorProps: { attributes: { "aria-label": "Document" }, scrollMargin: 130, scrollThreshold: 130 },
});
showToolbar(editor, document.getElementById("toolbar"));
showComments(editor, document.getElementById("comments"));

let links = startSync();
document.getElementById("sync").addEventListener("change", ({ target }) => {
  if (target.checked) links = startSync();
  else for (const link of links) link.close();
});

function startSync() {
  const token = new URLSearchParams(location.search).get("token") ?? "";
  const connection = connect(doc, `${location.origin.replace("http", "ws")}/sync/rich-text`, { token });
  showStatus(connection);
  connection.on(() => showStatus(connection));
  return [connection, connectTabs(doc, "rich-text")];
}

function showStatus({ status }) {
  const element = document.getElementById("status");
  element.className = status;
  element.textContent = status === "open" ? "Connected" : "Working offline";
}

if (import.meta.env.PROD) navigator.serviceWorker?.register("/offline.js");
