/** What a program compares; the message is for people and may change. */
export type QuorateErrorCode =
  /** A class was used before `await init()`. */
  | "not-initialized"
  /** The WebAssembly module could not be loaded; `cause` says why. */
  | "load-failed"
  /** The object was freed. */
  | "freed"
  /** An argument has the wrong type or is out of range. */
  | "bad-argument"
  /** Bytes are damaged, or are something else. */
  | "bad-bytes"
  /** A delta builds on events that were not seen here: ask for one since `version()`. */
  | "gap"
  /** Others hold events of this replica that were not made here: take a new incarnation. */
  | "replica-reused"
  /** A counter's row would not fit into 64 bits. */
  | "overflow"
  /** A scenario does not make sense. */
  | "bad-scenario"
  /** A CSV file is no load trace. */
  | "bad-trace"
  /** An action is none that there is. */
  | "bad-action"
  /** An action cannot be done now. */
  | "action-refused"
  /** A number in the answer is beyond 2^53 − 1. */
  | "number-too-large";

/**
 * Codes that came after the first release, for `QuorateError.is`. They are apart because a program may have a table
 * with a line for each `QuorateErrorCode`.
 */
export type LaterErrorCode =
  /** What a container belongs to was deleted from its list. */
  | "deleted"
  /** Something else is where a container should be made: delete it first. */
  | "occupied"
  /** Another process uses the directory. */
  | "directory-in-use"
  /** A server does not let this client in. */
  | "refused"
  /** A message or a document exceeds a limit of the server. */
  | "too-large"
  /** A server cannot store the document at the moment. The client tries again. */
  | "storage-failed"
  /** Repeated sync requests did not make two documents equal. */
  | "sync-stuck"
  /** A server cannot serve this client at the moment. The client tries again. */
  | "unavailable"
  /** The other side is too old for this. */
  | "unsupported"
  /** A policy does not make sense. */
  | "bad-policy"
  /** What should be the memory of an autoscaler is none. */
  | "bad-memory"
  /** A file of another system holds no policy. */
  | "bad-manifest"
  /** No leader is known. Nothing was done: try again. */
  | "no-leader"
  /** Only the leader does that; the message names it. */
  | "not-leader"
  /** As much is under way as may be. Nothing was done: try again. */
  | "busy"
  /** A message says what no member that keeps the rules says to this one. */
  | "bad-message"
  /** There was no answer in time. A command may have been executed, or may still be. */
  | "timeout"
  /** The state machine refused the command: the message is that of what its `apply` threw. */
  | "command-refused"
  /** The session had to make room for others. Whether its last command was executed, the state shows. */
  | "session-expired"
  /** The node was removed from its group, or has lost its disk: it takes no part any more. */
  | "excluded"
  /** The node is closed, or was closed meanwhile. */
  | "closed";

/** What every refused call throws. Whatever was called is as it was before. */
export class QuorateError extends Error {
  constructor(
    code: QuorateErrorCode | LaterErrorCode,
    message: string,
    line?: number,
    column?: number,
    options?: { cause?: unknown },
  );
  readonly name: "QuorateError";
  readonly code: QuorateErrorCode;
  /** Whether it has this code, of any release. */
  is(code: QuorateErrorCode | LaterErrorCode): boolean;
  /** Where in a JSON text that was refused, from 1. */
  readonly line?: number;
  /** Where in that line, from 1. */
  readonly column?: number;
  /** Where in a journal that was refused, from 0. */
  readonly byte?: number;
}
