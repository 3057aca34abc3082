// `quorate/react`: hooks that render a component again when a document, its participants or its connection change.

import { useCallback, useMemo, useRef, useSyncExternalStore } from "react";

import { locate } from "../doc/container.js";
import { Doc } from "../doc/doc.js";
import { snapshot } from "../doc/snapshot.js";
import { bindTextarea } from "../editors/textarea.js";

/** @import { Container } from "../doc/container.js" */
/** @import { TextareaBinding, TextareaOptions } from "../editors/textarea.js" */
/** @import { Connection, ConnectionState, Status } from "../sync/websocket.js" */

/** @type {ReadonlyMap<string, any>} */
const EMPTY = new Map();

/** @type {ConnectionState} */
const NO_CONNECTION = Object.freeze({ status: "closed", error: undefined, isReadOnly: false, hasUnsavedEdits: false });

/**
 * Returns an immutable snapshot of a document or container. You can open the container during rendering.
 *
 * @template {Doc<any> | Container} S
 * @param {S} source
 * @returns {import("../doc/schema-types.js").SnapshotOf<S>}
 */
export function useSnapshot(source) {
  const subscribe = useCallback(
    (/** @type {() => void} */ notify) =>
      source instanceof Doc ? source.on("change", notify, { values: false }) : source.on(notify, { values: false }),
    identityOf(source),
  );
  const read = () => snapshot(source);
  return useSyncExternalStore(subscribe, read, read);
}

/**
 * Returns the presence state of every participant, including this one, by ID. An unchanged state keeps its identity.
 *
 * @template P
 * @param {{ presence: import("../doc/presence.js").Presence<P> }} doc
 * @returns {ReadonlyMap<string, P>}
 */
export function usePresence({ presence }) {
  const read = useMemo(() => {
    let last = EMPTY;
    return () => (last = reuse(last, presence.all));
  }, [presence]);
  return useSyncExternalStore(useSubscribe(presence), read, () => EMPTY);
}

/**
 * Returns the status of a connection. It is "closed" while there is no connection, and in server rendering.
 *
 * @param {Connection | null | undefined} connection
 * @returns {Status}
 */
export function useConnectionStatus(connection) {
  return useSyncExternalStore(
    useSubscribe(connection),
    () => connection?.status ?? "closed",
    () => "closed",
  );
}

/**
 * Returns the status of a connection, its last error, and whether it is read-only or has unsaved edits. Without a
 * connection, and in server rendering, it is "closed" with nothing to save.
 *
 * @param {Connection | null | undefined} connection
 * @returns {ConnectionState}
 */
export function useConnectionState(connection) {
  return useSyncExternalStore(
    useCallback((/** @type {() => void} */ notify) => connection?.watch(notify) ?? (() => {}), [connection]),
    () => connection?.state ?? NO_CONNECTION,
    () => NO_CONNECTION,
  );
}

/**
 * Returns whether a history has something to undo and to redo.
 *
 * @param {import("../doc/history.js").History} history
 * @returns {{ canUndo: boolean, canRedo: boolean }}
 */
export function useHistory(history) {
  const subscribe = useSubscribe(history);
  const never = () => false;
  return {
    canUndo: useSyncExternalStore(subscribe, () => history.canUndo, never),
    canRedo: useSyncExternalStore(subscribe, () => history.canRedo, never),
  };
}

/**
 * Returns a `ref` that binds one `<textarea>` or `<input>` to a text. Do not give that element a `value`.
 *
 * @param {import("../doc/text.js").SharedText} text
 * @param {TextareaOptions} [options]
 * @returns {(element: HTMLTextAreaElement | HTMLInputElement | null) => void}
 */
export function useTextarea(text, options) {
  const binding = useRef(/** @type {TextareaBinding | null} */ (null));
  return useCallback(
    (element) => {
      binding.current?.close();
      binding.current = element && bindTextarea(text, element, options);
    },
    [...identityOf(text), options?.undo, options?.groupWithin, options?.history],
  );
}

/** @param {{ on(listener: () => void): () => void } | null | undefined} source */
function useSubscribe(source) {
  return useCallback((/** @type {() => void} */ notify) => source?.on(notify) ?? (() => {}), [source]);
}

/** Dependencies that are equal for all handles of one container. @param {unknown} source */
function identityOf(source) {
  if (source instanceof Doc) return [source, ""];
  const { session, address } = locate(source);
  return [session, String(address)];
}

/** @param {ReadonlyMap<string, unknown>} old @param {Map<string, unknown>} now */
function reuse(old, now) {
  let isSame = old.size === now.size;
  for (const [id, state] of now) {
    if (JSON.stringify(state) === JSON.stringify(old.get(id))) now.set(id, old.get(id));
    else isSame = false;
  }
  return isSame ? old : now;
}
