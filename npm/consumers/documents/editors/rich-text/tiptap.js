// Tiptap editors in jsdom, bound as the guide describes.

import { Editor, createDocument, getSchema } from "@tiptap/core";
import StarterKit from "@tiptap/starter-kit";
import { readNode, writeNode } from "quorate/prosemirror";
import { Collaboration } from "quorate/tiptap";

import { seededDoc } from "./peers.js";

const GLOBALS = "Node Element HTMLElement MutationObserver KeyboardEvent Event CustomEvent cancelAnimationFrame";
for (const name of GLOBALS.split(" ")) globalThis[name] = window[name];
globalThis.ClipboardEvent = window.Event;
globalThis.DataTransfer = class {};
// jsdom has no layout.
window.Range.prototype.getClientRects = () => [];
window.Range.prototype.getBoundingClientRect = () => document.body.getBoundingClientRect();

/** Adds StarterKit, without the extensions that others replace. */
export function withStarterKit(extensions) {
  const replaced = Object.fromEntries(extensions.map(({ name }) => [name, false]));
  return [StarterKit.configure({ undoRedo: false, ...replaced }), ...extensions];
}

export async function createEditor(extensions, options) {
  const editorProps = { handleScrollToSelection: () => true };
  const editor = new Editor({ extensions: withStarterKit(extensions), editorProps, injectCSS: false, ...options });
  await new Promise((resolve) => editor.on("create", resolve));
  return editor;
}

/** A server's document with these contents, and editors that sync with it when asked. */
export async function openRoom(html, count, extensions = () => [], seed = 0) {
  const schema = getSchema(withStarterKit(extensions()));
  const server = seededDoc(`${seed} server`);
  const send = (from, to) => to.apply(from.encode());
  const room = {
    server,
    docs: [],
    editors: [],
    write: (contents) => writeNode(server.text("body"), createDocument(contents, schema)),
    read: () => readNode(server.text("body"), schema),
    async open({ isLoaded = true, ...options } = {}) {
      const doc = seededDoc(`${seed} ${room.docs.length}`);
      if (isLoaded) send(server, doc);
      const collaboration = Collaboration.configure({ text: doc.text("body"), groupWithin: 0 });
      room.docs.push(doc);
      room.editors.push(await createEditor([...extensions(), collaboration], options));
      return room.editors.at(-1);
    },
    async sync() {
      await null;
      for (const doc of room.docs) send(doc, server);
      for (const doc of room.docs) send(server, doc);
    },
    close: () => room.editors.forEach((editor) => editor.destroy()),
  };
  room.write(html);
  while (room.editors.length < count) await room.open();
  return room;
}

export function press({ view }, key) {
  view.someProp("handleKeyDown", (handle) => handle(view, new KeyboardEvent("keydown", { key })));
}

/** Types with input rules. A newline presses Enter. */
export function type({ view }, string) {
  for (const key of string) {
    const { from, to } = view.state.selection;
    const insert = () => view.state.tr.insertText(key);
    if (key === "\n") press({ view }, "Enter");
    else if (!view.someProp("handleTextInput", (handle) => handle(view, from, to, key, insert)))
      view.dispatch(insert());
  }
}
