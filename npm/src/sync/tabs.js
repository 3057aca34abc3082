// Documents in several tabs, workers and frames of one browser, or threads of one Node process.

import { Link } from "./link.js";

/**
 * Syncs a document with all tabs, workers and threads that use the same name.
 *
 * @param {import("../doc/doc.js").Doc<any>} doc
 * @param {string} name
 * @returns {{ close: () => void }}
 */
export function connectTabs(doc, name) {
  const channel = new BroadcastChannel(`quorate:${name}`);
  const link = new Link(doc, { role: "broadcast", send: (message) => channel.postMessage(message) });
  const leave = () => link.leave();
  const resume = (/** @type {PageTransitionEvent} */ { persisted }) => persisted && link.start();
  channel.onmessage = ({ data }) => link.receive(data);
  globalThis.addEventListener?.("pagehide", leave);
  globalThis.addEventListener?.("pageshow", resume);
  link.start();
  return {
    close() {
      globalThis.removeEventListener?.("pagehide", leave);
      globalThis.removeEventListener?.("pageshow", resume);
      link.leave();
      link.flush();
      link.close();
      channel.close();
    },
  };
}
