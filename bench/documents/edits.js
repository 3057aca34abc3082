// Measures single edits, listings and a sync of removals in Quorate, Yjs, Loro and json-joy, in Node or Chromium.
//
//   node edits.js [--scale 1] [--processes 3] [--browser] [LIBRARY...]
//
// Build the npm package and run `npm ci` here first.

import { run } from "./set-runner.js";

await run("edit-workloads.js");
