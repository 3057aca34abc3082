/** The stable code of an error. Compare codes, not messages, which may change. */
export type QuorateErrorCode =
  /** A class was used before `await init()`. */
  | "not-initialized"
  /** The WebAssembly module could not be loaded; `cause` says why. */
  | "load-failed"
  /** The object was freed. */
  | "freed"
  /** An argument has the wrong type or is out of range. */
  | "bad-argument"
  /** The bytes are damaged, of another type, or from a newer version. */
  | "bad-bytes"
  /** An update depends on events that this replica lacks. Request a new one with `version()`. */
  | "gap"
  /** Two programs used one replica ID. Call `reconcile`. */
  | "replica-reused"
  /** One replica's total in a standalone counter, or the total of a counter in `onCreate`, would exceed 64 bits. */
  | "overflow"
  /** The scenario is invalid. */
  | "bad-scenario"
  /** The file cannot be read as a load trace. */
  | "bad-trace"
  /** The action is unknown or malformed. */
  | "bad-action"
  /** The action is not possible in the current state. */
  | "action-refused"
  /** A number exceeds 2^53 − 1. */
  | "number-too-large"
  /** The container belongs to a list item that was deleted, or the document was deleted from the server. */
  | "deleted"
  /** The name or key already holds a value or another type of container. Delete it first. */
  | "occupied"
  /** Another process uses the directory. */
  | "directory-in-use"
  /** The server rejected the token or the path. */
  | "refused"
  /** The server ignores this client's edits. */
  | "read-only"
  /** The token has expired. The client tries again if `token` is a function. */
  | "token-expired"
  /** The client kept sending faster than the server allows. It tries again. */
  | "rate-limited"
  /** A message or a document exceeds a limit of the server. */
  | "too-large"
  /** A server cannot store the document at the moment. The client tries again. */
  | "storage-failed"
  /** Repeated sync requests did not make two documents equal. */
  | "sync-stuck"
  /** A server cannot serve this client at the moment. The client tries again. */
  | "unavailable"
  /** The server has no storage, or is too old for the schema in its database. Or the call needs Node. */
  | "unsupported"
  /** The autoscaling policy is invalid. */
  | "bad-policy"
  /** Your scaling rule threw, or gave no whole number. The fleet is unchanged. */
  | "bad-rule"
  /** The saved autoscaler state is invalid. */
  | "bad-memory"
  /** The manifest cannot be read as a policy. */
  | "bad-manifest"
  /** No leader is known. Nothing was done: try again. */
  | "no-leader"
  /** Only the leader can do this. The message names the leader. */
  | "not-leader"
  /** Too much work is in flight. Nothing was done: try again. */
  | "busy"
  /** A Raft message violates the protocol. */
  | "bad-message"
  /** The request timed out. A command may have been executed, or may be executed later. */
  | "timeout"
  /** The state machine's `apply` threw an error, whose message this one repeats. */
  | "command-refused"
  /** The command was executed, but `apply` did not return a JSON value. */
  | "bad-result"
  /** The membership change would leave no majority among the voters that respond. It was not made. */
  | "unsafe-change"
  /** The data of the group needs a higher application version than this node has. */
  | "outdated"
  /** A snapshot could not be written, and the node keeps running. Or a restore failed, and the node has stopped. */
  | "snapshot-failed"
  /** The node's state machine disagrees with a majority of the voters, and the node has stopped. */
  | "diverged"
  /** `checkMachine` found a fault in the state machine. The message is the report. */
  | "check-failed"
  /** The session was evicted. Read the state to learn whether its last command was executed. */
  | "session-expired"
  /** The node was removed from its group or has lost its disk, and has stopped. */
  | "excluded"
  /** The node, connection, store or server is closed. */
  | "closed";

/**
 * The error that this package throws. A synchronous call that is rejected changes nothing.
 *
 * @example
 * import { init, QuorateError, Raft } from "quorate/raft";
 *
 * await init();
 * try {
 *   new Raft({ id: 1, voters: [1, 2, 3] }).step({ do: "propose", payload: Uint8Array.of(1) });
 * } catch (error) {
 *   console.log(error instanceof QuorateError && error.is("no-leader")); // true
 * }
 */
export class QuorateError extends Error {
  constructor(code: QuorateErrorCode, message: string, line?: number, column?: number, options?: { cause?: unknown });
  readonly name: "QuorateError";
  /** The stable code of the error. */
  readonly code: QuorateErrorCode;
  /** Returns whether the error has this code. */
  is(code: QuorateErrorCode): boolean;
  /** The line of the error in a JSON or YAML text, starting at 1. */
  readonly line?: number;
  /** The column in that line, starting at 1. */
  readonly column?: number;
  /** The offset of the damage in a journal, starting at 0. */
  readonly byte?: number;
  /** The seed with which `checkMachine` failed. */
  readonly seed?: number;
}
