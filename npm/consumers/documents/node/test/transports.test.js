// Runs the tests of the server again, with every connection on a shared socket.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

const IN_CI = "access admission limits serving storage";
const OTHERS = "batches deletions erasure postgres schema websocket";
const SLOW = "cluster.slow crashes.slow follow.slow neighbours.slow standby.slow";
const files = Number(process.env.QUORATE_EFFORT) >= 100 ? `${IN_CI} ${OTHERS} ${SLOW}` : IN_CI;

for (const name of files.split(" ")) {
  test(`${name}.test.js passes on shared sockets`, async ({ signal }) => {
    // Without the runner's variable, the child reports to its standard output.
    const env = { ...process.env, QUORATE_TRANSPORT: "shared", NODE_TEST_CONTEXT: undefined };
    const file = fileURLToPath(new URL(`${name}.test.js`, import.meta.url));
    const options = { env, signal, stdio: ["ignore", "pipe", "inherit"] };
    const child = spawn(process.execPath, ["--test-reporter=spec", file], options);
    const [report, [status]] = await Promise.all([text(child.stdout), once(child, "exit")]);
    assert.equal(status, 0, report);
    assert.match(report, /pass [1-9]/);
  });
}
