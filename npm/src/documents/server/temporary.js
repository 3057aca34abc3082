// A document that exists for one task.

import { Doc } from "../../node.js";

/**
 * @template R
 * @param {(doc: Doc<any>) => Promise<R>} task
 */
export async function withTemporaryDoc(task) {
  const doc = new Doc();
  try {
    return await task(doc);
  } finally {
    doc.free();
  }
}
