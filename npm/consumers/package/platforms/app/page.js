import { createElement as h } from "react";

import { merge } from "../programs/merge.js";
import { Client } from "./client.js";

// Otherwise only the build would load the module, and not the server.
export const dynamic = "force-dynamic";

export default async function Page() {
  return h("main", null, h("h1", null, await merge("server")), h(Client));
}
