import pg from "pg";
import { serveDocuments } from "quorate/server";

import { CREATE_TABLE, find, index, tag } from "./tags.js";

const BUCKETS = 1_000;
const postgres = { connectionString: process.env.DATABASE_URL };
const pool = new pg.Pool(postgres);
await pool.query(CREATE_TABLE);

// In production, each server is a process on its own machine. These accept no WebSocket clients.
const start = () => serveDocuments({ postgres, noServer: true, authorize: () => "none" });
const [one, two] = [await start(), await start()];
await one.follow("tags", index, { prefix: "tags-" });
const follower = await two.follow("tags", index, { prefix: "tags-" });

await Promise.all([
  tag(one, BUCKETS, "a.jpg", { "storage:tier": "cold" }),
  tag(two, BUCKETS, "a.jpg", { "file:size": 900 }),
  tag(two, BUCKETS, "b.jpg", { "storage:tier": "cold", "file:size": 40 }),
]);
await follower.caughtUp();
console.log("cold:", await find(pool, { "storage:tier": "cold" }));
console.log("cold, 900 bytes:", await find(pool, { "storage:tier": "cold", "file:size": 900 }));

await one.close();
await tag(two, BUCKETS, "a.jpg", { "storage:tier": null });
await follower.caughtUp();
console.log("still cold:", await find(pool, { "storage:tier": "cold" }));

await two.close();
await pool.end();
