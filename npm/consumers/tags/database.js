// The example for PostgreSQL as the package ships it, and databases for it.

import pg from "pg";

export { endMirror, mirror } from "./node_modules/quorate/npm/examples/tag-store/mirror.js";
export { CREATE_TABLE, PostgresTags } from "./node_modules/quorate/npm/examples/tag-store/tags.js";

const { Postgres } = await import(`${process.env.QUORATE_ROOT}/npm/consumers/documents/node/postgres.js`);

/** Returns a pool for a new server. */
export async function database(t) {
  const server = await Postgres.create();
  const pool = new pg.Pool({ connectionString: server.url });
  t.after(() => pool.end().then(() => server.remove()));
  return pool;
}

export async function collect(items) {
  const all = [];
  for await (const item of items) all.push(item);
  return all;
}
