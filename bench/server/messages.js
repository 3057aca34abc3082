// Sync messages that no real client sends, built from `products/documents/core/FORMAT.md`.

import { xxhash3 } from "hash-wasm";

export const KINDS = { request: 1, version: 2, update: 3, askAll: 4, presence: 6, probe: 9, stream: 13 };
const CHUNK_BYTES = 32 << 10;
const [CHUNK, LAST_CHUNK] = [7, 8];

/**
 * @param {number} kind
 * @param {string | Uint8Array} content
 */
export function message(kind, content) {
  return Buffer.concat([Buffer.of(kind), Buffer.from(content)]);
}

/** @param {Buffer} whole */
export function chunksOf(whole) {
  return Array.from({ length: Math.ceil(whole.length / CHUNK_BYTES) }, (_, index) => {
    const end = (index + 1) * CHUNK_BYTES;
    return message(end < whole.length ? CHUNK : LAST_CHUNK, whole.subarray(end - CHUNK_BYTES, end));
  });
}

/**
 * A version in which each of `count` replicas has one event.
 *
 * @param {number} count A multiple of 64.
 */
export function versionNaming(count) {
  const [head, epochAndHash] = [Buffer.of(0x51, 0x52, 11, 1, 16), Buffer.alloc(9)];
  return frame([head, epochAndHash, table(count), column(count, 1)]);
}

/**
 * A delta that adds `count` replicas, of whose events nothing is left.
 *
 * @param {number} count A multiple of 64.
 * @param {Uint8Array} example Any delta, for its header.
 */
export function deltaNaming(count, example) {
  const [senderAndEpoch, noEvents] = [Buffer.alloc(3), Buffer.alloc(3)];
  return frame([example.subarray(0, 4), senderAndEpoch, table(count), column(count, 0), column(count, 1), noEvents]);
}

/** @param {number} count */
function table(count) {
  const bytes = Buffer.alloc(8 + 6 * count);
  let length = 0;
  const put = (/** @type {number} */ number) => {
    while (number > 127) [bytes[length++], number] = [128 + (number % 128), Math.floor(number / 128)];
    bytes[length++] = number;
  };
  put(count);
  for (let index = 0; index < count; index++) [Math.floor(index / 100), index % 100].forEach(put);
  return bytes.subarray(0, length);
}

/**
 * @param {number} count
 * @param {0 | 1} value
 */
function column(count, value) {
  const block = Buffer.of(value, ...Array(8 * value).fill(255));
  return Buffer.alloc((block.length * count) / 64, block);
}

/** @param {Uint8Array[]} parts */
async function frame(parts) {
  const body = Buffer.concat(parts);
  return Buffer.concat([body, Buffer.from(await xxhash3(body), "hex").reverse().subarray(0, 4)]);
}
