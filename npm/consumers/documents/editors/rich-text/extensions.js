// Tiptap's open-source extensions, with HTML and commands that use each.

import { Audio } from "@tiptap/extension-audio";
import { BubbleMenu } from "@tiptap/extension-bubble-menu";
import { CodeBlockLowlight } from "@tiptap/extension-code-block-lowlight";
import { Details, DetailsContent, DetailsSummary } from "@tiptap/extension-details";
import { DragHandle } from "@tiptap/extension-drag-handle";
import { Emoji } from "@tiptap/extension-emoji";
import { FileHandler } from "@tiptap/extension-file-handler";
import { FindAndReplace } from "@tiptap/extension-find-and-replace";
import { FloatingMenu } from "@tiptap/extension-floating-menu";
import { Highlight } from "@tiptap/extension-highlight";
import { Image } from "@tiptap/extension-image";
import { InvisibleCharacters } from "@tiptap/extension-invisible-characters";
import { TaskItem, TaskList } from "@tiptap/extension-list";
import { Mathematics } from "@tiptap/extension-mathematics";
import { Mention } from "@tiptap/extension-mention";
import { NodeRange } from "@tiptap/extension-node-range";
import { RubyText } from "@tiptap/extension-ruby-text";
import { Subscript } from "@tiptap/extension-subscript";
import { Superscript } from "@tiptap/extension-superscript";
import { TableKit } from "@tiptap/extension-table";
import { TableOfContents } from "@tiptap/extension-table-of-contents";
import { TextAlign } from "@tiptap/extension-text-align";
import { TextStyleKit } from "@tiptap/extension-text-style";
import { Twitch } from "@tiptap/extension-twitch";
import { Typography } from "@tiptap/extension-typography";
import { UniqueID } from "@tiptap/extension-unique-id";
import { Youtube } from "@tiptap/extension-youtube";
import { CharacterCount, Focus, Placeholder, Selection } from "@tiptap/extensions";
import { Markdown } from "@tiptap/markdown";
import { common, createLowlight } from "lowlight";

const lowlight = createLowlight(common);
const menu = (Menu) => () => Menu.configure({ element: document.createElement("div"), shouldShow: () => false });
const plain = (names) => names.split(" ").map((name) => [name]);

function counter(prefix) {
  let count = 0;
  return () => `${prefix}${count++}`;
}

