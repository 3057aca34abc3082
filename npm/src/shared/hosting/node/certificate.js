// Checks a node's own certificate as its peers will, and warns before it expires.

import { once } from "node:events";
import { isIP } from "node:net";
import { Duplex } from "node:stream";
import { checkServerIdentity, connect, createServer } from "node:tls";

import { refuse } from "../checks.js";
import { ANY_HOST } from "./options.js";

const HOUR = 3_600_000;
const WARNING_HOURS = 14 * 24;
const OUT_OF_DATE = ["CERT_HAS_EXPIRED", "CERT_NOT_YET_VALID"];

/**
 * @typedef {NonNullable<import("./options.js").Options["tls"]>} Tls
 * @typedef {import("node:tls").DetailedPeerCertificate} Chain
 */

export class Certificate {
  #options;
  #expiresAt = Infinity;
  /** @type {NodeJS.Timeout | undefined} */
  #timer;
  /** @type {Tls | undefined} */
  tls;
  /** A problem that the peers do not have if they dial another host, or trust other authorities. */
  doubt = "";
  /** The name by which a peer has last dialed this node. */
  dialedAs = "";

  /** @param {import("./options.js").Options} options */
  constructor(options) {
    this.#options = options;
  }

  /** Adopts a certificate, unless the peers would refuse it. @param {Tls} tls */
  async set(tls) {
    const { advertise, peers, join, warn } = this.#options;
    const { chain, error } = await present(tls);
    const host = this.dialedAs || expectedHost(this.#options);
    const mismatch = host && chain ? checkServerIdentity(host, chain)?.message : undefined;
    const doubt = mismatch ?? error;
    const isDialed = advertise !== "" && (join || Object.keys(peers).length > 0);
    const isWrong = isDialed && (OUT_OF_DATE.includes(error) || (advertise && mismatch));
    // The open connections would hide a wrong replacement until they break.
    const isWorse = this.tls && doubt && !this.doubt;
    const advice = `refuse this node's certificate (${doubt}): check it, its authority, and options.advertise`;
    refuse(isWrong || isWorse, `the peers would ${advice}`);
    if (doubt) warn(`the peers may ${advice}`);
    this.tls = tls;
    this.doubt = doubt;
    this.#expiresAt = expiry(chain);
    this.#warnOfExpiry();
  }

  /** Repeats the warning about the expiry daily, until `close`. */
  watch() {
    this.#timer = setInterval(() => this.#warnOfExpiry(), 24 * HOUR).unref();
  }

  close() {
    clearInterval(this.#timer);
  }

  #warnOfExpiry() {
    const hours = Math.floor((this.#expiresAt - Date.now()) / HOUR);
    const when = hours < 0 ? "has expired" : `expires in ${hours} hours`;
    if (hours < WARNING_HOURS) this.#options.warn(`this node's certificate ${when}: renew it, and call setTls`);
  }
}

/** Returns the host that the peers dial, if the options show it. @param {import("./options.js").Options} options */
function expectedHost({ advertise, host, peers }) {
  if (advertise !== undefined) return advertise && hostOf(advertise);
  const hasUnknownName = isIP(host) && Object.values(peers).some((url) => !isIP(hostOf(url)));
  return ANY_HOST.includes(host) || hasUnknownName ? "" : host;
}

/** @param {string} url */
function hostOf(url) {
  return new URL(url).hostname.replace(/^\[|\]$/g, "");
}

/** Returns when the first certificate of a chain expires. @param {Chain} [chain] @returns {number} */
function expiry(chain) {
  if (!chain) return Infinity;
  const issuer = chain.issuerCertificate;
  return Math.min(Date.parse(chain.valid_to), issuer === chain ? Infinity : expiry(issuer));
}

/**
 * Performs a handshake in memory, because Node has no other way to verify a chain.
 *
 * @param {Tls} tls @returns {Promise<{ chain?: Chain, error: string }>}
 */
async function present(tls) {
  const server = createServer(tls);
  /** @type {Duplex[]} */
  const ends = [1, 0].map((other) => new Duplex({
    read() {},
    write(chunk, _, done) {
      setImmediate(() => ends[other]?.push(chunk));
      done();
    },
  }));
  server.emit("connection", ends[0]);
  const anyHost = () => undefined;
  const client = connect({ socket: ends[1], ca: tls.ca, rejectUnauthorized: false, checkServerIdentity: anyHost });
  server.on("tlsClientError", (error) => client.destroy(error));
  try {
    await once(client, "secureConnect");
    return { chain: client.getPeerCertificate(true), error: String(client.authorizationError ?? "") };
  } catch (error) {
    return { error: String(error) };
  } finally {
    for (const stream of [client, ...ends]) stream.destroy();
  }
}
