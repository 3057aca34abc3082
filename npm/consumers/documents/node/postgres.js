// A PostgreSQL server on loopback, in a temporary directory. It stops and is removed when this process ends.
// Its programs must be on PATH: `cargo xtask test` and `cargo xtask tools` put them there.

import { execFile, spawn } from "node:child_process";
import { randomBytes, randomInt } from "node:crypto";
import { once } from "node:events";
import { appendFile, chown, mkdtemp, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

/** PostgreSQL refuses to run as root, so root runs it as `nobody`. */
const USER = process.getuid() === 0 ? { uid: 65534, gid: 65534 } : {};

export class Postgres {
  password = randomBytes(12).toString("hex");
  #options;
  #watchdog;
  #schemas = 0;

  /** Starts an empty server, or a standby of `primary`. */
  static async create({ primary } = {}) {
    const server = new Postgres();
    await server.#initialize(primary);
    await server.start();
    return server;
  }

  get url() {
    return this.urlAt(this.port);
  }

  /** The URL through a proxy. */
  urlAt(port) {
    return `postgres://test:${this.password}@127.0.0.1:${port}/postgres`;
  }

  /** The `postgres` option for a schema that no test has used. */
  newSchema(port = this.port) {
    return { connectionString: this.urlAt(port), schema: `test_${++this.#schemas}` };
  }

  async sql(text) {
    return (await this.#run("psql", "-XAtq", "-c", text, this.url)).stdout.trim();
  }

  /** A connection that stays open between statements. */
  async connect() {
    // The manual's tests and the benchmarks import this file where `pg` is not installed.
    const { default: pg } = await import("pg");
    const client = new pg.Client(this.url);
    await client.connect();
    return client;
  }

  async dump(schema) {
    return (await this.#run("pg_dump", `--schema=${schema}`, this.url)).stdout;
  }

  async restore(dump) {
    const running = this.#run("psql", "-Xq", "-v", "ON_ERROR_STOP=1", this.url);
    running.child.stdin.end(dump);
    await running;
  }

  /** Resolves when a query returns a row. */
  async until(query) {
    while ((await this.sql(`SELECT EXISTS (${query})`)) !== "t") await sleep(20);
  }

  async configure(name, value) {
    await this.sql(`ALTER SYSTEM SET ${name} = '${value}'`);
    await this.#run("pg_ctl", "reload");
    await this.until(`SELECT WHERE current_setting('${name}') = '${value}'`);
  }

  start = () => this.#run("pg_ctl", "start", "--log=log");
  /** Stops without a checkpoint, so the next start recovers as after a crash. */
  crash = () => this.#run("pg_ctl", "stop", "--mode=immediate");
  promote = () => this.#run("pg_ctl", "promote");

  async remove() {
    this.#watchdog.stdin.end();
    await once(this.#watchdog, "exit");
  }

  async #initialize(primary) {
    const dir = await mkdtemp(join(tmpdir(), "quorate-postgres-"));
    if (USER.uid) await chown(dir, USER.uid, USER.gid);
    this.#options = { ...USER, cwd: dir, env: { PATH: process.env.PATH, LC_ALL: "C", PGDATA: join(dir, "data") } };
    const script = 'read _; pg_ctl stop --mode=immediate; rm -r "$0"';
    const stdio = ["pipe", "ignore", "ignore"];
    this.#watchdog = spawn("sh", ["-c", script, dir], { ...this.#options, stdio, detached: true });
    if (primary) {
      this.password = primary.password;
      await this.#run("pg_basebackup", "-D", "data", "-d", primary.url, "-R", "--checkpoint=fast", "--no-sync");
    } else {
      await writeFile(join(dir, "password"), this.password);
      await this.#run("initdb", "-U", "test", "--pwfile=password", "--auth=scram-sha-256", "-E", "UTF8", "--no-sync");
    }
    this.port = await freePort();
    const settings = [
      `port = ${this.port}`,
      "listen_addresses = '127.0.0.1'",
      "unix_socket_directories = ''",
      "wal_retrieve_retry_interval = 100",
    ];
    await appendFile(join(dir, "data/postgresql.conf"), `${settings.join("\n")}\n`);
  }

  #run(program, ...args) {
    return promisify(execFile)(program, args, this.#options);
  }
}

/** A port below the ephemeral range, so that no connection takes it during a restart. */
export async function freePort() {
  const port = randomInt(12_000, 32_000);
  const probe = createServer().listen(port, "127.0.0.1");
  const isFree = await once(probe, "listening").catch(() => false);
  await new Promise((resolve) => probe.close(resolve));
  return isFree ? port : freePort();
}
