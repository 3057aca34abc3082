// The handler that `workerd test` calls.

import { init } from "quorate";

import { merge } from "./merge.js";

// `init` must also work at the top level.
await init();

export default {
  async test() {
    console.log(await merge("workerd"));
  },
};
