// Documents in several tabs, workers and frames of one browser, or threads of one Node process.

import { sessionOf } from "../doc/session.js";
import { QuorateError } from "../../shared/error.js";
import { bindName } from "./bound-names.js";
import { Link } from "./link.js";

/**
 * Syncs a document with all tabs, workers and threads that use the same name.
 *
 * @param {import("../doc/doc.js").Doc<any>} doc
 * @param {string} name
 * @returns {{ close: () => void }}
 */
export function connectTabs(doc, name) {
  // All documents that pass `undefined`, or an object, would share one channel and merge.
  if (typeof name !== "string" && !Number.isFinite(name)) {
    throw new QuorateError("bad-argument", "connectTabs needs the document's name as its second argument");
  }
  bindName(doc, "for connectTabs", `${name}`);
  const { tabs, storesInDoubt } = sessionOf(doc);
  // After a logout, the document of this name in another tab may belong to another user.
  const isReady = () => storesInDoubt.size === 0;
  const link = new Link(doc, { role: "broadcast", send: (message) => channel.postMessage(message), isReady });
  // An open channel keeps Node running, so it comes after everything that can throw.
  const channel = new BroadcastChannel(`quorate:${name}`);
  const leave = () => link.leave();
  const resume = (/** @type {PageTransitionEvent} */ { persisted }) => persisted && link.start();
  channel.onmessage = ({ data }) => isReady() && link.receive(data);
  globalThis.addEventListener?.("pagehide", leave);
  globalThis.addEventListener?.("pageshow", resume);
  const close = () => {
    tabs.delete(connection);
    globalThis.removeEventListener?.("pagehide", leave);
    globalThis.removeEventListener?.("pageshow", resume);
    link.leave();
    link.flush();
    link.close();
    channel.close();
  };
  const connection = { close, restart: () => link.start() };
  tabs.add(connection);
  link.start();
  return { close };
}
