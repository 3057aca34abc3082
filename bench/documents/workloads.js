// Editing workloads. Each runs unchanged in every library.

import { generator } from "./measure.js";

/** @typedef {import("./editors.js").Editor} Editor */

/**
 * @typedef {object} Outcome
 * @property {Uint8Array[]} updates The updates whose mean size is reported: those of the last edits made.
 * @property {any[]} docs The documents that are saved and loaded.
 * @property {any} [twin] A replica that must equal the first of them.
 * @property {any[]} [others] Further replicas, to be freed.
 * @property {number} entries How many items and keys the first of them must have.
 */

/**
 * @typedef {object} Workload
 * @property {(size: string) => string} title
 * @property {number} size
 * @property {Record<string, number>} [shares] The part of `size` that a slow library gets.
 * @property {boolean} [countsDocuments] Whether `size` counts documents, so that a share leaves each whole.
 * @property {("time" | "update" | "document")[]} [reports] All of them by default.
 * @property {(editor: Editor, size: number) => () => Outcome} prepare Only the function that it returns is timed.
 */

/** @typedef {(editor: Editor, doc: any, step: number, random: (below: number) => number) => Uint8Array} Edit */

/** @type {(random: (below: number) => number) => string} */
const word = (random) => String.fromCharCode(...Array.from({ length: 2 + random(9) }, () => 97 + random(26)));

/** @type {Edit} */
const addTodo = (editor, doc, step, random) =>
  editor.insertMap(doc, step, { title: `${word(random)} ${word(random)}`, done: false, priority: random(3) });

/** @type {Edit} */
const toggle = (editor, doc, step) => editor.set(doc, "done", step % 2 === 0);

/** @type {(index: (step: number, random: (below: number) => number) => number) => Edit} */
const insertNumber = (index) => (editor, doc, step, random) =>
  editor.insert(doc, index(step, random), random(2 ** 31));

/**
 * One replica edits, and a second one applies each update at once.
 *
 * @param {Edit} edit
 * @param {number} [entries] One for each edit by default.
 * @returns {Workload["prepare"]}
 */
function mirrored(edit, entries) {
  return (editor, size) => () => {
    const [doc, twin, random] = [editor.create(), editor.create(), generator(1)];
    const updates = Array.from({ length: size }, (_, step) => {
      const update = edit(editor, doc, step, random);
      editor.apply(twin, update);
      return update;
    });
    return { updates, docs: [doc], twin, entries: entries ?? size };
  };
}

/**
 * Each of many clients makes one edit without knowing of the others, and one replica applies them as a batch.
 *
 * @param {Edit} edit
 * @param {number} [entries] One for each client by default.
 * @returns {Workload["prepare"]}
 */
function crowd(edit, entries) {
  return (editor, size) => {
    const [doc, ...clients] = Array.from({ length: size + 1 }, () => editor.create());
    return () => {
      const random = generator(2);
      const updates = clients.map((client, step) => edit(editor, client, step, random));
      editor.applyAll(doc, updates);
      return { updates, docs: [doc], others: clients, entries: entries ?? size };
    };
  };
}

/** @type {Workload["prepare"]} */
const twoUsers = (editor, size) => () => {
  const [doc, twin, random] = [editor.create(), editor.create(), generator(3)];
  const write = (/** @type {any} */ user) =>
    Array.from({ length: size }, (_, step) => editor.insert(user, random(step + 1), word(random)));
  const updates = [...write(doc), ...write(twin)];
  editor.merge(doc, twin);
  editor.merge(twin, doc);
  return { updates, docs: [doc], twin, entries: 2 * size };
};

/** @type {Workload["prepare"]} */
const manyDocuments = (editor, size) => () => {
  const [docs, random] = [Array.from({ length: size }, () => editor.create()), generator(4)];
  const fill = (/** @type {any} */ doc) =>
    Array.from({ length: 50 }, (_, step) => addTodo(editor, doc, step, random));
  return { updates: docs.flatMap(fill), docs, entries: 50 };
};

