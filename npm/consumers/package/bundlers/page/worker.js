// The worker. Vite builds it as a classic script, which cannot have an `await` at the top.

import { open } from "./list.js";

open("a worker", () => {});
