// Prints how the positions in a text grow under its worst workloads, as a Markdown table: `node text-growth.js`.

import { Doc, init } from "quorate";

import { generator } from "./measure.js";

await init();
const random = generator(1);
console.log("| workload | text, kB | encoded after pruning, kB | mean keystroke, bytes |\n|---|---:|---:|---:|");

const rewritten = new Doc();
const text = rewritten.text("text");
text.insert(0, "x".repeat(10_000));
for (let count = 1; count <= 1e6; count++) {
  text.splice(random(text.length - 4), 5, "word ");
  if ([1e3, 1e5, 1e6].includes(count)) report(`${count.toLocaleString("en")} random replacements`, rewritten);
}
const contents = text.toString();
text.clear();
text.insert(0, contents);
report("the same, cleared and inserted again", rewritten);

const halved = new Doc();
for (let count = 0; count < 6_000; count++) halved.text("text").insert(count >> 1, "x");
report("6,000 insertions in the exact middle", halved);

for (const [where, index] of [
  ["at the end", (/** @type {number} */ length) => length],
  ["at a random place", (/** @type {number} */ length) => random(length + 1)],
]) {
  let diary = new Doc();
  for (let session = 0; session < 1_000; session++) {
    diary = Doc.load(diary.encode());
    diary.text("text").insert(index(diary.text("text").length), "some words");
  }
  report(`1,000 sessions, each inserting ${where}`, diary);
}

/** @param {string} workload @param {Doc} doc */
function report(workload, doc) {
  doc.prune();
  const [saved, { length }] = [doc.encode(), doc.text("text")];
  const copy = Doc.load(saved);
  let bytes = 0;
  copy.on("update", (update) => (bytes += update.length));
  for (let count = 0; count < 100; count++) copy.text("text").insert(random(length), "x");
  const figures = [length / 1e3, saved.length / 1e3, bytes / 100];
  console.log(`| ${workload} | ${figures.map((figure) => Math.round(figure).toLocaleString("en")).join(" | ")} |`);
}
