// The files of invented services, for the workbench's tests.

/**
 * The HPA of the guide on advice.
 * @param {{name?: string, namespace?: string, target?: number}} [options]
 */
export const hpa = ({ name = "web", namespace = "shop", target = 45 } = {}) => `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: ${name}, namespace: ${namespace}}
spec:
  scaleTargetRef: {kind: Deployment, name: ${name}}
  minReplicas: 2
  maxReplicas: 40
  metrics:
  - type: Resource
    resource:
      name: cpu
      target:
        type: Utilization
        averageUtilization: ${target} # lowered after the outage
`;

/**
 * A Deployment whose pods have passed a load test at their CPU request.
 * @param {number} millicores
 * @param {string} [name]
 */
export const deployment = (millicores, name = "web") => `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}, annotations: {quorate/full-at-millicores: "${millicores}"}}
spec: {template: {spec: {containers: [{name: app, resources: {requests: {cpu: ${millicores}m}}}]}}}
`;

/** @param {string[]} documents */
export const joined = (...documents) => documents.join("---\n");

/**
 * A daily wave in rows of five minutes.
 * @param {string} heading The names of the columns after the time.
 * @param {(wave: number) => number | number[]} load Maps the wave, which runs from 2 to 7, to a row's values.
 * @param {number} [hours] The default is just enough for advice, which keeps the tuning short.
 */
export function recording(heading, load, hours = 13) {
  const row = (_, index) => `${1_740_960_000 + 300 * index},${load(4.5 - 2.5 * Math.cos((300 * index) / 13_751))}`;
  return [`time,${heading}`, ...Array.from({ length: 12 * hours }, row)].join("\n");
}

/**
 * The CPU usage of the guide on advice.
 * @param {number} [hours]
 */
export const cpu = (hours) => recording("cpu_cores", (wave) => Number(wave.toPrecision(6)), hours);
