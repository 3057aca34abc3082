// What a schema accepts and rejects. This file is only compiled.

import { Doc, shared } from "quorate";
import type { Change, Connection, Container, DocEvents, Fields, HistoryOptions, Input, NewContainer } from "quorate";
import type { Presence, Schema, SharedList, SharedMap, Snapshot, Store, TextDelta } from "quorate";
import { collaborate } from "quorate/codemirror";
import { storeInBrowser } from "quorate/indexeddb";
import { usePresence, useSnapshot, useTextarea } from "quorate/react";
import { snapshot } from "quorate/snapshot";
import { connect } from "quorate/websocket";

export type Importable = [Container, DocEvents, HistoryOptions, Input<string>, NewContainer];

/** `exactly<A>()(b, true)` compiles only if `b` has the type `A`, and not `any`. */
declare function exactly<A>(): <B extends A>(
  value: B,
  ok: 0 extends 1 & B ? false : [A] extends [B] ? true : false,
) => void;

export function plainSchema(doc: Doc<{ todos: { title: string }[]; sizes?: number[]; settings: { dark: boolean } }>) {
  doc.list("sizes").push(1);
  doc.map("settings").flag("dark");
  doc.list("todos").pushMap({ title: shared.text() }).text("title");
  exactly<string>()(doc.list("todos").pushMap().id, true);
  exactly<{ title: string }[]>()(doc.list("todos").toJSON(), true);
  exactly<{ dark: boolean }>()(doc.map("settings").toJSON(), true);
  exactly<[string, number][]>()([...doc.list("sizes").entries()], true);
  exactly<readonly string[]>()(snapshot(doc.list("todos")).ids, true);
  // @ts-expect-error: a list is not a counter.
  doc.counter("todos");
  // @ts-expect-error: a list is not a map.
  doc.map("todos");
  // @ts-expect-error: a map is not a list.
  doc.list("settings");
  // @ts-expect-error: a set holds strings.
  doc.set("todos");
  // @ts-expect-error: an optional list has an item type too.
  doc.list("sizes").push("large");
  // @ts-expect-error: the items are not maps.
  doc.list("sizes").map(0);
  // @ts-expect-error: a boolean is not a text.
  doc.map("settings").text("dark");
  // @ts-expect-error: there is no such name.
  doc.list("todo");
}

interface Card {
  title: Schema.Text;
  votes: Schema.Counter;
  tags: Schema.Set;
  done: Schema.Flag;
  steps: Schema.List<Schema.Map<{ name: Schema.Text; size: "small" | "large" }>>;
}

export async function containerSchema(doc: Doc<{ cards: Schema.List<Card> }, { name: string }>) {
  const fields: Fields<Card> = { title: shared.text("a"), votes: shared.counter(), tags: shared.set(["a"]) };
  const card = doc.list("cards").pushMap({ ...fields, done: shared.flag(), steps: shared.list() });
  card.set("steps", shared.list([shared.map({ name: shared.text(), size: "small" as const }), shared.map()]));
  card
    .list("steps")
    .map(0)
    .text("name")
    .on((delta) => exactly<TextDelta>()(delta, true));
  card.on((changes) => exactly<Change[]>()(changes, true));
  const data: Snapshot<Card> = useSnapshot(card);
  exactly<string>()(snapshot(card).title, true);
  exactly<string>()(useSnapshot(card.text("title")), true);
  exactly<readonly string[] | undefined>()(snapshot(doc).cards?.[0]?.steps.ids, true);
  exactly<string | undefined>()(usePresence(doc).get("id")?.name, true);
  // @ts-expect-error: a plain number would occupy the counter's key.
  doc.list("cards").pushMap({ votes: 0 });
  // @ts-expect-error: so would a plain array.
  card.set("steps", []);
  // @ts-expect-error: a list is not a set.
  card.set("tags", shared.list(["a"]));
  // @ts-expect-error: nor can it be opened as one.
  card.list("tags");
  // @ts-expect-error: nested contents are checked.
  card.set("steps", shared.list([shared.map({ name: "plain" })]));
  // @ts-expect-error: a snapshot is immutable.
  data.steps.pop();
  // @ts-expect-error: presence has a type.
  doc.presence.set({ name: 7 });
  const parts: [Connection, Store, Presence] = [connect(doc, ""), await storeInBrowser(doc, ""), doc.presence];
  const untyped: [Doc, SharedList, SharedMap] = [doc, doc.list("cards"), card];
  return [parts, untyped];
}

