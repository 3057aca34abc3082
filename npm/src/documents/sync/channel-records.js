// The records with which several connections share one WebSocket. `products/documents/core/FORMAT.md` specifies them.
//
// A *channel* carries exactly the messages that one WebSocket otherwise carries.

/** @typedef {{ channel: number, kind: number, payload: Uint8Array }} ChannelRecord */

export const KIND = { open: 1, binary: 2, text: 3, close: 4, credit: 5 };
/**
 * The server greets with this text, followed by its limit of channels. An ordinary client that has asked for
 * such a path by mistake ignores a text, and so gets to read the server's refusal.
 */
export const HELLO = "channels ";
/** Before `HELLO`, the server sends this text, its own ID, a space, and a secret ticket for this socket's handshake. */
export const HANDSHAKE = "handshake ";
/** A client sends this text and a ticket, so that the socket's further channels have the headers of that handshake. */
export const USE = "use ";
/** The server sends this text and the length of all records that it has received. A client's receipts are its pongs. */
export const RECEIVED = "received ";
/** There is a receipt for the first record, and then for every so many bytes. */
export const RECEIPT_BYTES = 16 << 10;
/** The channel's number, and the kind. */
export const HEADER_BYTES = 5;
/** The most channels of one socket whose tokens the server has yet to accept. */
export const MOST_OPENING = 64;
/** What a client may send on a channel before the server has accepted its token. The token itself may be longer. */
export const FIRST_WINDOW_BYTES = 4 << 10;
/** What each side may send on a channel beyond what the other has handled. The last message may exceed it. */
export const WINDOW_BYTES = 256 << 10;
/** A receiver returns credit once it has handled this much. */
export const CREDIT_BYTES = WINDOW_BYTES / 4;
/** The reason for a channel beyond the server's limit. */
export const TOO_MANY = "the shared socket has too many documents; see limits.documentsPerSocket";

/** The memory that a waiting message takes beyond its bytes. Without it, a window would hold endless empty ones. */
const OVERHEAD_BYTES = 64;
/** A name has at most 1,024 bytes, each of which takes three in a URL. */
const LONGEST_PATH = 4 << 10;
/** The limit of the WebSocket protocol. */
const REASON_BYTES = 123;
/** The least and the most bytes of a payload, by its kind. @type {Record<number, [number, number]>} */
const SIZES = {
  [KIND.open]: [0, LONGEST_PATH],
  [KIND.binary]: [0, Infinity],
  [KIND.text]: [0, Infinity],
  [KIND.close]: [2, 2 + REASON_BYTES],
  [KIND.credit]: [4, 4],
};

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** @type {(payload: Uint8Array) => number} How much of its channel's window a message uses. */
export const costOf = (payload) => payload.length + OVERHEAD_BYTES;

/** @type {(data: string | Uint8Array) => Uint8Array} */
export const bytesOf = (data) => (typeof data === "string" ? encoder.encode(data) : data);

/** @type {(bytes: Uint8Array) => string} */
export const textOf = (bytes) => decoder.decode(bytes);

/** @type {(bytes: Uint8Array) => DataView} */
const viewOf = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

/** @type {(channel: number, kind: number, payload: Uint8Array) => Uint8Array<ArrayBuffer>} */
export function encodeRecord(channel, kind, payload) {
  const bytes = new Uint8Array(HEADER_BYTES + payload.length);
  bytes.set([channel >>> 24, channel >>> 16, channel >>> 8, channel, kind]);
  bytes.set(payload, HEADER_BYTES);
  return bytes;
}

/** @type {(bytes: Uint8Array) => ChannelRecord | undefined} Returns `undefined` if the record is malformed. */
export function decodeRecord(bytes) {
  const [kind = -1, size] = [bytes[HEADER_BYTES - 1], bytes.length - HEADER_BYTES];
  const [least, most] = SIZES[kind] ?? [Infinity, 0];
  if (size < least || size > most) return undefined;
  const channel = viewOf(bytes).getUint32(0);
  return { channel, kind, payload: bytes.subarray(HEADER_BYTES) };
}

/** @type {(count: number) => Uint8Array} The payload of a credit. */
export function encodeCount(count) {
  const payload = new Uint8Array(4);
  viewOf(payload).setUint32(0, count);
  return payload;
}

/** @type {(payload: Uint8Array) => number} */
export const decodeCount = (payload) => viewOf(payload).getUint32(0);

/** @type {(code: number, reason: string) => Uint8Array} A reason that is too long is cut between two characters. */
export function encodeClose(code, reason) {
  const payload = new Uint8Array(2 + REASON_BYTES);
  viewOf(payload).setUint16(0, code);
  return payload.subarray(0, 2 + encoder.encodeInto(reason, payload.subarray(2)).written);
}

/** @type {(payload: Uint8Array) => { code: number, reason: string }} */
export const decodeClose = (payload) => ({ code: viewOf(payload).getUint16(0), reason: textOf(payload.subarray(2)) });
