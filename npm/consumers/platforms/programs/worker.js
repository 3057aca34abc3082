// The handler that `workerd test` calls.

import { init } from "quorate";

import { merge } from "./merge.js";
import { initOthers } from "./modules.js";

// `init` must work both at the top level and in a handler.
await init();

export default {
  async test() {
    await initOthers();
    console.log(await merge("workerd"));
  },
};
