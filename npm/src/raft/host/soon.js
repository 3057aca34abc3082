// The next turn of the event loop. A timer would wait at least 4 ms, and a second in a background tab.

/** @type {MessageChannel | undefined} */
let channel;
/** @type {(() => void)[]} */
const waiting = [];

/** Calls a function after the events that are waiting. @param {() => void} callback */
export function soon(callback) {
  if (typeof setImmediate === "function") return void setImmediate(callback);
  if (!channel) {
    channel = new MessageChannel();
    channel.port1.onmessage = () => waiting.shift()?.();
  }
  waiting.push(callback);
  channel.port2.postMessage(undefined);
}
