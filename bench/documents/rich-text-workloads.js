// The workloads of `rich-text.js`. Each returns a column of figures for each library.

import assert from "node:assert/strict";

import { joinBackward, selectTextblockStart, splitBlock, toggleMark } from "prosemirror-commands";
import { EditorState, TextSelection } from "prosemirror-state";

import { doc, h2, li, marked, p, row, schema, table, ul } from "../../npm/consumers/documents/editors/rich-text/kit.js";
import { Typist } from "../../npm/consumers/documents/editors/rich-text/random.js";
import { SCENARIOS, play } from "../../npm/consumers/documents/editors/rich-text/scenarios.js";
import { cpuTime, cpuTimeSince, generator, mean, median } from "./measure.js";

const ROUNDS = 9;
const DAY_MS = 86_400_000;

export function merges(libraries) {
  return inTurn(libraries, async (library) => {
    const column = {};
    for (const [title, scenario] of Object.entries(SCENARIOS)) {
      const counts = {};
      for (let seed = 0; seed < 10; seed++) {
        const verdict = judge((await play(library.openPeers, scenario, seed))[0], scenario[3]);
        counts[verdict] = (counts[verdict] ?? 0) + 1;
      }
      const verdicts = Object.entries(counts).map(([verdict, count]) => (count < 10 ? `${count} ${verdict}` : verdict));
      column[title] = verdicts.join(", ");
    }
    const histories = await inTurn(Array(100).keys(), (seed) => randomHistory(library, seed));
    for (const fault of ["lost", "doubled"]) {
      column[`100 random histories: with text ${fault}`] = histories.filter((it) => it[fault].length > 0).length;
    }
    return column;
  });
}

export async function costs(libraries) {
  const columns = libraries.map(() => ({}));
  const articles = { "10 pages": article(10), "100 pages": article(100), "100 pages with tables": article(100, true) };
  for (const [title, node] of Object.entries(articles)) {
    const replicas = libraries.map((library) => library.create(node));
    const rounds = await inTurn(Array(ROUNDS).keys(), (round) =>
      inTurn(libraries.entries(), ([index, library]) => session(library, library.save(replicas[index]), round)),
    );
    columns.forEach((column, index) => {
      for (const name in rounds[0][index]) {
        column[`${title}: ${name}`] = Number(median(rounds.map((round) => round[index][name])).toPrecision(2));
      }
      column[`${title}: saved; smallest, kB`] = sizes(libraries[index], replicas[index]);
    });
  }
  return columns;
}

export function year(libraries) {
  return inTurn(libraries, async (library) => {
    const random = generator(2);
    const { now } = Date;
    let time = now();
    Date.now = () => time;
    let saved = library.save(library.create(article(10)));
    let characters;
    for (let day = 1; day <= 250; day++, time += DAY_MS) {
      const editor = await open(library, saved);
      for (let edit = 0; edit < 40; edit++, time += 10_000) revise(editor, random);
      if (day === 60) library.prune(editor.replica);
      saved = library.save(editor.replica);
      characters = editor.state.doc.textContent.length;
      editor.close();
    }
    const replica = library.load(saved);
    const grown = sizes(library, replica);
    library.prune(replica);
    Date.now = now;
    return { characters, "saved; smallest, kB": grown, "after pruning, kB": sizes(library, replica) };
  });
}

function judge(result, right) {
  const surplus = result.textContent.length - right[0].textContent.length;
  if (surplus !== 0) return surplus < 0 ? "text lost" : "doubled";
  if (right.some((node) => node.eq(result))) return "right";
  return `${result}`.includes("strong") === `${right[0]}`.includes("strong") ? "misplaced" : "bold lost";
}

async function randomHistory(library, seed) {
  const typist = new Typist(seed, false);
  const peers = await library.openPeers(typist.document(), { schemas: [schema, schema, schema], seed });
  for (let step = 0; step < 60; step++) {
    const peer = typist.below(3);
    typist.act(peers.views[peer]);
    if (typist.below(5) === 0) peers.send(peer, (peer + 1 + typist.below(2)) % 3);
  }
  peers.sync();
  const faults = typist.judge(peers.views[0].state.doc);
  peers.close();
  return faults;
}

