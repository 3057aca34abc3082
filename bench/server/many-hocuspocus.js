// The page of `many.js` for Hocuspocus, whose providers can share a socket too.

import { HocuspocusProvider, HocuspocusProviderWebsocket } from "@hocuspocus/provider";

import { timeAll } from "./many-timing.js";

/** @type {(url: string, count: number) => ReturnType<typeof timeAll>} */
export function openAll(url, count) {
  const websocketProvider = new HocuspocusProviderWebsocket({ url });
  return timeAll(count, async (name) => {
    const provider = new HocuspocusProvider({ name, websocketProvider });
    await new Promise((resolve) => provider.on("synced", resolve).attach());
    return provider.document.getText("body").toString();
  });
}
