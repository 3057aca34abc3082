// Measures tags on objects in `TagReplica`, and as a map of maps in Yjs and Loro. Prints a Markdown table.
//
//   node tags.js [--tags 1000] [LIBRARY...]
//
// Build the npm package and run `npm ci` here first.

import assert from "node:assert/strict";
import { parseArgs } from "node:util";

import { Figures, compare } from "./comparison.js";
import { generator } from "./measure.js";
import { tagLibraries } from "./tag-libraries.js";

const TAGS_PER_OBJECT = 5;
/** The number of objects that are listed, and of tags that are sent one at a time. */
const SAMPLES = 1_000;
/** A small size runs for many rounds, of which the first half warms up the compiler. */
const TAGS_PER_PROCESS = 40_000;
/** From this size on, a round can take minutes, so each library gets one process. */
const SLOW_TAGS = 1_000_000;

const { values: options, positionals: chosen } = parseArgs({
  options: { tags: { type: "string", default: "1000" } },
  allowPositionals: true,
});
const count = Number(options.tags);
if (!(count >= TAGS_PER_OBJECT && count % TAGS_PER_OBJECT === 0) || !chosen.every((name) => name in tagLibraries)) {
  console.error(`Usage: node tags.js [--tags MULTIPLE_OF_5] [${Object.keys(tagLibraries).join(" | ")}]...`);
  process.exit(2);
}
if (process.send) {
  const [library, rounds] = [await tagLibraries[chosen[0]](), Math.ceil(TAGS_PER_PROCESS / count)];
  process.send(Array.from({ length: rounds }, () => round(library)).slice(rounds >> 1));
} else {
  const libraries = chosen.length > 0 ? chosen : Object.keys(tagLibraries);
  await compare(`${count} tags`, libraries, [`--tags=${count}`], count < SLOW_TAGS ? 3 : 1);
}

/** @param {import("./tag-libraries.js").TagLibrary} library */
function round({ create, add, of, store, sync, send, load }) {
  const { figures, whole, each } = new Figures();
  const random = generator(1);
  const word = (/** @type {number} */ size) => Array.from({ length: size }, () => random(36).toString(36)).join("");
  const objects = Array.from({ length: count / TAGS_PER_OBJECT }, () => word(16));
  const tagged = objects.flatMap((object) => Array.from({ length: TAGS_PER_OBJECT }, () => [object, word(8)]));
  const sample = Array.from({ length: SAMPLES }, () => objects[random(objects.length)]);

  const [ours, theirs] = [create(1), create(2)];
  each("Add", tagged, ([object, tag]) => add(ours, object, tag));
  each("List one object's tags", sample, (object) => assert.equal(of(ours, object).length, TAGS_PER_OBJECT));
  const saved = whole("Save", () => store(ours));
  figures["Its size, kB"] = saved.length / 1_000;
  const loaded = whole("Load, and list one object", () => {
    const replica = load(saved);
    assert.equal(of(replica, objects[0]).length, TAGS_PER_OBJECT);
    return replica;
  });
  loaded.free?.();
  whole("Sync to an empty replica", () => {
    sync(ours, theirs);
    assert.equal(of(theirs, objects[0]).length, TAGS_PER_OBJECT);
  });
  assert.ok(sample.every((object) => of(theirs, object).length === TAGS_PER_OBJECT));
  each("Add one, send and merge it", sample, (object) => send(ours, theirs, () => add(ours, object, word(8))));
  assert.deepEqual(of(theirs, sample[0]).sort(), of(ours, sample[0]).sort());
  for (const replica of [ours, theirs]) replica.free?.();
  return figures;
}
