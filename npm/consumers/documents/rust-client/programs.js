// Starts the programs of a test. Each ends with that test.

import { fork, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";

import { Doc, init } from "quorate";
import { serveDocuments } from "quorate/server";
import { connect } from "quorate/websocket";
import { WebSocket } from "ws";

await init();

export const TOKEN = "a token for these tests";
export const IS_FULL = Number(process.env.QUORATE_EFFORT) >= 100;

const root = mkdtempSync(join(tmpdir(), "quorate-"));
process.on("exit", () => rmSync(root, { recursive: true, force: true }));

export const scratch = () => mkdtempSync(join(root, "test-"));

/** Finds a program in Cargo's JSON messages. */
export function executable(messages, name) {
  const artifacts = messages.trim().split("\n").map(JSON.parse);
  return artifacts.find((artifact) => artifact.executable && artifact.target.name === name).executable;
}

const CLIENT = executable(readFileSync(process.env.QUORATE_BUILD, "utf8"), "client_process");

/** Returns a function that kills a process and waits for its end. */
function killer(t, child) {
  const exit = once(child, "exit");
  const kill = async () => {
    child.kill("SIGKILL");
    await exit;
  };
  t.after(kill);
  return kill;
}

/** Starts `client/tests/client_process.rs`. Returns a function that runs one of its commands. */
export function startRust(t, { program = CLIENT, env } = {}) {
  const child = spawn(program, ["--controlled"], { env, stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  // A command to a dead process fails below.
  child.stdin.on("error", () => {});
  const run = async (...command) => {
    child.stdin.write(`${JSON.stringify(command)}\n`);
    const line = await lines.next();
    const { value, kind, message } = line.done ? { kind: "Exited" } : JSON.parse(line.value);
    if (kind) throw Object.assign(new Error(message), { kind });
    return value;
  };
  return Object.assign(run, { kill: killer(t, child) });
}

/** Starts `node-process.js`. */
export async function startNode(t, role, options) {
  const child = fork("node-process.js", [role, JSON.stringify(options)], { execArgv: [] });
  const kill = killer(t, child);
  const [{ port }] = await once(child, "message");
  return { port, kill };
}

/** Starts a server in this process. */
export async function serve(t, options = { token: TOKEN }) {
  const server = await serveDocuments({ dir: scratch(), port: 0, warn() {}, ...options });
  t.after(() => server.close());
  return { server, url: `${options.tls ? "wss" : "ws"}://127.0.0.1:${server.port}/list` };
}

/** Connects a JavaScript client, and waits for its first sync. */
export async function connectNode(t, url) {
  const doc = new Doc();
  const connection = connect(doc, url, { token: TOKEN, WebSocket });
  t.after(() => void connection.close().catch(() => {}));
  await connection.synced;
  return { doc, connection, items: doc.list("items") };
}
