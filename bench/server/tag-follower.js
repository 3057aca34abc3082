// The follower of `tags.js`, in a process of its own.

import { serveDocuments } from "quorate/server";

import { index } from "../../npm/examples/tag-store/tags.js";

/** @type {import("quorate/server").Server} */
let server;
/** @type {Awaited<ReturnType<typeof server.follow>>} */
let follower;
/** The document of each call, and when the call ended. @type {[string, number][]} */
const calls = [];

/** @param {import("quorate/server").PostgresOptions} postgres */
export async function follow(postgres) {
  server ??= await serveDocuments({ postgres, noServer: true, authorize: () => "none" });
  follower = await server.follow("tags", async (change) => {
    await index(change);
    calls.push([change.name, Date.now()]);
  });
  return catchUp();
}

export async function catchUp() {
  await follower.caughtUp();
  return calls.splice(0);
}

export const stop = () => follower.stop();
export const peakMegabytes = () => process.resourceUsage().maxRSS / 1_000;
