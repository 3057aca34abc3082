// The most frequent calls, with their arguments and results in one buffer. `doc/direct.rs` is the other side.
//
// Each function does what the method of `DocState` with its name does. It calls that one if its arguments are too long.

import { DocState } from "../../quorate.js";

const SIZE = 16 << 10;
const [RECEIVE, APPLY, LENGTH, WITHIN, PUT, PUT_CONTAINER, INSERT_MAP, SPLICE] = [0, 1, 2, 3, 4, 5, 6, 7];
/** In place of a length: there is no result, or the call has failed. */
export const NOTHING = -1;
/** Up to this length, a loop is faster than a call of the encoder. */
const SHORT = 80;
/** An array of more than 64 bytes is allocated outside the heap, which is slow. So addresses share slabs. */
const SLAB = 2 << 10;

const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];
let view = new Uint8Array();
let slab = new ArrayBuffer(0);
let slabUsed = SLAB;

/** @param {DocState} state @param {number} link @param {Uint8Array} message */
export function receive(state, link, message) {
  if (fits(message, 0)) call(state, RECEIVE, message, "", "", link, 0);
  else state.receive(link, message);
}

/** @param {DocState} state @param {Uint8Array} update @param {number} origin */
export function apply(state, update, origin) {
  return fits(update, 0) ? call(state, APPLY, update, "", "", origin, 0) === 1 : state.apply(update, origin);
}

/** @param {DocState} state @param {Uint8Array} address */
export function length(state, address) {
  return fits(address, 0) ? call(state, LENGTH, address, "", "", 0, 0) : state.length(address);
}

/**
 * @param {DocState} state @param {Uint8Array} address
 * @param {string} key @param {string | number | Uint8Array} value
 */
export function put(state, address, key, value) {
  if (typeof value === "string" && fits(address, key.length + value.length)) {
    call(state, PUT, address, key, value, 0, 0);
  } else if (typeof value === "number" && fits(address, key.length)) {
    call(state, PUT_CONTAINER, address, key, "", value, 0);
  } else {
    state.put(address, key, value);
  }
}

/** @param {DocState} state @param {Uint8Array} address @param {number} index @param {string} fields */
export function insertMap(state, address, index, fields) {
  if (!fits(address, fields.length)) return state.insertMap(address, index, fields);
  const size = call(state, INSERT_MAP, address, "", fields, index, 0);
  return decoder.decode(size < 0 ? state.takeResult() : buffer().subarray(0, size));
}

/**
 * @param {DocState} state @param {Uint8Array} address
 * @param {number} index @param {number} deleted @param {string} string
 */
export function splice(state, address, index, deleted, string) {
  if (fits(address, string.length)) call(state, SPLICE, address, "", string, index, deleted);
  else state.splice(address, index, deleted, string);
}

/**
 * @param {DocState | undefined} state
 * @param {Uint8Array} parent @param {string} key @param {number} shape
 * @returns {Uint8Array}
 */
export function within(state, parent, key, shape) {
  if (!state || parent.length + 3 * key.length > SLAB / 2) return DocState.within(parent, key, shape);
  const size = call(state, WITHIN, parent, key, "", shape, 0);
  if (slabUsed + size > SLAB) [slab, slabUsed] = [new ArrayBuffer(SLAB), 0];
  const [address, source] = [new Uint8Array(slab, slabUsed, size), buffer()];
  address.set(source.subarray(0, size));
  slabUsed += size;
  return address;
}

/** A copy of the last result. @param {DocState} state @param {number} size @returns {any} */
export function takeBytes(state, size) {
  return size < 0 ? state.takeResult() : buffer().slice(0, size);
}

/** The last result, for `unpack`. @param {DocState} state @param {number} size @returns {unknown} */
export function takeJson(state, size) {
  return size < 0 ? state.takeResult() : decoder.decode(buffer().subarray(0, size));
}

/** A UTF-16 code unit takes at most three bytes. @param {Uint8Array} bytes @param {number} units */
function fits(bytes, units) {
  return bytes.length + 3 * units <= SIZE;
}

/**
 * @param {DocState} state @param {number} method
 * @param {Uint8Array} bytes @param {string} key @param {string} value @param {number} x @param {number} y
 */
function call(state, method, bytes, key, value, x, y) {
  buffer().set(bytes);
  const keyEnd = putText(bytes.length, key);
  try {
    const result = state.direct(method, bytes.length, keyEnd, putText(keyEnd, value), x, y);
    if (result === NOTHING) throw state.takeResult();
    return result;
  } catch (error) {
    // A trap loses the buffer.
    view = new Uint8Array();
    throw error;
  }
}

/** A view has no length once the memory has grown. */
function buffer() {
  if (view.length === 0) {
    // This can grow the memory too, so it comes first.
    const offset = DocState.buffer();
    view = new Uint8Array(DocState.memory().buffer, offset, SIZE);
  }
  return view;
}

/** Returns the end of the text in the buffer. @param {number} start @param {string} text */
function putText(start, text) {
  const target = view;
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    if (code > 0x7f || text.length > SHORT) return start + encoder.encodeInto(text, target.subarray(start)).written;
    target[start + index] = code;
  }
  return start + text.length;
}
