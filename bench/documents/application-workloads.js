// Seven applications. A seed varies their sizes by a quarter, and their depths, keys, fields and edits.

/** @typedef {import("./application-libraries.js").Library} Library */
/** @typedef {(below: number) => number} Random */
/** @typedef {(root: any, doc: any) => void} Step One transaction. */

/**
 * The steps are drawn before the clock starts.
 *
 * @typedef {object} Application
 * @property {["map" | "list" | "text", string]} root The kind and the name of its top-level container.
 * @property {Step[]} [setup] Steps that are not measured. With `frames`, another replica goes offline after them.
 * @property {Step[]} steps
 * @property {Step[]} [frames] Further steps, of which the slowest is reported.
 * @property {boolean} [hasListeners] Whether the author and the receiver listen to changes.
 * @property {boolean} [hasHistory] Whether the author keeps an undo history.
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

  outliner({ listIn, move, pushMap, textIn }, random, scale) {
    const [count, levels] = [about(random, 600 * scale), 5 + random(3)];
    const [title, done, children] = times(3, (index) => word(random, 3 + random(8)) + index);
    // With this many children for each node, the last level is reached.
    const fanOut = Math.ceil(count ** (1 / levels));
    /** The containers of each node, as its view would keep them. @type {{ map: any, text: any, list: any }[]} */
    const nodes = [];
    /** @type {(index: number) => Step} */
    const add = (index) => {
      const fields = { [title]: { text: sentence(random, 2) }, [done]: false, [children]: /** @type {[]} */ ([]) };
      return (root) => {
        const map = pushMap(index < fanOut ? root : nodes[Math.floor(index / fanOut) - 1].list, fields);
        nodes[index] = { map, text: textIn(map, title), list: listIn(map, children) };
      };
    };
    /** @type {() => Step[]} */
    const change = () => {
      const [index, parent] = [random(count), random(Math.floor(count / fanOut) - 1)];
      const [kind, from, to] = [random(4), random(fanOut), random(fanOut)];
      if (kind === 0) return [() => nodes[index].map.set(done, true)];
      if (kind === 1) return [() => move(nodes[parent].list, from, to)];
      const typed = [...` ${word(random, 2 + random(7))}`];
      return typed.map((character) => () => nodes[index].text.insert(nodes[index].text.length, character));
    };
    const steps = [...times(count, add), ...times(count, change).flat()];
    return { root: ["list", "outline"], steps, hasListeners: true, hasHistory: true };
  },

  game({ mapIn, setMap }, random, scale) {
    const keyLength = about(random, 36);
    const zones = times(random(3), () => word(random, keyLength));
    const ids = times(about(random, 200 * scale), () => word(random, keyLength));
    const enter = (/** @type {any} */ world, depth = zones.length) => zones.slice(0, depth).reduce(mapIn, world);
    /** @type {(id: string) => Step} */
    const spawn = (id) => {
      const fields = { x: random(4_000), y: random(4_000), health: 100, kind: word(random, 5) };
      return (world) => setMap(enter(world), id, fields);
    };
    /** @type {() => Step} */
    const tick = () => {
      const moves = times(8, () => ({ id: ids[random(ids.length)], x: random(4_000), y: random(4_000) }));
      const born = word(random, keyLength);
      const [[dead], add] = [ids.splice(random(ids.length), 1, born), spawn(born)];
      return (world, doc) => {
        const entities = enter(world);
        for (const { id, x, y } of moves) {
          const entity = mapIn(entities, id);
          entity.set("x", x);
          entity.set("y", y);
        }
        entities.delete(dead);
        add(world, doc);
      };
    };
    return {
      root: ["map", "world"],
      setup: [...zones.map((zone, depth) => (world) => setMap(enter(world, depth), zone, {})), ...ids.map(spawn)],
      steps: [spawn("player"), ...times(about(random, 400 * scale), tick)],
      hasListeners: true,
    };
  },
};