export function noSchema(doc = new Doc(), name = "") {
  doc
    .map(name)
    .list(name)
    .map(0)
    .set(name, shared.list([1]))
    .counter(name);
  doc.list(name).list(0).text(0).insert(0, snapshot(doc)[name].anything);
  doc.list(name).pushMap({ a: shared.text() }).flag("b");
  doc.presence.set(7);
  const data: [Card, [number, string]] = [doc.map(name).toJSON(), doc.list(name).toJSON()];
  return [data, doc.set(name), doc.counter(name), doc.flag(name), doc.text(name)];
}

export function anySchema<T extends object, K extends keyof T & string>(
  doc: Doc<T>,
  key: K,
  list: SharedList<T>,
  map: SharedMap<T>,
  value: T,
) {
  list.push(value);
  map.assign(value).set(key, value[key]);
  map.delete(key);
  const data: [T[], T, T[K] | undefined] = [list.toJSON(), map.toJSON(), map.get(key)];
  return [data, doc.list(key), doc.map(key), doc.counter(key), map.flag(key), list.map(0)];
}

export function passedHistory(doc: Doc) {
  const [text, history] = [doc.text("notes"), doc.keepHistory()];
  // @ts-expect-error: the option takes a history, not its options.
  collaborate(text, { history: { depth: 1 } });
  return [collaborate(text, { history }), useTextarea(text, { history })];
}

type Rect = { kind: "rect"; w: number; style: { fill: string } };
type Note = { kind: "note"; body: Schema.Text; tags?: string[] };

export function unions(doc: Doc<{ byId: Record<string, Rect | Note>; all: (Rect | Note)[] }>) {
  for (const shape of [doc.map("byId").map("id"), doc.list("all").map(0), doc.list("all").pushMap({ w: 1 })]) {
    shape.set("w", 2).set("kind", "note").set("body", shared.text()).assign({ w: 3 }).delete("w");
    shape.text("body").insert(0, "a");
    shape.map("style").set("fill", "red");
    exactly<string[]>()(shape.list("tags").toJSON(), true);
    exactly<number | undefined>()(shape.get("w"), true);
    exactly<"rect" | "note" | undefined>()(shape.get("kind"), true);
    exactly<Rect | Note>()(shape.toJSON(), true);
    // @ts-expect-error: no member has this key.
    shape.get("h");
    // @ts-expect-error: nor can it be deleted.
    shape.delete("h");
    // @ts-expect-error: or assigned.
    shape.assign({ h: 1 });
    // @ts-expect-error: the width is a number.
    shape.set("w", "wide");
    // @ts-expect-error: also in `assign`.
    shape.assign({ w: "wide" });
    // @ts-expect-error: a number is not a text.
    shape.text("w");
    // @ts-expect-error: a plain string would occupy the text's key.
    shape.set("body", "plain");
  }
}

export function genericShape<T extends Rect>(map: SharedMap<T>, rect: SharedMap<Rect>, untyped: SharedMap) {
  const others: [SharedMap, SharedMap<Rect>] = [rect, untyped];
  return [others, map.counter("w"), map.delete("w"), map.get("w")?.toFixed()];
}

export function extraArguments(doc: Doc, list: SharedList) {
  list.delete(0, 3);
  list.ids().forEach(list.delete, list);
  new Set(list.ids()).forEach(list.delete, list);
  // @ts-expect-error: a range starts at an index.
  list.delete("id", 3);
  doc.text("t").insert(0, "a", { bold: true });
}

export function listeners(doc: Doc, list: SharedList) {
  doc.on("change", (changes) => changes.map((it) => it.new));
  doc.on("change", (changes) => changes.map((it) => it.kind === "move"), { values: false });
  list.on((changes) => changes.map((it) => it.old));
  // @ts-expect-error: these changes have no values.
  list.on((changes) => changes.map((it) => it.old), { values: false });
}
