// Seeded tests of the bindings.

import { Doc } from "quorate";

import { equal, mount, textOf } from "./editors.js";

export function generator(seed) {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  return (below) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}

/** Any edit, however awkward, does to the editor what it does to a string. Undo and redo retrace all of them. */
export async function editsLikeAString(kind, seed) {
  const random = generator(seed);
  const some = (pieces, count) => Array.from({ length: count }, () => pieces[random(pieces.length)]).join("");
  const [text] = textOf(some(["a", "😀", "😁", "\r", "\n", "\r\n"], 20));
  const editor = await mount(kind, text, { groupWithin: 0 });
  const states = [`${text}`];
  for (let step = 0; step < 30; step++) {
    const old = editor.value();
    const from = random(old.length + 1);
    const to = Math.min(old.length, from + random(4));
    const typed = editor.show(some(["a", "\n", "😀", "\ud83da", "\ude01"], random(3)));
    editor.select(from, to);
    editor.type(typed);
    // A first half before the caret waits for the second. A command, even one without effect, ends that.
    if (editor.view) editor.redo();
    const expected = (old.slice(0, from) + typed + old.slice(to)).toWellFormed();
    equal([editor.value(), editor.show(`${text}`)], [expected, expected], `seed ${seed}, step ${step}:`);
    if (states.at(-1) !== `${text}`) states.push(`${text}`);
  }
  for (const direction of ["undo", "redo"]) {
    const seen = [`${text}`];
    while (editor[direction]()) seen.push(`${text}`);
    equal([seen, editor.value()], [states.reverse(), editor.show(`${text}`)], `seed ${seed}, ${direction}:`);
  }
  editor.close();
}

/**
 * Every letter is unique. In the end exactly the undeleted ones are left, in an order that agrees with what each
 * writer saw. Edits also come from listeners, from open transactions, and during compositions.
 */
export async function keepsEveryLetter(kind, seed) {
  const random = generator(seed);
  const [docs, alive, views] = [[new Doc(), new Doc()], new Set(), []];
  const editors = await Promise.all([0, 1, 0].map((index) => mount(kind, docs[index].text("t"))));
  let count = 0;
  /** Chooses an edit of a string, and notes what it must lead to. */
  const plan = (string) => {
    const letters = [...string];
    const at = random(letters.length + 1);
    const added = Array.from({ length: random(4) }, () => String.fromCodePoint([0x4e00, 0x20000][random(2)] + count++));
    const removed = letters.splice(at, random(4), ...added);
    for (const letter of added) alive.add(letter);
    for (const letter of removed) alive.delete(letter);
    views.push(letters);
    return [letters.slice(0, at).join("").length, removed.join("").length, added.join("")];
  };
  const script = (doc) => doc.text("t").splice(...plan(`${doc.text("t")}`));
  const type = (editor) => {
    const [from, length, string] = plan(editor.value());
    editor.select(from, from + length);
    editor.type(string);
  };
  const receive = (index) => docs[index].apply(docs[1 - index].deltaSince());
  let reaction;
  for (const doc of docs) doc.on("update", () => reaction?.pop()?.());
  for (let step = 0; step < 50; step++) {
    const index = random(3);
    const [editor, doc] = [editors[index], docs[index % 2]];
    const compose = (type) => editor.view || editor.element.dispatchEvent(new CompositionEvent(type));
    const actions = [
      () => type(editor),
      () => receive(index % 2),
      () => doc.transact(() => [script(doc), type(editor), script(doc)]),
      () => [(reaction = [() => script(doc), () => script(doc)]), type(editor)],
      () => [(reaction = [() => type(editor)]), script(doc)],
      () => [compose("compositionstart"), type(editor), script(doc), receive(index % 2), compose("compositionend")],
    ];
    await actions[random(actions.length)]();
    reaction = undefined;
    editors.forEach((each, at) => equal(each.value(), `${docs[at % 2].text("t")}`, `seed ${seed}, step ${step}:`));
  }
  [0, 1].forEach(receive);
  const result = [...editors[0].value()];
  equal(editors[1].value(), result.join(""), `seed ${seed}:`);
  equal(result.toSorted(), [...alive].sort(), `seed ${seed}, letters:`);
  for (const view of views) {
    equal(
      result.filter((letter) => view.includes(letter)),
      view.filter((letter) => alive.has(letter)),
      `seed ${seed}, order:`,
    );
  }
  for (const editor of editors) editor.close();
}
