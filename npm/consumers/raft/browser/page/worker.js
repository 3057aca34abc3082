// A member on a `BroadcastChannel`. Each message calls `start` or a method of the host.

import { startHost } from "./hosts.js";

let host;
self.onmessage = async ({ data: [method, argument], ports: [answer] }) => {
  try {
    if (method !== "start") return answer.postMessage(await host[method](argument));
    host = await startHost({ ports: [new BroadcastChannel("group")], ...argument });
    answer.postMessage("started");
  } catch (error) {
    answer.postMessage(`${error.code}: ${error.message}`);
  }
};
