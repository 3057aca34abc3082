// Clients for JSON over HTTP/1.1, which both systems serve, and for gRPC, which is etcd's native protocol.

import { Agent, request } from "node:http";
import { connect } from "node:http2";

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
 * Keeps one connection for each concurrent request. etcd expects bytes as base64.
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

/**
 * Shares one connection, as etcd's own client does.
 *
 * @param {number} port
 */
export function grpcClient(port) {
  const session = connect(`http://127.0.0.1:${port}`);
  const headers = {
    ":method": "POST",
    ":path": "/etcdserverpb.KV/Put",
    "content-type": "application/grpc",
    te: "trailers",
  };
  const put = (key, value) =>
    new Promise((resolve, reject) => {
      const frame = Buffer.concat([Buffer.alloc(5), ...field(1, Buffer.from(key)), ...field(2, value)]);
      frame.writeUInt32BE(frame.length - 5, 1);
      const settle = ({ "grpc-status": status, "grpc-message": message }) => {
        if (status === "0") resolve();
        else if (status) reject(new Error(message));
      };
      session.request(headers).on("response", settle).on("trailers", settle).on("error", reject).resume().end(frame);
    });
  return { put, close: () => session.close() };
}

/**
 * A Protocol Buffers field of less than 16 KiB.
 *
 * @param {number} number
 * @param {Buffer} bytes
 */
function field(number, bytes) {
  const length = bytes.length < 128 ? [bytes.length] : [bytes.length | 128, bytes.length >> 7];
  return [Buffer.of((number << 3) | 2, ...length), bytes];
}
