import { Doc, init } from "quorate";

/** Returns "Hello, NAME" from the edits of two replicas. @param {string} name */
export async function merge(name) {
  await init();
  const ada = new Doc();
  ada.text("note").insert(0, ", ");
  const bob = Doc.load(ada.encode());
  ada.text("note").insert(0, "Hello");
  bob.text("note").insert(2, name);
  ada.apply(bob.deltaSince(ada.version()));
  return ada.text("note").toString();
}
