// The types of `quorate/tiptap`. JSDoc cannot add commands to Tiptap's interface.

import "@tiptap/core";

import type { SharedText } from "../doc/text.js";
import type { CollaborateOptions } from "./prosemirror.js";

export interface CollaborationOptions extends CollaborateOptions {
  /** The text that holds the editor's document. */
  text: SharedText;
}

declare module "@tiptap/core" {
  interface Commands<ReturnType> {
    quorate: {
      /** Reverts this editor's last group of edits. */
      undo: () => ReturnType;
      /** Reverts the last undo. */
      redo: () => ReturnType;
    };
  }
}
