// What a WebSocket client and the document server agree on, besides the sync protocol.
//
// The first message of a client is its token. After that, binary messages belong to the sync protocol, an empty one
// is a heartbeat of the server, and text messages lend replica IDs and renew tokens.

/** The close code with which a server refuses a client for good. A client retries after every other code. */
export const REFUSED = 4401;

/** A server sends this text if it lends the replica IDs of ended sessions. A client sends it to ask for one. */
export const IDS = "ids";

/** A server sends this text instead of `IDS` to a client whose edits it ignores. */
export const READ_ONLY = "read-only";

/** A server asks for a new token with `RENEW`. The client answers with `TOKEN` followed by the token. */
export const RENEW = "renew";
export const TOKEN = "token ";

/**
 * A client whose tokens change sends this text, followed by its first token. That proves that its presence is its own,
 * even before the server has noticed the end of its last connection. It grants no access.
 */
export const FIRST_TOKEN = "first-token ";

/** Longer updates travel in chunks of this size. */
export const CHUNK_BYTES = 32 << 10;

/** A client gives up on a socket that has not opened after this long. */
export const CONNECT_MS = 30_000;
/** It also gives up on one that is silent for this long. A server sends a heartbeat every 15 seconds. */
export const SILENCE_MS = 45_000;
/** The pauses between a client's attempts start short again only after one has lasted this long. */
export const STABLE_MS = 5_000;
/** A server waits this long for a token. */
export const TOKEN_MS = 15_000;

/** The last event of an ended session, such as `n5~12·17`. Sending it passes the replica ID on. */
export const LAST_EVENT = /^n\d{1,20}(~\d{1,20})?·\d{1,16}$/;

/** The close codes after which a client tries again. */
export const CLOSE = {
  normal: 1000,
  shuttingDown: 1001,
  abnormal: 1006,
  unreadable: 1008,
  messageTooLarge: 1009,
  serverError: 1011,
  reconnect: 1012,
  overloaded: 1013,
  tokenExpired: 4403,
  notFound: 4404,
  noToken: 4408,
  syncStuck: 4409,
  documentTooLarge: 4413,
  rateLimited: 4429,
  storageFailed: 4507,
};
