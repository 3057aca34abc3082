// The public types of documents.

export type { Container } from "./doc/container.js";
export type { BriefChange, Change, Events as DocEvents } from "./doc/doc.js";
export type { HistoryOptions } from "./doc/history.js";
export type { Presence } from "./doc/presence.js";
export type { Fields, Input, Schema, Snapshot } from "./doc/schema-types.js";
export type { TextAttributes, TextDelta } from "./doc/text.js";
export type { NewContainer } from "./doc/values.js";
export type { Store } from "./sync/indexeddb.js";
export type { Connection } from "./sync/websocket.js";
