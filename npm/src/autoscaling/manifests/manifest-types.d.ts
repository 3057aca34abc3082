// Policies as files of other systems.

import type { Micros, Policy } from "../autoscale/autoscale-types.js";
import type { Duration, InMicros } from "../../shared/types.js";

export type { Micros, Policy };

/** The size of a node, in Kubernetes quantities. */
export interface NodeSize {
  /** Cores: `"500m"`. `"1"` by default. */
  node_cpu?: string;
  /** Bytes: `"512Mi"`. `"1Gi"` by default. */
  node_memory?: string;
}

/** Options of `readManifest`. */
export interface ReadOptions extends NodeSize {
  /** Which autoscaler, if the file has several: `"pay"` or, with its namespace, `"shop/pay"`. */
  name?: string;
}

/** A setting that could not be converted exactly. */
export interface Note {
  /** The path of the setting. */
  path: string;
  message: string;
}

/** A reference to a Kubernetes object, such as the scale target. */
export interface ScaleTarget {
  apiVersion?: string | null;
  kind: string;
  name: string;
}

/** Where a metric comes from: a container of every pod, or another object. */
export interface MetricSource {
  metric: string;
  container?: string;
  object?: ScaleTarget;
}

/** A policy that was read from a manifest. */
export interface Manifest {
  policy: InMicros<Policy>;
  name: string;
  namespace: string | null;
  target: ScaleTarget;
  /** One entry per metric. It is `null` if the policy describes the metric completely. */
  sources: (MetricSource | null)[];
  notes: Note[];
}

/** Options of `writeManifest`. */
export interface ManifestOptions extends NodeSize {
  /** Kubernetes, EC2 Auto Scaling, or scale sets of Azure. */
  to: "hpa" | "ec2" | "vmss";
  /** The name of the Kubernetes autoscaler or the EC2 group, or the resource ID of the Azure scale set. */
  name: string;
  /** Kubernetes: as `readManifest` returns it. */
  namespace?: string | null;
  /** Kubernetes: the Deployment called `name` by default. */
  target?: ScaleTarget;
  /** Kubernetes: as `readManifest` returns it. */
  sources?: (MetricSource | null)[];
  /** EC2: the time from the order of a node to its first request. Two minutes by default. */
  start_up_micros?: Duration;
}

/** The result of `writeManifest`. */
export interface WrittenManifest {
  text: string;
  notes: Note[];
}
