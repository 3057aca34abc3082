// For Node: prints the list.

import { open } from "./list.js";

open("Node", (text) => {
  console.log(text);
  process.exit();
});
