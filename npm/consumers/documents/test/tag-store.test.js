// The manual's tests run the programs of the guide "Tags on PostgreSQL". The example must be a copy of them.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";

const read = (path) => readFile(join(process.env.QUORATE_ROOT, path), "utf8");

test("the guide shows the whole example", async () => {
  const guide = await read("docs/guides/tags-on-postgresql.md");
  for (const file of ["tags.js", "main.js"]) {
    assert.ok(guide.includes(`\n${await read(`npm/examples/tag-store/${file}`)}\`\`\``), file);
  }
});
