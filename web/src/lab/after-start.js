// Runs once the laboratory has started, so that the first picture does not wait for it.
import { routeChoice, routeDrop, takeOver } from "./handover.js";
import { storeOffline } from "./store-offline.js";

// Capturing, because the laboratory's own listener clears the input.
addEventListener("change", ({ target }) => target.files && routeChoice([...target.files]), true);
const handedOver = await takeOver();
if (handedOver.length > 0) {
  // The page is drawn in steps, and the file input comes last.
  while (!document.getElementById("file-input")) await new Promise(requestAnimationFrame);
  await routeDrop(handedOver, false);
}
await storeOffline([import.meta.url, ...(await window.quorateStarted)]);
