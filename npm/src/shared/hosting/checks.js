// The checks of options that all hosts share.

import { QuorateError } from "../error.js";

const HINTS = { storage: "did you await it?", transport: "pass a port to `new PortTransport`" };
const METHODS = { storage: ["names", "read", "run", "close"], transport: ["open", "close"] };

/** The storages and transports of the hosts that run. @type {WeakSet<object>} */
export const inUse = new WeakSet();

/** @param {{ storage: unknown, transport: unknown }} options */
export function requireParts(options) {
  for (const option of /** @type {const} */ (["storage", "transport"])) {
    const missing = METHODS[option].find((method) => typeof Object(options[option])[method] !== "function");
    refuse(missing, `options.${option} must have a method \`${missing}\`; ${HINTS[option]}`);
  }
  refuse(inUse.has(Object(options.transport)), "options.transport belongs to another host: create one for each");
}

/** @param {unknown} options @param {string[]} known The names of all options. */
export function requireKnown(options, known) {
  refuse(typeof options !== "object" || options === null, "options must be an object");
  const unknown = Object.keys(Object(options)).find((key) => !known.includes(key));
  refuse(unknown, `options has no field \`${unknown}\`; expected one of ${known.join(", ")}`);
}

/** @param {unknown} id */
export function requireId(id) {
  refuse(!isWhole(id), `options.id must be a whole number, not ${typeof id === "string" ? `the string "${id}"` : id}`);
}

/** @param {unknown} number */
export function isWhole(number) {
  return Number.isSafeInteger(number) && Number(number) >= 0;
}

/** @param {unknown} isWrong @param {string} message */
export function refuse(isWrong, message) {
  if (isWrong) throw new QuorateError("bad-argument", message);
}
