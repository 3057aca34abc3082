// A server with a follower, for a test to kill. It edits and deletes documents until its parent ends.

import { randomInt } from "node:crypto";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

import { serveDocuments } from "quorate/server";

import { TOKEN } from "./hosts.js";

const RETRY_MS = 50;

/** A handler that copies documents to a table, or else to files in a directory. */
export function copyTo(target) {
  return async ({ name, doc, sql }) => {
    const json = JSON.stringify(doc);
    if (!sql) return doc ? writeFile(join(target, name), json) : rm(join(target, name), { force: true });
    await sql.query(`DELETE FROM ${target} WHERE name = $1`, [name]);
    if (doc) await sql.query(`INSERT INTO ${target} VALUES ($1, $2)`, [name, json]);
  };
}

async function change(server, name, deletes = randomInt(4) === 0) {
  if (deletes) return server.delete(name);
  const { doc, release } = await server.open(name);
  doc.counter("edits").add(1);
  await release();
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { options, follower, target, round } = JSON.parse(process.argv[2]);
  process.on("disconnect", () => process.exit());
  const server = await serveDocuments({ ...options, token: TOKEN, noServer: true, warn() {} });
  await change(server, `kept-${process.pid}`, false);
  const copy = copyTo(target);
  await server.follow(follower, (changed) => copy(changed).then(() => process.send("called")), { delayMs: 0 });
  // The names move on, because a later edit would hide a lost change.
  for (let step = 0; ; step++) {
    const names = [0, 1, 2].map(() => `${round}-${step + randomInt(3)}`);
    await Promise.all(names.map((name) => change(server, name).catch(() => sleep(RETRY_MS))));
  }
}