/** Opens two editors, types in 20 places and then splits in 20. */
async function session(library, saved, seed) {
  const random = generator(seed);
  const start = process.cpuUsage();
  const writer = await open(library, saved);
  const figures = { "opening, ms": cpuTimeSince(start) };
  const reader = await open(library, saved);
  const updates = [];
  writer.replica.on("update", (update) => updates.push(update));
  const type = () => writer.dispatch(writer.state.tr.insertText("e"));
  const split = () => splitBlock(writer.state, writer.dispatch);
  for (const [name, press, repeats] of [
    ["keystroke", type, 10],
    ["Enter", split, 1],
  ]) {
    let time = 0;
    for (let place = 0; place < 20; place++) {
      selectAnywhere(writer, random, 0);
      time += cpuTime(() => Array.from({ length: repeats }, press));
    }
    figures[`${name}, ms`] = time / (20 * repeats);
    figures[`update of ${name}, bytes`] = mean(updates.map(({ length }) => length));
    const receive = () => updates.splice(0).forEach((update) => library.apply(reader.replica, update));
    figures[`receiving ${name}, ms`] = cpuTime(receive) / (20 * repeats);
  }
  assert.ok(reader.state.doc.eq(writer.state.doc));
  writer.close();
  reader.close();
  return figures;
}

/** A view without a DOM. */
async function open(library, saved) {
  const replica = library.load(saved);
  const pluginViews = [];
  const view = {
    replica,
    state: EditorState.create({ schema, ...library.configure(replica) }),
    hasFocus: () => false,
    dispatch(transaction) {
      const previous = view.state;
      view.state = previous.apply(transaction);
      for (const each of pluginViews) each.update?.(view, previous);
    },
    close() {
      for (const each of pluginViews) each.destroy();
      library.free(replica);
    },
  };
  for (const { spec } of view.state.plugins) pluginViews.push(spec.view(view));
  await null;
  assert.ok(view.state.doc.childCount > 1);
  return view;
}

function revise(view, random) {
  const kind = random(100);
  selectAnywhere(view, random, kind < 55 ? 5 + random(30) : 0);
  if (kind < 40) view.dispatch(view.state.tr.deleteSelection());
  else if (kind < 55) toggleMark(random(2) ? schema.marks.strong : schema.marks.em)(view.state, view.dispatch);
  else if (kind < 94) view.dispatch(view.state.tr.insertText(prose(random, 5 + random(30))));
  else
    for (const run of kind < 97 ? [splitBlock] : [selectTextblockStart, joinBackward]) run(view.state, view.dispatch);
}

function selectAnywhere({ state, dispatch }, random, length) {
  const { $from } = TextSelection.near(state.doc.resolve(random(state.doc.content.size)));
  const to = Math.min($from.pos + length, $from.end());
  dispatch(state.tr.setSelection(TextSelection.create(state.doc, $from.pos, to)));
}

/** A page has 2,990 characters and 21 marks: two for its heading, four for its list, and 15 in five paragraphs. */
function article(pages, hasTables) {
  const random = generator(1);
  const words = (length) => prose(random, length);
  const link = () => marked(words(15), "link", { href: `https://example.com/${random(10_000)}` });
  const paragraph = () =>
    p(words(120), marked(words(15)), words(120), marked(words(15), "em"), words(120), link(), words(123));
  const list = () => ul(...Array.from({ length: 4 }, () => li(words(80))));
  const cells = () => Array.from({ length: 4 }, () => words(12));
  const tables = () => (hasTables ? [table(...Array.from({ length: 5 }, () => row(...cells())))] : []);
  const page = () => [h2(words(30)), ...Array.from({ length: 5 }, paragraph), list(), ...tables()];
  return doc(...Array.from({ length: pages }, page).flat());
}

/** Invented words, whose frequencies follow Zipf's law. */
function prose(random, length) {
  let text = "";
  while (text.length < length) {
    const rank = Math.floor(10_000 ** (random(1e6) / 1e6));
    const letter = generator(Math.imul(rank, 0x9e3779b1));
    for (let count = 0; count < 2 + Math.log(rank) / 1.5; count++) text += "eeettaaooiinnsrhldcumfpgwy"[letter(26)];
    text += " ";
  }
  return text.slice(0, length);
}

function sizes(library, replica) {
  return [library.save, library.smallest].map((encode) => Math.round(encode(replica).length / 1_000)).join("; ");
}

async function inTurn(items, run) {
  const results = [];
  for (const item of items) results.push(await run(item));
  return results;
}
