// Recorded editing sessions end with the right text. They are not part of the repository.

import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";

import { Doc, init } from "quorate";

await init();
const folder = join(process.env.QUORATE_ROOT ?? "../../../..", "../shared/data/editing-traces");
const files = existsSync(folder) ? readdirSync(folder, { recursive: true }) : [];

function edit(doc, { patches }) {
  doc.transact(() => patches.forEach(([index, length, string]) => doc.text("text").splice(index, length, string)));
}

/** Keeps a replica for each author, which receives exactly the ancestors of each of its steps. */
function replayConcurrently(steps) {
  const [authors, updates] = [[], []];
  steps.forEach((step, index) => {
    const { doc, known } = (authors[step.agent] ??= { doc: new Doc(), known: new Set() });
    const missing = new Set(step.parents.filter((parent) => !known.has(parent)));
    for (const ancestor of missing) {
      known.add(ancestor);
      for (const parent of steps[ancestor].parents) if (!known.has(parent)) missing.add(parent);
      if (updates[ancestor]) doc.apply(updates[ancestor]);
    }
    const stop = doc.on("update", (update) => (updates[index] = update));
    edit(doc, step);
    stop();
    known.add(index);
  });
  return authors[steps.at(-1).agent].doc;
}

test("editing traces", { skip: files.length === 0 && `${folder} is missing` }, async (t) => {
  for (const file of files.filter((name) => name.endsWith(".json.gz"))) {
    await t.test(file, () => {
      const { txns, endContent } = JSON.parse(gunzipSync(readFileSync(join(folder, file))));
      const doc = txns[0].parents ? replayConcurrently(txns) : new Doc();
      if (!txns[0].parents) txns.forEach((step) => edit(doc, step));
      doc.prune();
      const copy = new Doc();
      copy.apply(doc.deltaSince());
      for (const each of [doc, copy, Doc.load(doc.encode())]) assert.equal(each.text("text").toString(), endContent);
      if (file.includes("automerge-paper")) assert.ok(doc.encode().length <= 145_000);
    });
  }
});