/** Each has a function that creates it, HTML, and commands with their arguments. A string is typed. */
export const EXTENSIONS = {
  StarterKit: [
    () => [],
    `<h2>Title</h2><ol start="3" type="a"><li>one<ul><li><b>two</b><br>three</li></ul></li></ol><hr>
     <blockquote><a href="/a" class="x" title="7">link</a> <code>code</code></blockquote><pre>a\n\tb</pre>`,
    ...plain("toggleBold toggleItalic toggleStrike toggleUnderline toggleCode toggleCodeBlock toggleBlockquote"),
    ...plain("toggleBulletList toggleOrderedList setHardBreak setHorizontalRule clearNodes unsetAllMarks"),
    ...["\n# ", "\n5. ", " **bold** ", " example.com ", "\n\n"],
    ["toggleHeading", { level: 3 }],
    ["toggleLink", { href: "mailto:a@example.com", target: null }],
    ["setTextDirection", "rtl"],
  ],
  Audio: [() => Audio, '<audio src="/a.mp3" controls loop preload="none"></audio>', ["setAudio", { src: "/b.ogg" }]],
  BubbleMenu: [menu(BubbleMenu)],
  CharacterCount: [(isAlone) => CharacterCount.configure({ limit: isAlone ? 80 : 2_000 }), "", "some more words"],
  CodeBlockLowlight: [
    () => CodeBlockLowlight.configure({ lowlight }),
    '<pre><code class="language-js">let a;\n</code></pre>',
    ["setCodeBlock", { language: "c" }],
  ],
  Details: [
    () => [Details.configure({ persist: true }), DetailsContent, DetailsSummary],
    '<details open><summary>More</summary><div data-type="detailsContent"><p>inside</p></div></details>',
    ...plain("setDetails unsetDetails"),
    ["updateAttributes", "details", { open: false }],
  ],
  DragHandle: [() => DragHandle, "", ["toggleDragHandle"]],
  Emoji: [() => Emoji, '<p><span data-type="emoji" data-name="100"></span></p>', ["setEmoji", "zap"], " :zap: 😀"],
  FileHandler: [() => FileHandler],
  FindAndReplace: [
    () => FindAndReplace.configure({ searchDebounceMs: 0 }),
    "",
    ["setSearchTerm", "e"],
    ["setReplaceTerm", "ä"],
    ...plain("replace replaceAll"),
  ],
  FloatingMenu: [menu(FloatingMenu)],
  Focus: [() => Focus],
  Highlight: [
    () => Highlight.configure({ multicolor: true }),
    '<p><mark style="background-color: #ff0">marked</mark></p>',
    ["toggleHighlight", { color: "var(--red)" }],
  ],
  Image: [
    (isAlone) => Image.configure({ inline: isAlone, allowBase64: true }),
    '<img src="data:image/png;base64,AA==" alt="1" width="50%" height="20">',
    ["setImage", { src: "blob:a", title: "a; b" }],
  ],
  InvisibleCharacters: [() => InvisibleCharacters, "", ["toggleInvisibleCharacters"]],
  Markdown: [() => Markdown, "", ["insertContent", "# A\n\n- *b*\n- [c](/d)", { contentType: "markdown" }]],
  Mathematics: [
    () => Mathematics,
    '<div data-type="block-math" data-latex="2"></div>',
    ["insertInlineMath", { latex: "\\frac{a}{b}" }],
    ["insertBlockMath", { latex: "a\\;b" }],
  ],
  Mention: [
    () => Mention,
    '<p><b><span data-type="mention" data-id="7" data-label="Ada"></span></b></p>',
    ["insertContent", { type: "mention", attrs: { id: 8 } }],
  ],
  NodeRange: [() => NodeRange, "", ["keyboardShortcut", "Shift-ArrowDown"]],
  Placeholder: [() => Placeholder],
  RubyText: [() => RubyText, "<p><ruby>日本<rt>にほん</rt></ruby></p>", ["toggleRubyText", { rt: "a" }]],
  Selection: [() => Selection],
  Subscript: [() => Subscript, "<p>H<sub>2</sub></p>", ["toggleSubscript"]],
  Superscript: [() => Superscript, "<p>x<sup>2</sup></p>", ["toggleSuperscript"]],
  TableKit: [
    () => TableKit.configure({ table: { resizable: true } }),
    `<table><tr><th colspan="2" colwidth="40,60">a</th></tr><tr><td align="right">b</td><td></td></tr></table>
     <table><tr><td rowspan="2">c</td><td>d</td></tr><tr><td><ul><li>e</li></ul></td></tr></table>`,
    ...plain("addRowAfter addColumnBefore deleteRow deleteColumn mergeOrSplit toggleHeaderRow insertTable"),
    ["setCellAttribute", "align", "center"],
  ],
  TableOfContents: [() => TableOfContents.configure({ getId: counter("toc") }), "<h1>Contents</h1>", "\n## Part"],
  TaskList: [
    () => [TaskList, TaskItem.configure({ nested: true })],
    '<ul data-type="taskList"><li data-type="taskItem" data-checked="true">a</li><li data-type="taskItem">b</li></ul>',
    ...[true, false].map((checked) => ["updateAttributes", "taskItem", { checked }]),
    ["toggleTaskList"],
    ["liftListItem", "taskItem"],
  ],
  TextAlign: [
    () => TextAlign.configure({ types: ["heading", "paragraph"] }),
    '<p style="text-align: right">right</p>',
    ["toggleTextAlign", "center"],
  ],
  TextStyleKit: [
    () => TextStyleKit,
    `<p><span style="color: rgb(1, 2, 3); font-family: 'Fira Sans', serif; font-size: 9pt">styled</span>
     <span style="font-family: '\\5b8b\\4f53'">escaped</span></p>`,
    ["setBackgroundColor", "#eee"],
    ["setLineHeight", 1.5],
    ["unsetColor"],
  ],
  Twitch: [
    () => Twitch.configure({ parent: "localhost" }),
    '<div data-twitch-video><iframe src="https://www.twitch.tv/videos/1" width="100%"></iframe></div>',
    ["setTwitchVideo", { src: "https://www.twitch.tv/videos/2", muted: true }],
  ],
  Typography: [() => Typography, "", ' "a" -- (c)...'],
  UniqueID: [() => UniqueID.configure({ types: "all", generateID: counter("id") })],
  Youtube: [
    () => Youtube,
    '<div data-youtube-video><iframe src="https://www.youtube.com/embed/abcdefghijk" width="100%"></iframe></div>',
    ["setYoutubeVideo", { src: "https://youtu.be/abcdefghijk", start: 5 }],
  ],
};
