// Tests of the hooks, under StrictMode.

import { Doc, shared } from "quorate";
import {
  useConnectionState,
  useConnectionStatus,
  useHistory,
  usePresence,
  useSnapshot,
  useTextarea,
} from "quorate/react";
import { connect } from "quorate/websocket";
import { StrictMode, act, createElement as h, memo } from "react";
import { createRoot } from "react-dom/client";
import { renderToString } from "react-dom/server";

import { equal, textOf } from "./editors.js";

globalThis.IS_REACT_ACT_ENVIRONMENT = true;

export const step = (body) => act(async () => void body());

export function newRoot() {
  const element = document.body.appendChild(document.createElement("div"));
  const root = createRoot(element);
  return [element, (tree) => step(() => root.render(h(StrictMode, null, tree)))];
}

export const hooks = {
  async "renders only the card that changed"() {
    const [doc, rendered, [element, render]] = [new Doc(), new Set(), newRoot()];
    for (const title of "abc") doc.list("cards").pushMap({ title: shared.text(title) });
    const Card = memo(({ card }) => rendered.add(card.title) && card.title);
    function Board() {
      const cards = useSnapshot(doc.list("cards"));
      return cards.map((card, index) => h(Card, { card, key: cards.ids[index] }));
    }
    await render(h(Board));
    rendered.clear();
    await step(() => doc.list("cards").map(1).text("title").insert(1, "!"));
    await step(() => doc.list("cards").move(0, 2));
    equal([element.textContent, [...rendered]], ["b!ca", ["b!"]]);
  },

  async "follows its text when that is swapped, and lets go when it unmounts"() {
    const [[, one], [, other], [element, render]] = [textOf("one"), textOf("other"), newRoot()];
    const Field = ({ doc }) =>
      h("p", null, useSnapshot(doc.text("t")), h("input", { ref: useTextarea(doc.text("t")) }));
    await render(h(Field, { doc: one }));
    await render(h(Field, { doc: other }));
    const input = element.querySelector("input");
    input.focus();
    await step(() => document.execCommand("insertText", false, "s"));
    equal([element.textContent, `${one.text("t")}`], ["others", "one"]);
    // Rendering again has not replaced the binding and its history.
    await step(() => input.dispatchEvent(new InputEvent("beforeinput", { inputType: "historyUndo" })));
    await render(null);
    other.text("t").clear();
    equal(input.value, "other");
  },

  async "reports unsaved edits from before and after mounting, but none on a server"() {
    const [[, edited], empty, [element, render]] = [textOf("a"), new Doc(), newRoot()];
    class NeverOpens {
      close() {}
    }
    const [one, other] = [edited, empty].map((doc) => connect(doc, "", { WebSocket: NeverOpens }));
    function Status({ connection }) {
      const { status, hasUnsavedEdits } = useConnectionState(connection);
      return `${status} ${hasUnsavedEdits}`;
    }
    equal(renderToString(h(Status, { connection: one })), "closed false");
    for (const [action, expected] of [
      [() => render(h(Status)), "closed false"],
      [() => render(h(Status, { connection: one })), "connecting true"],
      [() => render(h(Status, { connection: other })), "connecting false"],
      [() => step(() => empty.counter("c").add()), "connecting true"],
      [() => step(() => [one, other].map((connection) => connection.close().catch(() => {}))), "closed true"],
    ]) {
      await action();
      equal(element.textContent, expected);
    }
  },

  async "reports the document, presence and history, also on a server"() {
    const [[text, doc], [element, render]] = [textOf("a"), newRoot()];
    const history = doc.keepHistory();
    const Status = () =>
      `${[useSnapshot(doc).t, ...usePresence(doc).values(), useHistory(history).canUndo, useConnectionStatus(null)]}`;
    await render(h(Status));
    await step(() => text.insert(1, "b"));
    await step(() => doc.presence.set("Ada"));
    equal([element.textContent, renderToString(h(Status))], ["ab,Ada,true,closed", "ab,false,closed"]);
  },
};
