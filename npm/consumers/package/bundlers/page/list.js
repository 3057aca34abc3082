// A list that is the same wherever this is called: used by the page and by the worker.

import { Doc, init, OrSet } from "quorate";
import * as crdt from "quorate/crdt";
import { connectTabs } from "quorate/tabs";

/** Adds an item, and has the whole list shown whenever it changes. */
export async function open(item, show) {
  await Promise.all([init(), crdt.init()]);
  const doc = new Doc();
  doc.on("change", () => show([...doc.list("items")].sort().join(" and ")));
  connectTabs(doc, "bundlers");
  doc.list("items").push(throughBothModules(item));
}

/** The two modules must recognize each other's sets, also after a minifier has renamed the classes. */
function throughBothModules(item) {
  const [from, to] = [new crdt.OrSet({ node: 1 }), new OrSet({ node: 2 })];
  from.add(item);
  return to.merge(from).added[0];
}
