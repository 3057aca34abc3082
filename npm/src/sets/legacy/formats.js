// The legacy JSON formats: the generated functions, with their types and a check that `init` has finished.

import load, * as generated from "../../quorate_legacy.js";
import { Module } from "../../shared/module.js";

/** @typedef {import("./legacy-types.js").LegacyJson} LegacyJson */

export const module = new Module(load);

/**
 * Parses a classic OR-Set.
 *
 * @param {LegacyJson} json
 * @returns {import("./legacy-types.js").LegacySet}
 */
export function readSet(json) {
  module.require("readSet");
  return generated.readSet(json);
}

/**
 * Merges two classic OR-Sets without pruning, and returns the JSON of the result.
 *
 * @param {LegacyJson} first
 * @param {LegacyJson} second
 * @returns {string}
 */
export function mergeSets(first, second) {
  module.require("mergeSets");
  return generated.mergeSets(first, second);
}

/**
 * Converts a classic OR-Set to a saved `OrSet`, for `OrSet.decode` or `Doc.load`.
 *
 * Each import creates new additions, so import on one replica and sync the others from it.
 *
 * @param {LegacyJson} json
 * @param {{ node: number }} options
 * @returns {import("../../shared/types.js").Bytes}
 */
export function importSet(json, options) {
  module.require("importSet");
  const [random = 0n] = crypto.getRandomValues(new BigUint64Array(1));
  return /** @type {import("../../shared/types.js").Bytes} */ (generated.importSet(json, options, random));
}

/**
 * Converts a saved `OrSet`, the result of its `encode`, to a classic OR-Set.
 *
 * @param {Uint8Array} saved
 * @returns {import("./legacy-types.js").ExportedSet}
 */
export function exportSet(saved) {
  module.require("exportSet");
  return generated.exportSet(saved);
}

/**
 * Parses a grow-only counter. `value` is the sum of the counts.
 *
 * @param {LegacyJson} json
 * @returns {import("./legacy-types.js").LegacyGCounter & { value: bigint }}
 */
export function readGCounter(json) {
  module.require("readGCounter");
  return generated.readGCounter(json);
}

/**
 * Returns the JSON of a grow-only counter.
 *
 * @param {import("./legacy-types.js").LegacyGCounter<bigint | number>} counter
 * @returns {string}
 */
export function writeGCounter(counter) {
  module.require("writeGCounter");
  return generated.writeGCounter(counter);
}

/**
 * Merges two grow-only counters, and returns the JSON of the result.
 *
 * @param {LegacyJson} first
 * @param {LegacyJson} second
 * @returns {string}
 */
export function mergeGCounters(first, second) {
  module.require("mergeGCounters");
  return generated.mergeGCounters(first, second);
}

/**
 * Parses a counter with increments and decrements. `value` is their difference.
 *
 * @param {LegacyJson} json
 * @returns {import("./legacy-types.js").LegacyPnCounter & { value: bigint }}
 */
export function readPnCounter(json) {
  module.require("readPnCounter");
  return generated.readPnCounter(json);
}

/**
 * Returns the JSON of a counter with increments and decrements.
 *
 * @param {import("./legacy-types.js").LegacyPnCounter<bigint | number>} counter
 * @returns {string}
 */
export function writePnCounter(counter) {
  module.require("writePnCounter");
  return generated.writePnCounter(counter);
}

/**
 * Merges two counters with increments and decrements, and returns the JSON of the result.
 *
 * @param {LegacyJson} first
 * @param {LegacyJson} second
 * @returns {string}
 */
export function mergePnCounters(first, second) {
  module.require("mergePnCounters");
  return generated.mergePnCounters(first, second);
}

/**
 * Parses a last-writer-wins register.
 *
 * @param {LegacyJson} json
 * @returns {import("./legacy-types.js").LegacyRegister}
 */
export function readRegister(json) {
  module.require("readRegister");
  return generated.readRegister(json);
}

/**
 * Returns the JSON of a last-writer-wins register.
 *
 * @param {import("./legacy-types.js").LegacyRegister<Uint8Array | string>} register
 * @returns {string}
 */
export function writeRegister(register) {
  module.require("writeRegister");
  return generated.writeRegister(register);
}

/**
 * Parses a sync batch that has no authentication code.
 *
 * @param {LegacyJson} json
 * @returns {import("./legacy-types.js").LegacyItem[]}
 */
export function readBatch(json) {
  module.require("readBatch");
  return generated.readBatch(json);
}

/**
 * Returns the JSON of a sync batch, without an authentication code.
 *
 * @param {import("./legacy-types.js").LegacyItem<Uint8Array | string, bigint | number>[]} items
 * @returns {string}
 */
export function writeBatch(items) {
  module.require("writeBatch");
  return generated.writeBatch(items);
}
