// The buttons. This is ordinary Tiptap code, which knows nothing of collaboration.

/** A label, a command, the node or mark that it toggles, and the command's argument. */
const BUTTONS = [
  ["Undo", "undo"],
  ["Redo", "redo"],
  ["Bold", "toggleBold", "bold"],
  ["Italic", "toggleItalic", "italic"],
  ["Heading", "toggleHeading", "heading", { level: 2 }],
  ["List", "toggleBulletList", "bulletList"],
  ["Quote", "toggleBlockquote", "blockquote"],
  ["Code", "toggleCodeBlock", "codeBlock"],
  ["Table", "insertTable"],
  ["+ Row", "addRowAfter"],
  ["+ Column", "addColumnAfter"],
];

export function showToolbar(editor, toolbar) {
  const watch = (update) => {
    update();
    editor.on("transaction", update);
  };
  for (const [label, command, type, argument] of BUTTONS) {
    const button = addButton(toolbar, label, () => editor.chain().focus()[command](argument).run());
    watch(() => {
      button.disabled = !editor.can()[command](argument);
      if (type) button.ariaPressed = editor.isActive(type);
    });
  }
  const comment = addButton(toolbar, "Comment", () => {
    const note = prompt("Your comment");
    if (note) editor.chain().focus().setMark("comment", { id: crypto.randomUUID(), note }).run();
  });
  watch(() => (comment.disabled = editor.state.selection.empty));
}

/** Lists the comments at the start of the selection. */
export function showComments(editor, list) {
  let shown = [];
  editor.on("transaction", () => {
    const marks = editor.state.selection.$from.nodeAfter?.marks.filter(({ type }) => type.name === "comment") ?? [];
    // Redrawing would take the focus from a button.
    if (JSON.stringify(marks) === JSON.stringify(shown)) return;
    shown = marks;
    list.replaceChildren();
    for (const mark of marks) {
      const item = list.appendChild(document.createElement("p"));
      item.textContent = mark.attrs.note;
      addButton(item, "Resolve", () =>
        editor.commands.command(({ tr }) => tr.removeMark(0, tr.doc.content.size, mark)),
      );
    }
  });
}

function addButton(parent, textContent, onclick) {
  // The editor keeps the focus and its selection.
  const onmousedown = (event) => event.preventDefault();
  return parent.appendChild(Object.assign(document.createElement("button"), { textContent, onclick, onmousedown }));
}
