// Clients for the HTTP API of `server.js`.

import { Agent, request } from "node:http";

/**
 * Posts JSON and resolves with the JSON answer.
 *
 * @param {number} port
 * @param {string} path
 * @param {object} body
 * @param {Agent | false} agent
 */
export function post(port, path, body, agent = false) {
  return new Promise((resolve, reject) => {
    const sent = request({ host: "127.0.0.1", port, path, method: "POST", agent }, (response) => {
      let text = "";
      response.on("data", (chunk) => (text += chunk));
      response.on("end", () => (response.statusCode === 200 ? resolve(JSON.parse(text)) : reject(new Error(text))));
    });
    sent.on("error", reject).end(JSON.stringify(body));
  });
}

/**
 * Keeps one connection for each concurrent request.
 *
 * @param {number} port
 */
export function jsonClient(port) {
  const agent = new Agent({ keepAlive: true });
  return {
    put: (key, value) => post(port, "/v3/kv/put", { key: btoa(key), value: value.toString("base64") }, agent),
    close: () => agent.destroy(),
  };
}
