// The page: shows what it and its worker have added.

import { open } from "./list.js";

const worker = new Worker(new URL("./worker.js", import.meta.url), { type: "module" });
worker.onerror = ({ message }) => console.error(`worker: ${message}`);
open("a page", (text) => (document.body.textContent = text));
