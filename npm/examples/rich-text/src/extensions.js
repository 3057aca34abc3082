// The schema, which the page and the server share.

import { Mark } from "@tiptap/core";
import { TableKit } from "@tiptap/extension-table";
import StarterKit from "@tiptap/starter-kit";

const Comment = Mark.create({
  name: "comment",
  // Comments can overlap, and typing at the end of one does not extend it.
  excludes: "",
  inclusive: false,
  addAttributes: () => ({ id: { default: null }, note: { default: "", parseHTML: (element) => element.title } }),
  parseHTML: () => [{ tag: "mark[title]" }],
  renderHTML: ({ mark }) => ["mark", { title: mark.attrs.note }, 0],
});

export const extensions = [StarterKit.configure({ undoRedo: false, link: { openOnClick: false } }), TableKit, Comment];
