// Two connected Tiptap editors in React's strict mode.

import { EditorContent, useEditor } from "@tiptap/react";
import StarterKit from "@tiptap/starter-kit";
import { Doc, init } from "quorate";
import { Exchange } from "quorate/exchange";
import { readNode } from "quorate/prosemirror";
import { Collaboration } from "quorate/tiptap";
import { StrictMode, createElement, useEffect } from "react";
import { createRoot } from "react-dom/client";

const editors = [];
let docs;
let root;

function Pane({ doc, index }) {
  const collaboration = Collaboration.configure({ text: doc.text("body"), presence: doc.presence, groupWithin: 1e6 });
  const editor = useEditor({
    extensions: [StarterKit.configure({ undoRedo: false, trailingNode: false }), collaboration],
    content: "ignored",
    shouldRerenderOnTransaction: true,
  });
  useEffect(() => void (editors[index] = editor));
  return createElement(EditorContent, { editor, id: `pane${index}` });
}

async function eventually(read, expected) {
  for (let attempt = 0; read() !== expected; attempt++) {
    if (attempt === 1_000) throw new Error(`expected ${expected}, but found ${read()}`);
    await new Promise(requestAnimationFrame);
  }
}

export const richText = {
  async open(contents) {
    await init();
    root?.unmount();
    editors.length = 0;
    docs = [new Doc(), new Doc()];
    const exchanges = docs.map((doc, index) => new Exchange(doc, (message) => exchanges[1 - index].receive(message)));
    exchanges[0].start();
    docs.forEach((doc, index) => doc.presence.set({ name: `User ${index}` }));
    docs[0].text("body").insert(0, contents);
    const version = `${docs[0].version()}`;
    root = createRoot(document.body.appendChild(document.createElement("div")));
    root.render(createElement(StrictMode, null, ...docs.map((doc, index) => createElement(Pane, { doc, index }))));
    await eventually(() => editors[1]?.isInitialized, true);
    await eventually(() => `${docs[0].version()}`, version);
  },

  /** Waits until both editors and the text have this document. */
  async show(expected) {
    for (const editor of editors) await eventually(() => `${editor.state.doc}`, `doc(${expected})`);
    await eventually(() => `${readNode(docs[0].text("body"), editors[0].schema)}`, `doc(${expected})`);
  },

  select: (from, to = from) => editors[0].commands.setTextSelection({ from, to }),
  selectNode: (position) => editors[0].commands.setNodeSelection(position),
  isDragging: () => eventually(() => Boolean(editors[0].view.dragging), true),
  pointAt(position) {
    const { left, top, bottom } = editors[0].view.coordsAtPos(position);
    return [left, (top + bottom) / 2];
  },
  hasSelected: (expected) => eventually(() => `${getSelection()}`, expected),
  hasCaret: () => eventually(() => document.querySelector("#pane0 .ProseMirror-remoteName")?.textContent, "User 1"),
  hasText: (part) => eventually(() => editors[0].getText().includes(part), true),
  remote: (name, ...parameters) => editors[1].commands[name](...parameters),
};
