// The frames that nodes send over a link. A node ignores a type that it does not know.

/** The first byte of each type of frame. */
export const MESSAGE = 0;
export const SNAPSHOT = 1;
export const PIECE = 2;
export const EXCLUDED = 3;
export const BATCH = 4;
export const ROSTER = 5;
export const DIGESTS = 6;

/** A batch is processed only when all of it has arrived, so large messages travel alone. */
const BATCH_BYTES = 64 << 10;
const LENGTH_BYTES = 4;

/** Sends Raft messages in few frames. @param {import("./link.js").Link} link @param {Uint8Array[]} messages */
export function sendMessages(link, messages) {
  const size = messages.reduce((sum, { length }) => sum + LENGTH_BYTES + length, 0);
  if (messages.length === 1 || size > BATCH_BYTES || !link.peer?.batches) {
    for (const message of messages) link.send(MESSAGE, message);
    return;
  }
  const batch = Buffer.allocUnsafe(size);
  let at = 0;
  for (const message of messages) {
    batch.set(message, batch.writeUInt32BE(message.length, at));
    at += LENGTH_BYTES + message.length;
  }
  link.send(BATCH, batch);
}

/** Returns the messages of a batch. @param {Buffer} batch */
export function splitBatch(batch) {
  const messages = [];
  for (let end = 0; end < batch.length; ) {
    const start = end + LENGTH_BYTES;
    end = start + batch.readUInt32BE(end);
    messages.push(batch.subarray(start, end));
  }
  return messages;
}
