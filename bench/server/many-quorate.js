// The page of `many.js` for Quorate.

import { Doc, init } from "quorate";
import { connect } from "quorate/websocket";

import { timeAll } from "./many-timing.js";

await init();

/** @type {(url: string, count: number, isShared: boolean) => ReturnType<typeof timeAll>} */
export const openAll = (url, count, isShared) =>
  timeAll(count, async (name) => {
    const doc = new Doc();
    await connect(doc, url + name, { sharedSocket: isShared ? url : undefined }).synced;
    return doc.text("body").toString();
  });
