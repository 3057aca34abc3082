// Builds the result of `TagReplica.step`, for `npm/wasm/replica/src/effects.rs`.
//
// Bytes arrive as a view of the module's memory, which is reused after the call, so each function copies them.

/** @typedef {import("./types.js").TagEffects} TagEffects */

/** @param {string} [alarm] @returns {TagEffects} */
export function newEffects(alarm) {
  return alarm === undefined ? { send: [], changed: [] } : { send: [], changed: [], alarm };
}

/** @param {TagEffects} effects @param {number} to @param {Uint8Array} view @param {boolean} isState */
export function addMessage(effects, to, view, isState) {
  effects.send.push({ to, bytes: view.slice(), isState });
}

/** @param {TagEffects} effects @param {number} io @param {boolean} replaces @param {Uint8Array} view */
export function setWrite(effects, io, replaces, view) {
  effects.persist = { io, replaces, bytes: view.slice() };
}

/**
 * @param {TagEffects} effects
 * @param {string[]} texts The object and the tag of each change.
 * @param {Uint8Array} flags Whether each tag is present.
 */
export function setChanged(effects, texts, flags) {
  for (let at = 0; at < flags.length; at += 1) {
    effects.changed.push({ object: texts[2 * at] ?? "", tag: texts[2 * at + 1] ?? "", isPresent: flags[at] === 1 });
  }
}
