// A cookie counts only from the server's own pages, and from the listed ones.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { before, test } from "node:test";

import { init } from "quorate";
import { WebSocket } from "ws";

import { cert, key } from "../certificate.js";
import { start } from "../command.js";
import { enter, scratch, serve, visit } from "../hosts.js";

before(() => init());

const APP = "https://app.example.org";
const authorize = ({ token, headers }) =>
  token === "valid" || headers.cookie || headers.authorization || headers["x-forwarded-user"] ? "write" : "none";

/** The options of a client whose handshake has these headers. */
function sending(headers) {
  return {
    WebSocket: class extends WebSocket {
      constructor(url) {
        super(url, { headers });
      }
    },
  };
}

test("credentials that a browser adds count only from the server's host or a listed origin", async (t) => {
  const server = await serve(t, { authorize, origins: [`${APP}/`, "capacitor://localhost"] });
  const trusted = [
    {},
    { origin: `http://127.0.0.1:${server.port}` },
    { origin: "http://127.0.0.1:5173" },
    { origin: "https://notes.example.org", host: "Notes.example.org:443" },
    { origin: "https://notes.example.org", "x-forwarded-host": "notes.example.org, inner" },
    { origin: APP },
    { origin: "capacitor://localhost" },
  ];
  const foreign = ["https://example.org", `${APP}.example.net`, `${APP}:8443`, "http://app.example.org", "null", ""];
  for (const credential of [{ cookie: "session=1" }, { authorization: "Basic YTpi" }, { "x-forwarded-user": "ann" }]) {
    for (const headers of trusted) await enter(t, server, "/trip", sending({ ...credential, ...headers }));
    for (const origin of foreign) {
      const entering = enter(t, server, "/trip", sending({ ...credential, origin }));
      await assert.rejects(entering, { code: "refused", message: /list its origin/ }, origin);
    }
  }
  const reported = server.warnings.all.map((text) => JSON.parse(text.match(/a page of (".*") has/)[1]));
  assert.deepEqual(reported, foreign);
});

test("a request over TLS trusts no unlisted page from plain HTTP", async (t) => {
  const origins = ["http://notes.example.org:8080"];
  const server = await serve(t, { authorize, origins });
  const secure = await serve(t, { authorize, origins, tls: { cert, key } });
  const overTls = (headers) => ({
    WebSocket: class extends WebSocket {
      constructor(url) {
        // The header `Host` would otherwise name the host that the certificate must have.
        super(url.replace(/^ws:/, "wss:"), { headers, ca: cert, servername: "" });
      }
    },
  });
  const proxied = (proto) => (headers) => sending({ ...headers, "x-forwarded-proto": proto });
  for (const [target, options] of [
    [secure, overTls],
    ...["https", "HTTPS", "wss", "https, http"].map((proto) => [server, proxied(proto)]),
  ]) {
    const from = (origin) => enter(t, target, "/trip", options({ origin, host: "notes.example.org", cookie: "id=1" }));
    for (const port of ["", ":8443"]) await from(`https://notes.example.org${port}`);
    await from(origins[0]);
    await assert.rejects(from("http://notes.example.org"), { code: "refused" });
  }
  const plain = { origin: "http://notes.example.org", host: "notes.example.org", cookie: "id=1" };
  await enter(t, server, "/trip", proxied("http")(plain));
});

test("behind a proxy, the inner address is not the server's host", async (t) => {
  const server = await serve(t, { authorize });
  const proxy = { host: "localhost:4000", "x-forwarded-host": "notes.example.org", cookie: "id=1" };
  await enter(t, server, "/trip", sending({ ...proxy, origin: "http://notes.example.org" }));
  const local = sending({ ...proxy, origin: "http://localhost:8888" });
  await assert.rejects(enter(t, server, "/trip", local), { code: "refused" });
});

test("the warning advises a token for an origin that cannot be listed", async (t) => {
  const server = await serve(t, { authorize });
  for (const origin of ["file://", "null", "app://notes"]) {
    await enter(t, server, "/trip", { token: "valid", ...sending({ origin, cookie: "id=1" }) });
  }
  const advice = server.warnings.all.map((text) => text.match(/with a token|add it to options.origins/)[0]);
  assert.deepEqual(advice, ["with a token", "with a token", "add it to options.origins"]);
});

test("a token works from any site", async (t) => {
  const server = await serve(t, { authorize });
  const client = await enter(t, server, "/trip", { token: "valid", ...sending({ origin: APP, cookie: "theme=dark" }) });
  assert.equal(client.connection.isReadOnly, false);
});

test("a page of another site that sends no credentials is not reported", async (t) => {
  const server = await serve(t, { authorize });
  await enter(t, server, "/trip", { token: "valid", ...sending({ origin: APP, "x-forwarded-for": "192.0.2.1" }) });
  assert.deepEqual(server.warnings.all, []);
});

test("a function for `token` gives access only with `true`", async (t) => {
  const server = await serve(t, { token: (text) => JSON.parse(text) });
  await enter(t, server, "/trip", { token: "true" });
  for (const answer of ["none", "read", { valid: false }, 1]) {
    const { connection, errors } = visit(t, server, "/trip", { token: JSON.stringify(answer) });
    const outcome = await Promise.race([errors.find(() => true), connection.synced]);
    assert.equal(outcome?.code, "unavailable", JSON.stringify(answer));
  }
  assert.match(server.warnings.all[0], /`token` must return true or false/);
});

test("a shared socket of another site has no cookie either", async (t) => {
  const server = await serve(t, { authorize, basePath: "/", limits: { documentsPerSocket: 5 } });
  const options = { sharedSocket: `ws://127.0.0.1:${server.port}/`, ...sending({ origin: APP, cookie: "session=1" }) };
  await assert.rejects(enter(t, server, "/trip", options), { code: "refused" });
});

test("a list with anything but origins is refused", async (t) => {
  for (const origins of [APP, ["*"], ["https://*.example.org"], ["app.example.org"], [`${APP}/page`], ["null"], [1]]) {
    await assert.rejects(serve(t, { authorize, origins }), { code: "bad-argument", message: /options.origins/ });
  }
});

test("the command takes the list as a flag", async (t) => {
  const dir = await scratch(t);
  await writeFile(join(dir, "hooks.mjs"), `export const authorize = ${authorize};`);
  const flags = ["--dir", dir, "--hooks", join(dir, "hooks.mjs"), "--origins", `https://example.net, ${APP}`];
  const server = await start(t, flags);
  await enter(t, server, "/trip", sending({ cookie: "session=1", origin: APP }));
  const foreign = sending({ cookie: "session=1", origin: "https://example.org" });
  await assert.rejects(enter(t, server, "/trip", foreign), { code: "refused" });
});
