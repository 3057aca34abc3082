// The feature `tls` needs a build of its own, so only the full tier tests it.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { IS_FULL, TOKEN, executable, scratch, serve, startRust } from "../programs.js";

const BUILD = "test --no-run --package=quorate-client --features=tls --message-format=json-render-diagnostics";
const CERTIFY =
  "req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj /CN=test " +
  "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE";

/** Creates a self-signed certificate. Returns the server's options, and the variables of a client that trusts it. */
function certify() {
  const cwd = scratch();
  execFileSync("openssl", CERTIFY.split(" "), { cwd, stdio: "pipe" });
  const tls = { cert: readFileSync(join(cwd, "cert")), key: readFileSync(join(cwd, "key")) };
  return { tls, trust: { SSL_CERT_FILE: join(cwd, "cert") } };
}

if (IS_FULL) {
  const build = execFileSync("cargo", BUILD.split(" "), { cwd: process.env.QUORATE_ROOT, encoding: "utf8" });
  const { tls, trust } = certify();

  test("the guide's example runs over TLS", async (t) => {
    const { server, url } = await serve(t, { token: TOKEN, tls });
    const env = { ...trust, QUORATE_URL: url, QUORATE_TOKEN: TOKEN };
    const example = spawn(executable(build, "todos"), { cwd: scratch(), env, stdio: ["ignore", "pipe", "inherit"] });
    t.after(() => example.kill());
    const exit = once(example, "exit");
    assert.equal(`${await once(example.stdout, "data")}`, '{"todos":["milk"]}\n');
    const { doc, release } = await server.open("list");
    doc.list("todos").delete(0);
    await release();
    assert.deepEqual(await exit, [0, null]);
  });

  test("a server with another certificate is rejected", async (t) => {
    const { url } = await serve(t, { token: TOKEN, tls });
    const rust = startRust(t, { program: executable(build, "client_process"), env: certify().trust });
    await rust("connect", url, TOKEN);
    await assert.rejects(rust("synced"), /invalid peer certificate/);
    assert.match((await rust("until", "status", "Closed")).error, /invalid peer certificate/);
  });
}
