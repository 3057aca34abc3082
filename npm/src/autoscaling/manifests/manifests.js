// Policies as files: the generated functions, behind the guards that generated code does not have.

import load, * as generated from "../../quorate_manifests.js";
import { Module } from "../../shared/module.js";

/** @typedef {import("../autoscale/autoscale-types.js").Policy} Policy */
/** @typedef {import("../autoscale/autoscale-types.js").StrategyName} StrategyName */

export const module = new Module(load);

/**
 * Converts an autoscaler of Kubernetes, KEDA, Knative, Datadog, Nomad or AWS, in YAML, JSON or HCL, to a policy.
 *
 * @param {string} text
 * @param {import("./manifest-types.js").ReadOptions} [options]
 * @returns {import("./manifest-types.js").Manifest}
 */
export function readManifest(text, options) {
  module.require("readManifest");
  return generated.readManifest(text, options);
}

/**
 * Writes a policy for Kubernetes, EC2 Auto Scaling or Azure's scale sets.
 *
 * @param {Policy | StrategyName} policy
 * @param {import("./manifest-types.js").ManifestOptions} options
 * @returns {import("./manifest-types.js").WrittenManifest}
 */
export function writeManifest(policy, options) {
  module.require("writeManifest");
  return generated.writeManifest(policy, options);
}
