// Runs the example of docs/guides/tags-on-postgresql.md in a checkout. In an installed package, run main.js.
// Without DATABASE_URL, it starts a temporary PostgreSQL server.

import { Postgres } from "../../consumers/documents/node/postgres.js";

const temporary = process.env.DATABASE_URL ? undefined : await Postgres.create();
process.env.DATABASE_URL ||= temporary.url;
await import("./main.js");
await temporary?.remove();
