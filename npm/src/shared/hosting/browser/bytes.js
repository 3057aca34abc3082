// Joins arrays of bytes.

/** @param {Uint8Array[]} pieces @returns {Uint8Array} */
export function concatenate(pieces) {
  const whole = new Uint8Array(pieces.reduce((length, piece) => length + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}
