// A seeded test that mixes renders, switches, remounts and resets with typing and remote edits.

import * as commands from "@codemirror/commands";
import { Doc } from "quorate";
import { undo } from "quorate/codemirror";
import { useTextarea } from "quorate/react";
import { createElement as h, useLayoutEffect } from "react";

import { Editor, endDelay, viewIn } from "./components.js";
import { equal, withStoppedClock } from "./editors.js";
import { generator } from "./random.js";
import { newRoot, step } from "./react.js";

function Form({ kind, text, options, late, value }) {
  useLayoutEffect(() => void late?.(), [late]);
  return h("form", { action: async () => {} }, h(kind, { ref: useTextarea(text, options), defaultValue: value }));
}

/** How to drive each kind of editor. `disturbances` must not change any text. */
function driverOf(kind, element) {
  const [view, field] = [() => viewIn(element), () => element.querySelector(kind)];
  if (kind === "codemirror") {
    return {
      shown: () => `${view().state.doc}`,
      type: (from, to, insert) => view().dispatch({ changes: { from, to, insert }, userEvent: "input.type" }),
      undo: () => undo(view()),
      disturbances: ["undo", "redo", "undoSelection"].map((name) => () => commands[name](view())),
    };
  }
  return {
    shown: () => field().value,
    type(from, to, insert) {
      field().focus();
      field().setSelectionRange(from, to);
      document.execCommand("insertText", false, insert);
    },
    undo: () => field().dispatchEvent(new InputEvent("beforeinput", { inputType: "historyUndo" })),
    disturbances: [
      () => field().form.reset(),
      () => field().form.requestSubmit(),
      () => [field().blur(), (field().value = "junk"), field().focus()],
    ],
  };
}

/** Two texts, their replicas on another device, and a plain string for each. */
function worldOf(random) {
  const [mine, theirs, model] = [new Doc(), new Doc(), { one: "", two: "" }];
  mine.on("update", (update, origin) => origin === "peer" || theirs.apply(update, "peer"));
  theirs.on("update", (update, origin) => origin === "peer" || mine.apply(update, "peer"));
  let count = 0;
  /** Applies a random edit to the model, and returns it. */
  const plan = (name) => {
    const from = random(model[name].length + 1);
    const to = Math.min(model[name].length, from + random(2));
    const insert = String.fromCharCode(0x4e00 + count++);
    model[name] = model[name].slice(0, from) + insert + model[name].slice(to);
    return [from, to, insert];
  };
  const remote = (name) => {
    const [from, to, insert] = plan(name);
    theirs.text(name).splice(from, to - from, insert);
  };
  return { mine, theirs, model, plan, remote };
}

/** After every step, both replicas and the editor equal strings that only typing and remote edits have changed. */
export const followsTheModel = (kind, seed) =>
  withStoppedClock(async () => {
    const [random, [element, renderRoot]] = [generator(seed), newRoot()];
    const pick = (all) => all[random(all.length)];
    const [{ mine, theirs, model, plan, remote }, driver] = [worldOf(random), driverOf(kind, element)];
    // Without `onChange` the component writes its value at once, and with it after a delay.
    const onChange = seed % 2 ? () => {} : undefined;
    const options = seed % 4 < 2 ? { groupWithin: 0 } : { history: mine.keepHistory() };
    let [name, key, past] = ["one", 0, []];
    const render = (value = model[name], late = undefined) => {
      const props = { key, text: mine.text(name), options, late, value };
      return renderRoot(kind === "codemirror" ? h(Editor, { ...props, onChange }) : h(Form, { ...props, kind }));
    };
    const renderLate = () => render(model[name], () => remote(name));
    const type = () => step(() => driver.type(...plan(name)));
    const actions = {
      type,
      remote: () => step(() => remote(pick(["one", "two"]))),
      render: () => pick([render, renderLate])(),
      renderOldValue: () => render(pick(past.slice(-6))),
      switch: () => [(name = name === "one" ? "two" : "one"), actions.render()][1],
      remount: () => [key++, (past = []), actions.render()][2],
      disturb: () => step(pick(driver.disturbances)),
      endDelay,
      async typeAndUndo() {
        const before = model[name];
        await type();
        if (options.history) [key, past] = [key + 1, []];
        await render();
        await step(driver.undo);
        model[name] = before;
      },
    };
    await render();
    for (let index = 0; index < 30; index++) {
      past.push(model[name]);
      const action = pick(Object.keys(actions));
      await actions[action]();
      const contents = [mine, theirs].map((doc) => ({ one: `${doc.text("one")}`, two: `${doc.text("two")}` }));
      equal([contents, driver.shown()], [[model, model], model[name]], `seed ${seed}, step ${index}, ${action}:`);
    }
    await renderRoot(null);
  });
