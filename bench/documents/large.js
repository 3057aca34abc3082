// Measures the start and the large steps of Quorate, Yjs, Loro and json-joy, in Node or Chromium.
//
//   node large.js [--scale 1] [--processes 3] [--browser] [LIBRARY...]
//
// Build the npm package and run `npm ci` here first.

import { run } from "./set-runner.js";

await run("large-workloads.js");
