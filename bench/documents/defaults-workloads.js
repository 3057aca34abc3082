// The workloads of `defaults.js`. Each runs unchanged in every library, and checks its result.

import assert from "node:assert/strict";

import { PAUSE_MS } from "./editors.js";
import { cpuTime, generator, mean, median } from "./measure.js";

/**
 * @typedef {object} Subject
 * @property {import("./editors.js").Editor} editor
 * @property {import("./text-editors.js").TextEditor} texts
 * @property {import("./defaults-libraries.js").Defaults} library
 * @property {number} repetitions
 *
 * @typedef {Record<string, number>} Figures By the label of their row.
 */

/** @type {Record<string, (subject: Subject) => Figures | Promise<Figures>>} */
export const workloads = {
  keystroke,
  rewrite,
  middle: (subject) => middle(subject, 6_000),
  "middle-long": (subject) => middle(subject, 60_000),
  overwrite,
  maps,
  "maps-size": mapsSize,
  documents,
  moved,
};

/**
 * Types 10,000 keys. The cursor jumps to a random place after every 50.
 *
 * @param {Subject} subject
 */
function keystroke(subject) {
  const [{ splice, finish }, random] = [typist(subject), generator(1)];
  let cursor = 0;
  const sizes = Array.from({ length: 10_000 }, (_, length) => {
    if (length % 50 === 0) cursor = random(length + 1);
    return splice(cursor++, 0, letter(random));
  });
  finish();
  return { "a keystroke, bytes": mean(sizes) };
}

/**
 * Rewrites 5,000 characters with 50,000 keys: deletes ten characters at a random place, and types ten.
 *
 * @param {Subject} subject
 */
function rewrite(subject) {
  const [{ splice, finish }, random] = [typist(subject), generator(2)];
  splice(0, 0, Array.from({ length: 5_000 }, () => letter(random)).join(""));
  let cursor = 0;
  const sizes = Array.from({ length: 50_000 }, (_, count) => {
    if (count % 10 === 0) splice((cursor = random(4_991)), 10, "");
    return splice(cursor++, 0, letter(random));
  });
  finish();
  return { "a keystroke after rewriting a text ten times, bytes": mean(sizes.slice(-1_000)) };
}

/**
 * @param {Subject} subject
 * @param {number} size
 */
function middle(subject, size) {
  let last = 0;
  const time = fastest(subject, () => {
    const [{ splice, finish }, random] = [typist(subject, { delivers: false }), generator(3)];
    for (let length = 0; length < size; length++) last = splice(length >> 1, 0, letter(random));
    return finish();
  });
  const insertions = `${size.toLocaleString("en")} insertions in the exact middle`;
  return { [`${insertions}: last update, bytes`]: last, [`${insertions}: receiving, ms`]: time };
}

/** @param {Subject} subject */
function overwrite({ editor, library }) {
  const doc = editor.create();
  for (let count = 1; count <= 10_000; count++) editor.set(doc, "x", count);
  const saved = library.encode(doc);
  assert.deepEqual(editor.read(library.load(saved)).map, { x: 10_000 });
  return { "one field overwritten 10,000 times: saved, bytes": saved.length };
}

/** @param {Subject} subject */
function maps(subject) {
  return { "appending 10,000 maps, ms": timeToFill(subject, 1, 10_000) };
}

/** @param {Subject} subject */
async function mapsSize({ editor, library }) {
  const [doc, peer] = [withMaps(editor, 10_000), editor.create()];
  const sent = library.join(doc, peer);
  assert.deepEqual(editor.read(peer), editor.read(doc));
  return {
    "those maps in a store, kB": (await library.store(doc)) / 1e3,
    "those maps sent to an empty peer, kB": sent / 1e3,
  };
}

/** @param {Subject} subject */
function documents(subject) {
  return { "1,000 documents of ten maps, ms": timeToFill(subject, 1_000, 10) };
}

/**
 * Appends 3,000 numbers, and moves each once, to a random index.
 *
 * @param {Subject} subject
 */
function moved({ editor, library }) {
  const [doc, random] = [editor.create(), generator(4)];
  const items = Array.from({ length: 3_000 }, (_, index) => index);
  for (const item of items) editor.insert(doc, item, item);
  for (let item = 0; item < items.length; item++) {
    const [from, to] = [items.indexOf(item), random(items.length)];
    items.splice(to, 0, ...items.splice(from, 1));
    library.move(doc, from, to);
  }
  const timeToRead = (/** @type {Uint8Array} */ saved, /** @type {(bytes: Uint8Array) => any} */ load) => {
    const times = Array.from({ length: 51 }, () => {
      let loaded, list;
      const time = cpuTime(() => ({ list } = editor.read((loaded = load(saved)))));
      assert.deepEqual(list, items);
      editor.free(loaded);
      return time;
    });
    return median(times);
  };
  return {
    "loading and reading 3,000 moved items, ms": timeToRead(library.encode(doc), library.load),
    "the same from the smallest encoding, ms": timeToRead(editor.save(doc), editor.load),
  };
}

/**
 * A text with a connection to a second replica. This replaces `Date.now`, so that `PAUSE_MS` pass between edits.
 *
 * @param {Subject} subject
 * @param {{ delivers?: boolean }} [options] Whether each edit is delivered before the next.
 */
function typist({ texts, library }, { delivers = true } = {}) {
  let now = Date.now();
  Date.now = () => now;
  const [writer, reader] = [texts.open(), texts.open()];
  const { sizes, deliver } = library.connect(writer, reader);
  return {
    /** Returns the bytes that the edit sends. @type {(index: number, length: number, string: string) => number} */
    splice(index, length, string) {
      now += PAUSE_MS;
      texts.splice(writer, index, length, string);
      if (delivers) deliver();
      return sizes.splice(0).reduce((sum, size) => sum + size);
    },
    /** Returns the time that it takes to deliver the remaining edits and read the text. */
    finish() {
      let received;
      const time = cpuTime(() => {
        deliver();
        received = texts.read(reader);
      });
      assert.equal(received, texts.read(writer));
      return time;
    },
  };
}

/**
 * The time to create documents and append maps to each.
 *
 * @param {Subject} subject
 * @param {number} count
 * @param {number} size
 */
function timeToFill(subject, count, size) {
  const { editor } = subject;
  return fastest(subject, () => {
    /** @type {any[]} */
    let docs = [];
    const time = cpuTime(() => (docs = Array.from({ length: count }, () => withMaps(editor, size))));
    assert.deepEqual(editor.read(docs[count - 1]).list, Array.from({ length: size }, (_, index) => todo(index)));
    docs.forEach((doc) => editor.free(doc));
    return time;
  });
}

/**
 * @param {Subject["editor"]} editor
 * @param {number} size
 */
function withMaps(editor, size) {
  const doc = editor.create();
  for (let index = 0; index < size; index++) editor.insertMap(doc, index, todo(index));
  return doc;
}

/** @param {number} index */
function todo(index) {
  return { id: index, title: `item ${index}`, done: false };
}

/** @param {(below: number) => number} random */
function letter(random) {
  return String.fromCharCode(97 + random(26));
}

/**
 * @param {Subject} subject
 * @param {() => number} time
 */
function fastest({ repetitions }, time) {
  return Math.min(...Array.from({ length: repetitions }, time));
}
