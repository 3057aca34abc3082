import { Doc, init } from "quorate";
import { init as initCrdt, LwwRegister } from "quorate/crdt";

/** Returns "Hello, NAME" from the edits of two replicas. @param {string} name */
export async function merge(name) {
  await Promise.all([init(), initCrdt()]);
  const [writer, reader] = [new LwwRegister({ node: 1 }), new LwwRegister({ node: 2 })];
  writer.set(name);
  reader.merge(writer);

  const ada = new Doc();
  ada.text("note").insert(0, ", ");
  const bob = Doc.load(ada.encode());
  ada.text("note").insert(0, "Hello");
  bob.text("note").insert(2, reader.value);
  ada.apply(bob.deltaSince(ada.version()));
  return ada.text("note").toString();
}
