// Starts the page.

import { StrictMode } from "react";
import { createRoot } from "react-dom/client";

import { App } from "./App";
import { history } from "./board";

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <App />
  </StrictMode>,
);

// One history covers typing and moving. A card that is not added yet has the browser's own undo.
addEventListener("keydown", (event) => {
  const key = (event.ctrlKey || event.metaKey) && !event.altKey && event.key.toLowerCase();
  if ((key !== "z" && key !== "y") || event.isComposing) return;
  if (event.target instanceof HTMLInputElement && event.target.value) return;
  event.preventDefault();
  if (key === "y" || event.shiftKey) history.redo();
  else history.undo();
});

if (import.meta.env.PROD) navigator.serviceWorker?.register("/offline.js");
