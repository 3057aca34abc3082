// The program under test, and requests that are held against its OpenAPI file.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import Ajv from "ajv/dist/2020.js";

import { startNodes, until } from "./processes.js";

const artifacts = readFileSync(process.env.QUORATE_BUILD, "utf8").trim().split("\n").map(JSON.parse);
export const PROGRAM = artifacts.find((it) => it.target?.name === "quorate-tags" && !it.profile.test).executable;
export const IS_FULL = Number(process.env.QUORATE_EFFORT) >= 100;

/** With these options, a node takes writes while its peers are down. */
export const ONE_COPY = { COPIES: 1 };

export const source = (path) => readFileSync(join(process.env.QUORATE_ROOT, "tags", path), "utf8");
export const API = JSON.parse(source("openapi.json"));
const schemas = new Ajv({ strict: false }).addSchema(API, "api");
/** The IDs of the operations that have succeeded. */
export const exercised = new Set();

const root = mkdtempSync(join(tmpdir(), "quorate-"));
process.on("exit", () => rmSync(root, { recursive: true, force: true }));
export const scratch = () => mkdtempSync(join(root, "test-"));

export async function cluster(t, count, options) {
  const nodes = await startNodes(PROGRAM, scratch(), count, options);
  t.after(() => Promise.all(nodes.map((node) => node.stop())));
  return nodes;
}

function check(schema, value) {
  if (schema?.$ref) assert.ok(schemas.validate(`api${schema.$ref}`, value), schemas.errorsText());
}

/** Expects success, and returns the body. */
export async function ok(node, line, body, options) {
  const response = await node.send(line, body, options);
  assert.equal(response.status, 200, `${line}: ${response.raw}`);
  const [method, path] = line.replace(/\/objects\/.*/, "/objects/{key}").split(/[ ?]/);
  const operation = API.paths[path][method.toLowerCase()];
  check(operation.requestBody?.content["application/json"].schema, typeof body === "string" ? JSON.parse(body) : body);
  check(operation.responses[200].content[response.type.split(";")[0]].schema, response.body);
  exercised.add(operation.operationId);
  return response.body ?? response.raw;
}

/** Expects an error whose status, code and message match, and returns it. */
export async function refused(pattern, node, line, body, options) {
  const response = await node.send(line, body, options);
  assert.match(`${response.status} ${response.body?.code}: ${response.body?.message}`, pattern);
  check({ $ref: "#/components/schemas/Error" }, response.body);
  return response.body;
}

export async function metric(node, name) {
  return Number((await ok(node, "GET /metrics")).match(new RegExp(`^quorate_tags_${name} (.*)`, "m"))[1]);
}

/** Waits until every node has what any has now. */
export async function settle(nodes) {
  for (const node of nodes) await ok(node, `POST /batch?copies=${nodes.length}&timeout=100`, { changes: [] });
}

/** Restarts a node as the guide says, with further options. */
export async function restart(node, options) {
  assert.equal(await node.stop("SIGTERM"), 0);
  Object.assign(node.options, options);
  await node.start();
  await node.ready();
  await until(async () => (await node.run(["status"])).code === 0);
}

/** Sends SIGHUP, and resolves with what the node logs about it. */
export async function reload(node) {
  node.log = "";
  node.child.kill("SIGHUP");
  await until(() => node.log.includes("reloaded"));
  return node.log;
}
