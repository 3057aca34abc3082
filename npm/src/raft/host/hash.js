// A synchronous SHA-256, which works on every platform.

import { Sha256 } from "../../quorate_host.js";

/** The module copies each piece into its memory, which never shrinks. */
const PIECE_BYTES = 64 << 10;

/** @param {Uint8Array} bytes @returns {Uint8Array} */
export function sha256Now(bytes) {
  const hash = new Sha256();
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) hash.update(bytes.subarray(at, at + PIECE_BYTES));
  return hash.finish();
}
