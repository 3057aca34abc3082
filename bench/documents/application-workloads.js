// Five applications. A seed varies their sizes by a quarter, and their keys, fields and edits.

/** @typedef {import("./application-libraries.js").Library} Library */
/** @typedef {(below: number) => number} Random */
/** @typedef {(root: any, doc: any) => void} Step One transaction. */

/**
 * The steps are drawn before the clock starts.
 *
 * @typedef {object} Application
 * @property {["map" | "list" | "text", string]} root The kind and the name of its top-level container.
 * @property {Step[]} [setup] Steps that are not measured. Another replica goes offline after them.
 * @property {Step[]} steps
 * @property {Step[]} [frames] Further steps, of which the slowest is reported.
 */

/** @param {Random} random @param {number} usual */
const about = (random, usual) => Math.round(usual * (0.75 + random(500) / 1_000));

/** @type {<T>(length: number, make: (index: number) => T) => T[]} */
const times = (length, make) => Array.from({ length }, (_, index) => make(index));

/** @param {Random} random @param {number} length */
const word = (random, length) => times(length, () => "etaoinshrdlucmfwyp"[random(18)]).join("");

/** @param {Random} random @param {number} words */
const sentence = (random, words) => times(1 + random(2 * words), () => word(random, 2 + random(7))).join(" ");

/** @type {Record<string, (library: Library, random: Random, scale: number) => Application>} */
export const applications = {
  whiteboard({ mapIn, setMap }, random, scale) {
    const idLength = 12 + random(25);
    const ids = times(about(random, 1_000 * scale), () => word(random, idLength));
    const numbers = ["x", "y", "width", "height", "angle", "opacity"].slice(0, 4 + random(3));
    /** @type {(count: number, frames: number) => Step[]} */
    const drag = (count, frames) => {
      const selection = times(count, () => ids[random(ids.length)]);
      const start = random(2_000);
      return times(frames, (frame) => (shapes) => {
        for (const id of selection) {
          const shape = mapIn(shapes, id);
          shape.set("x", start + frame * 1.5);
          shape.set("y", start - frame);
        }
      });
    };
    return {
      root: ["map", "shapes"],
      setup: ids.map((id) => {
        const fields = Object.fromEntries(numbers.map((name) => [name, random(20_000) / 10]));
        const style = { kind: ["rectangle", "ellipse", "note"][random(3)], fill: `#${random(1 << 24).toString(16)}` };
        return (shapes) => setMap(shapes, id, { ...fields, ...style });
      }),
      steps: times(70, () => drag(1, about(random, 60))).flat(),
      frames: drag(50, 300),
    };
  },

  kanban({ mapIn, move, pushMap, textIn }, random, scale) {
    const count = about(random, 300 * scale);
    const words = about(random, 20);
    /** @type {() => Step} */
    const add = () => {
      const fields = { title: sentence(random, 4), body: { text: sentence(random, words) }, column: 0, done: false };
      return (cards) => pushMap(cards, fields);
    };
    /** @type {() => Step} */
    const change = () => {
      const [index, to, column, typed] = [random(count), random(count), random(5), sentence(random, 2)];
      if (random(3) === 0) return (cards) => textIn(mapIn(cards, index), "body").insert(1, typed);
      return (cards) => {
        mapIn(cards, index).set("column", column);
        move(cards, index, to);
      };
    };
    return { root: ["list", "cards"], steps: [...times(count, add), ...times(3 * count, change)] };
  },

  spreadsheet({ mapIn, pushMap }, random, scale) {
    const count = about(random, 500 * scale);
    const columns = times(about(random, 20), () => word(random, 2 + random(4)));
    const value = () => (random(3) ? random(100_000) : word(random, 3 + random(8)));
    /** @type {() => Step} */
    const add = () => {
      const cells = Object.fromEntries(columns.map((column) => [column, value()]));
      return (rows) => pushMap(rows, cells);
    };
    /** @type {() => Step} */
    const change = () => {
      const [row, column, entered] = [random(count), columns[random(columns.length)], value()];
      return (rows) => mapIn(rows, row).set(column, entered);
    };
    return { root: ["list", "rows"], steps: [...times(count, add), ...times(count, change)] };
  },

  chat({ pushMap }, random, scale) {
    const users = times(about(random, 20), () => word(random, 4 + random(6)));
    const words = about(random, 8);
    return {
      root: ["list", "messages"],
      steps: times(about(random, 2_000 * scale), (index) => {
        const fields = { from: users[random(users.length)], at: 1.8e12 + index * 9_137, body: sentence(random, words) };
        return (messages) => pushMap(messages, fields);
      }),
    };
  },

  note({ newSession }, random, scale) {
    let length = 0;
    return {
      root: ["text", "note"],
      steps: times(about(random, 500 * scale), () => {
        const index = random(2) ? length : random(length + 1);
        const deleted = Math.min(length - index, random(20));
        const typed = sentence(random, 4);
        length += typed.length - deleted;
        return (note, doc) => {
          newSession(doc);
          note.delete(index, deleted);
          note.insert(index, typed);
        };
      }),
    };
  },
};
