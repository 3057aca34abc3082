// Stores the board in the browser, connects it to other tabs and the server, and says who is here.

import { storeInBrowser } from "quorate/indexeddb";
import { usePresence } from "quorate/react";
import { connectTabs } from "quorate/tabs";
import { connect } from "quorate/websocket";

import { type User, doc } from "./board";

const NAMES = ["Badger", "Crane", "Falcon", "Gecko", "Heron", "Koala", "Lynx", "Marten", "Otter", "Puffin", "Wren"];

export const me: User = JSON.parse((localStorage.kanbanUser ??= JSON.stringify(randomUser())));
doc.presence.set(me);
// Tabs that open together can each create a user, who would vote twice. They all take the one that was stored last.
addEventListener("storage", ({ key }) => {
  if (key === "kanbanUser") doc.presence.set(Object.assign(me, JSON.parse(localStorage.kanbanUser ?? "{}")));
});

await storeInBrowser(doc, "kanban");
connectTabs(doc, "kanban");
export const connection = connect(doc, `${location.origin.replace("http", "ws")}/sync/kanban`, {
  token: new URLSearchParams(location.search).get("token") ?? "",
});

export function showFocus(card?: string) {
  doc.presence.set({ ...me, card });
}

/** The other tabs and browsers. A schema does not check what they publish, so this does. */
export function useOthers() {
  const isValid = (user: User) => typeof user.name === "string" && typeof user.hue === "number";
  return [...usePresence(doc)].filter(([id, user]) => id !== doc.presence.id && isValid(user));
}

function randomUser(): User {
  const [id] = crypto.getRandomValues(new Uint32Array(1));
  return { id: id.toString(36), name: NAMES[id % NAMES.length], hue: id % 360 };
}
