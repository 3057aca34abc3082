// The board's document, and every operation on it.
//
// All cards are in one list, and a card's column is a field. With a list per column, a move would be a deletion and a
// copy: two concurrent moves would leave two cards, and concurrent typing would be lost with the original.

import { Doc, type Schema, type Snapshot, init, shared } from "quorate";
import { snapshot } from "quorate/snapshot";

export const COLUMNS = ["todo", "doing", "done"] as const;
export type Column = (typeof COLUMNS)[number];

/** The fields are optional: undoing a card's creation removes them, except those that others have edited. */
export interface Card {
  /** A plain value, so one of two concurrent moves wins. */
  column?: Column;
  title?: Schema.Text;
  notes?: Schema.Text;
  /** The IDs of the voters. Unlike a counter, a set counts a user once, however many tabs they vote in. */
  votes?: Schema.Set;
}

export interface User {
  id: string;
  name: string;
  hue: number;
  /** The ID of the card that has the user's focus. */
  card?: string;
}

/** A place on the board: before a card, or else at the end of the column. */
export interface Slot {
  column: Column;
  before?: string;
}

await init();
export const doc = new Doc<{ cards: Schema.List<Schema.Map<Card>> }, User>();
export const cards = doc.list("cards");
export const history = doc.keepHistory({ groupWithin: 500 });

export const columnOf = (card: Snapshot<Card>) => card.column ?? COLUMNS[0];

export function cardsIn(column: Column, all = snapshot(cards)) {
  return all.flatMap((card, index) => (columnOf(card) === column ? { id: all.ids[index], card } : []));
}

export function addCard(column: Column, title: string) {
  step(() => cards.pushMap({ column, title: shared.text(title), notes: shared.text(), votes: shared.set() }));
}

export function deleteCard(id: string) {
  step(() => cards.delete(id));
}

export function toggleVote(id: string, user: string) {
  const votes = cards.map(id).existing()?.setOf("votes");
  if (votes) step(() => (votes.has(user) ? votes.delete(user) : votes.add(user)));
}

export function moveCard(id: string, { column, before }: Slot) {
  // Someone may have deleted either card during the drag.
  const [from, next] = [cards.indexOf(id), before ? cards.indexOf(before) : -1];
  const card = cards.map(id).existing();
  if (!card) return;
  const gap = next < 0 ? cards.length : next;
  step(() => {
    if (card.get("column") !== column) card.set("column", column);
    cards.move(id, gap > from ? gap - 1 : gap);
  });
}

/** Moves a card by so many columns and rows, if the board goes on there. */
export function nudgeCard(id: string, right: number, down: number) {
  const own = columnOf(snapshot(cards.map(id)));
  const column = COLUMNS[COLUMNS.indexOf(own) + right];
  const rows = cardsIn(own);
  const row = rows.findIndex((each) => each.id === id) + down;
  if (column && rows[row]) moveCard(id, { column, before: cardsIn(column).filter((each) => each.id !== id)[row]?.id });
}

/** Makes an operation an undo step of its own. Only typing is grouped by time. */
function step(edit: () => void) {
  history.endGroup();
  doc.transact(edit);
  history.endGroup();
}