/**
 * A replica overwrites a field after `size - 1` others have written to the document.
 *
 * @type {Workload["prepare"]}
 */
const afterVisitors = (editor, size) => {
  const { docs } = crowd((editor, doc, step) => editor.set(doc, `visit ${step}`, step))(editor, size - 1)();
  return () => {
    const updates = Array.from({ length: 100 }, (_, step) => toggle(editor, docs[0], step, generator(5)));
    return { updates, docs, entries: size };
  };
};

/**
 * A replica applies the updates of another one by one.
 *
 * @param {(updates: Uint8Array[]) => Uint8Array[]} order
 * @returns {Workload["prepare"]}
 */
function delivered(order) {
  return (editor, size) => {
    const [doc, twin] = [editor.create(), editor.create()];
    const updates = order(Array.from({ length: size }, (_, step) => editor.set(twin, `key ${step}`, step)));
    return () => {
      for (const update of updates) editor.apply(doc, update);
      return { updates, docs: [doc], twin, entries: size };
    };
  };
}

/** @type {Record<string, Workload>} */
export const workloads = {
  append: {
    title: (size) => `append ${size} numbers`,
    size: 6_000,
    shares: { Automerge: 0.1 },
    prepare: mirrored(insertNumber((step) => step)),
  },
  prepend: {
    title: (size) => `prepend ${size} numbers`,
    size: 6_000,
    shares: { Automerge: 0.1 },
    prepare: mirrored(insertNumber(() => 0)),
  },
  "random-insert": {
    title: (size) => `insert ${size} numbers at random`,
    size: 6_000,
    shares: { Automerge: 0.1 },
    prepare: mirrored(insertNumber((step, random) => random(step + 1))),
  },
  "same-spot": {
    title: (size) => `insert ${size} numbers at index 1`,
    size: 3_000,
    shares: { Automerge: 0.2 },
    prepare: mirrored(insertNumber((step) => Math.min(step, 1))),
  },
  "two-users": {
    title: (size) => `two users insert ${size} words each, then merge`,
    size: 6_000,
    prepare: twoUsers,
  },
  "clients-set": {
    title: (size) => `${size} clients set one key`,
    size: 1_540,
    prepare: crowd((editor, doc, step) => editor.set(doc, "v", step), 1),
  },
  "clients-object": {
    title: (size) => `${size} clients set one key to an object`,
    size: 1_540,
    prepare: crowd((editor, doc, step) => editor.set(doc, "v", { name: `client ${step}`, address: "here" }), 1),
  },
  "clients-insert": {
    title: (size) => `${size} clients insert one number`,
    size: 1_540,
    prepare: crowd((editor, doc, step) => editor.insert(doc, 0, step)),
  },
  todos: {
    title: (size) => `append ${size} to-do maps`,
    size: 10_000,
    shares: { Automerge: 0.04 },
    prepare: mirrored(addTodo),
  },
  overwrite: {
    title: (size) => `overwrite one field ${size} times`,
    size: 100_000,
    shares: { Automerge: 0.01 },
    prepare: mirrored(toggle, 1),
  },
  documents: {
    title: (size) => `${size} documents of 50 to-dos`,
    size: 1_000,
    shares: { Loro: 0.25, Automerge: 0.02 },
    countsDocuments: true,
    prepare: manyDocuments,
  },
  "one-replica": {
    title: () => "overwrite a field, 1 replica ID",
    size: 1,
    reports: ["update"],
    prepare: afterVisitors,
  },
  "many-replicas": {
    title: (size) => `overwrite a field, ${size} replica IDs`,
    size: 1_000,
    reports: ["update"],
    prepare: afterVisitors,
  },
  "in-order": {
    title: (size) => `apply ${size} updates in order`,
    size: 1_000,
    reports: ["time"],
    prepare: delivered((updates) => updates),
  },
  reversed: {
    title: (size) => `apply ${size} updates in reverse order`,
    size: 1_000,
    reports: ["time"],
    prepare: delivered((updates) => updates.toReversed()),
  },
};
