// Validation of a controller's callbacks. The kernel's binding validates the options that are data.

import { QuorateError } from "../../shared/error.js";

const KNOWN = ["provider", "executor", "saved", "persist", "onEvent", "onError", "settings", "term", "clock"];

/**
 * Throws `bad-argument` for an unknown option or a missing callback.
 *
 * @param {import("./controller-types.js").ControllerOptions} options
 */
export function checkOptions(options) {
  if (typeof options !== "object" || options === null) refuse("options must be an object with provider and executor");
  const unknown = Object.keys(options).find((key) => !KNOWN.includes(key));
  if (unknown) refuse(`options has no field \`${unknown}\`; expected one of ${KNOWN.join(", ")}`);

  const { provider, executor, clock } = options;
  checkMethods(provider, "options.provider", ["observe"]);
  checkMethods(executor, "options.executor", ["scaleTo"]);
  if (executor.drain !== undefined) checkMethods(executor, "options.executor", ["drain", "cancelDrain"]);
  if (clock !== undefined) checkMethods(clock, "options.clock", ["now", "setTimer"]);
  for (const name of /** @type {const} */ (["persist", "onEvent", "onError"])) {
    if (options[name] !== undefined) checkMethods(options, "options", [name]);
  }
}

/** @param {any} object @param {string} path @param {string[]} names */
function checkMethods(object, path, names) {
  for (const name of names) {
    if (typeof object?.[name] !== "function") refuse(`${path}.${name} must be a function`);
  }
}

/** @param {string} message */
function refuse(message) {
  throw new QuorateError("bad-argument", message);
}
