import * as advise from "quorate/advise";
import * as autoscale from "quorate/autoscale";
import * as crdt from "quorate/crdt";
import * as legacy from "quorate/legacy";
import * as manifests from "quorate/manifests";
import * as raft from "quorate/raft";
import * as raftHost from "quorate/raft/browser";
import * as replica from "quorate/replica";
import * as simulation from "quorate/simulation";

/** Loads the WebAssembly modules that `merge.js` does not load. */
export async function initOthers() {
  const entries = [advise, autoscale, crdt, legacy, manifests, raft, raftHost, replica, simulation];
  for (const entry of entries) await entry.init();
}
