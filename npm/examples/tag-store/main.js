import pg from "pg";

import { CREATE_TABLE, PostgresTags } from "./tags.js";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", console.error); // Without a listener, losing an idle connection ends the process.
await pool.query(CREATE_TABLE);
const tags = new PostgresTags(pool);

await Promise.all([
  tags.update("a.jpg", { tags: { "storage:tier": "cold" } }),
  tags.update("a.jpg", { tags: { "file:size": 900 } }),
  tags.update("b.jpg", { tags: { "storage:tier": "cold", "file:size": 40 } }),
]);
const cold = { tag: "storage:tier", eq: "cold" };
console.log("cold:", (await tags.query({ where: cold })).keys);
console.log("cold, 900 bytes:", (await tags.query({ where: { all: [cold, { tag: "file:size", eq: 900 }] } })).keys);

await tags.update("a.jpg", { tags: { "storage:tier": null } });
console.log("still cold:", (await tags.query({ where: cold })).keys);

await Promise.all([tags.delete("a.jpg"), tags.delete("b.jpg")]);
await pool.end();
