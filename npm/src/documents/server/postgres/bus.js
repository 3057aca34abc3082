// Messages between the processes on one database, over LISTEN and NOTIFY. They can be lost.
//
// NOTIFY takes a lock of the whole database server until its transaction commits. It therefore never shares a
// transaction with a write, and messages travel in batches.

import { randomBytes } from "node:crypto";

import { Backoff } from "../../sync/backoff.js";
import { databaseError } from "./database.js";

/** @typedef {[kind: string, subject: string, data?: string, owners?: string]} Message */

/**
 * @typedef {object} BusEvents
 * @property {(message: Message) => void} message From another process.
 * @property {(error: unknown) => void} interrupted
 * @property {() => void} resumed
 * @property {() => void} deaf The connection works, but the last probe did not arrive on it.
 */

/** The pause after a batch, during which the next one gathers. */
const GATHER_MS = 20;
/** A connection that only listens would never notice that it is dead, or that a pooler keeps messages from it. */
const PROBE_MS = 5_000;
/** Every process sends probes, so one that hears nothing for this long is alone. */
const SILENCE_MS = PROBE_MS + 500;
/** A payload must be shorter than 8,000 bytes. */
const PART_LENGTH = 7_900;
/** Messages are dropped while this much is waiting. */
const MOST_QUEUED = 4 << 20;
/** Long ones are dropped sooner, so that one client's presence cannot crowd out the rest. */
const [LONG_MESSAGE, MOST_QUEUED_LONG] = [4 << 10, 256 << 10];

export class Bus {
  #pool;
  #newClient;
  #channel;
  #events;
  #sender = randomBytes(6).toString("hex");
  #backoff = new Backoff(100, 2_000);
  /** @type {import("pg").Client | undefined} */
  #listener;
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #probe;
  /** @type {Message[]} */
  #queue = [];
  #queuedLength = 0;
  /** @type {Promise<void> | undefined} */
  #sending;
  /** The parts of the batch that is arriving. Those of one transaction arrive together and in order. */
  #arriving = "";
  /** @type {"idle" | "sending" | "sent"} */
  #probeState = "idle";
  #hasEcho = false;
  /** When another process was last heard, or else when this one began to listen. */
  #heardAt = 0;
  /** The changed documents that were not announced, because this process was alone. @type {Set<string>} */
  #unannounced = new Set();
  #isClosed = false;

  /**
   * @param {import("pg").Pool} pool
   * @param {() => import("pg").Client} newClient
   * @param {string} channel
   * @param {BusEvents} events
   */
  constructor(pool, newClient, channel, events) {
    this.#pool = pool;
    this.#newClient = newClient;
    this.#channel = channel;
    this.#events = events;
  }

  /** Starts listening. Once that has succeeded, the bus reconnects by itself. */
  async listen() {
    const client = this.#newClient();
    const lose = (/** @type {unknown} */ error) => {
      if (this.#listener !== client) return;
      this.#hangUp();
      this.#events.interrupted(error);
      this.#reconnect();
    };
    client.on("error", lose).on("notification", ({ payload = "" }) => this.#receive(payload));
    try {
      await client.connect();
      await client.query(`LISTEN "${this.#channel}"`);
    } catch (error) {
      client.end().catch(() => {});
      throw error;
    }
    this.#listener = client;
    this.#expectOthers();
    this.#probeState = "idle";
    this.#probe = setInterval(() => this.#sendProbe(client).catch(lose), PROBE_MS);
    if (this.#isClosed) this.#hangUp();
  }

  /**
   * Sends a message with the next batch.
   *
   * @param {Message} message
   */
  post(...message) {
    const length = message.reduce((sum, part) => sum + (part?.length ?? 0), 0);
    if (this.#isClosed || this.#queuedLength > (length > LONG_MESSAGE ? MOST_QUEUED_LONG : MOST_QUEUED)) return;
    this.#queue.push(message);
    this.#queuedLength += length;
    this.#sending ??= this.#sendQueue();
  }

  /**
   * Announces that a document has changed. A process that is alone waits with that until it hears another.
   *
   * @param {string} id
   */
  announce(id) {
    const isAlone = this.#listener && performance.now() - this.#heardAt > SILENCE_MS;
    if (isAlone) this.#unannounced.add(id);
    else this.post("changed", id);
  }

  /**
   * Resolves when the database has accepted the messages.
   *
   * @param {Message[]} messages
   */
  async send(messages) {
    const text = Buffer.from(JSON.stringify(messages)).toString("base64");
    const count = Math.ceil(text.length / PART_LENGTH);
    const parts = Array.from({ length: count }, (_, index) => {
      return `${this.#sender} ${index} ${count} ${text.slice(index * PART_LENGTH, (index + 1) * PART_LENGTH)}`;
    });
    try {
      await this.#pool.query("SELECT pg_notify($1, part) FROM unnest($2::text[]) AS part", [this.#channel, parts]);
    } catch (cause) {
      throw databaseError(cause);
    }
  }

  /** Sends what is waiting, and stops listening. */
  async close() {
    this.#isClosed = true;
    this.#backoff.cancel();
    this.#hangUp();
    await this.#sending;
  }

  /** @param {import("pg").Client} listener */
  async #sendProbe(listener) {
    if (this.#probeState === "sending") return;
    const wasSent = this.#probeState === "sent";
    this.#probeState = "sending";
    await listener.query("SELECT");
    if (wasSent && !this.#hasEcho) this.#events.deaf();
    this.#hasEcho = false;
    // Polling has found these by now.
    this.#unannounced.clear();
    this.#probeState = await this.send([]).then(
      () => /** @type {const} */ ("sent"),
      () => /** @type {const} */ ("idle"),
    );
  }

  async #sendQueue() {
    while (this.#queue.length > 0) {
      this.#queuedLength = 0;
      // Polling makes up for a lost announcement, and participants repeat their presence.
      await this.send(this.#queue.splice(0)).catch(() => {});
      await new Promise((resolve) => setTimeout(resolve, GATHER_MS));
    }
    this.#sending = undefined;
  }

  /** @param {string} payload */
  #receive(payload) {
    const [sender, index, count, part = ""] = payload.split(" ");
    if (sender === this.#sender) return void (this.#hasEcho = true);
    this.#expectOthers();
    this.#arriving = index === "0" ? part : this.#arriving + part;
    if (Number(index) + 1 !== Number(count)) return;
    try {
      for (const message of JSON.parse(`${Buffer.from(this.#arriving, "base64")}`)) this.#events.message(message);
    } catch {
      // Any user of the database can notify on this channel.
    }
  }

  #expectOthers() {
    this.#heardAt = performance.now();
    for (const id of this.#unannounced) this.post("changed", id);
    this.#unannounced.clear();
  }

  #reconnect() {
    if (this.#isClosed) return;
    const resume = () => {
      this.#backoff.reset();
      if (!this.#isClosed) this.#events.resumed();
    };
    this.#backoff.schedule(() => this.listen().then(resume, () => this.#reconnect()));
  }

  #hangUp() {
    clearInterval(this.#probe);
    this.#listener?.end().catch(() => {});
    this.#listener = undefined;
  }
}
