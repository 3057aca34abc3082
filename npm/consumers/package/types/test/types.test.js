// The types of every entry, for strict programs with old and new compilers, with and without the DOM.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { complaints } from "../compile.js";

const { exports } = JSON.parse(await readFile("node_modules/quorate/package.json", "utf8"));

/** The entries whose types name the DOM's. */
const forEditors = ["./codemirror", "./textarea", "./react"];
/** The types of their peers need a recent compiler. */
const forRichText = ["./prosemirror", "./tiptap"];
const entries = Object.keys(exports).filter(
  (entry) => !/\.(wasm|json)$/.test(entry) && ![...forEditors, ...forRichText].includes(entry),
);

/** Those whose types name Node's own. */
const forNode = ["./server", "./directory", "./raft/node", "./replica/node"];

const importing = (entries) =>
  entries
    .map((entry, index) => `import * as entry${index} from "quorate${entry.slice(1)}";\nvoid entry${index};\n`)
    .join("");

const program = `
  import { Doc, GCounter, OrSet, init } from "quorate";
  import * as crdt from "quorate/crdt";
  import * as legacy from "quorate/legacy";
  await init();
  const doc = new Doc<{ todos: { title: string }[] }>();
  doc.list("todos").push({ title: "tent" });
  const title: string | undefined = doc.toJSON().todos?.[0]?.title;
  const bytes: Uint8Array = doc.encode();
  new OrSet({ node: 1 }).apply(new OrSet({ node: 2 }).deltaSince().bytes);
  const value: bigint = new GCounter({ node: 1 }).value;
  const imported = OrSet.decode(legacy.importSet("{}", { node: 1 }), { autoPrune: { retention: 1e6 } });
  const tombstones: number = imported.tombstoneCount + doc.tombstoneCount;
  const batch: string = legacy.writeBatch(legacy.readBatch(bytes));
  const counter: string = legacy.writePnCounter(legacy.readPnCounter("{}"));
  const small = new crdt.OrSet({ node: 3 });
  const added: string[] = [...small.merge(imported).added, ...imported.merge(small, 0).added, ...small];
  crdt.GCounter.decode(bytes).merge(new GCounter({ node: 1 }));
  // @ts-expect-error: the two kinds of counter do not merge.
  new GCounter({ node: 1 }).merge(new crdt.PnCounter({ node: 2 }));
  const theme: string | undefined = new crdt.LwwRegister({ node: 1 }).value;
  export const all = [added, theme, title, bytes, value, tombstones, batch, counter];
`;

const forPages = `
  export const send = (socket: WebSocket) => socket.send(doc.encode());
  export const save = (set: OrSet) => new Blob([doc.encode(), doc.version(), set.encode()]);
`;

/** A library also writes declarations, so each type that it infers needs a name outside the package. */
const library = `
  import { GCounter, OrSet, init, shared } from "quorate";
  import * as crdt from "quorate/crdt";
  import * as raft from "quorate/raft";
  declare module "quorate" { interface OrSet { isEmpty(): boolean } }
  export const open = (bytes: Uint8Array) => [OrSet.decode(bytes), GCounter.decode(bytes)];
  export const isEmpty = (bytes: Uint8Array) => OrSet.decode(bytes).isEmpty();
  export const openSmall = (bytes: Uint8Array) => [
    crdt.OrSet.decode(bytes), crdt.GCounter.decode(bytes), crdt.PnCounter.decode(bytes), crdt.LwwRegister.decode(bytes),
  ];
  export const helpers = shared;
  declare const once: <A extends unknown[], R>(call: (...all: A) => R) => (...all: A) => R;
  export const loaders = [once(init), once(crdt.init), once(raft.init)];
  export class Names extends OrSet { *[Symbol.iterator]() { yield* this.values(); } }
`;

/** The oldest supported compiler takes most of the time, so only the full tier repeats a program with it. */
const compilers = Number(process.env.QUORATE_EFFORT) >= 100 ? ["typescript-5.9", "typescript"] : ["typescript"];

for (const compiler of compilers) {
  test(`${compiler}, without the DOM`, async () => {
    assert.ok(entries.length > 8);
    const anywhere = entries.filter((entry) => !forNode.includes(entry));
    assert.equal(await complaints(compiler, importing(anywhere) + program, { types: [] }), "");
  });

  test(`${compiler}, with schemas and editors`, async () => {
    const schema = importing(forEditors) + (await readFile("schema.mts", "utf8"));
    assert.equal(await complaints(compiler, schema, { types: [], lib: ["es2022", "dom"] }), "");
  });

  test(`${compiler}, for a library`, async () => {
    const options = { noEmit: false, declaration: true, emitDeclarationOnly: true };
    assert.equal(await complaints(compiler, library, options), "");
  });

  test(`${compiler}, for Node`, async () => {
    assert.equal(await complaints(compiler, importing(entries) + program, { types: ["node"] }), "");
  });

  test(`${compiler}, for browsers`, async () => {
    const options = { types: [], lib: ["es2022", "dom"] };
    assert.equal(await complaints(compiler, program + forPages, options), "");
  });
}

test("the hosts of tags have strict types", async () => {
  const hosts = `
    import { IndexedDbStorage, PortTransport, TagHost, TagTabs, type TagChange } from "quorate/replica/browser";
    import { TagProcess } from "quorate/replica/node";
    const tabs = await TagTabs.open("mail");
    tabs.subscribe((changes) => changes?.map(({ isPresent }: TagChange) => isPresent));
    // @ts-expect-error: after another tab has taken over, there is no list of changes.
    tabs.subscribe((changes) => changes.length);
    const [storage, transport] = [await IndexedDbStorage.open("a"), new PortTransport(new BroadcastChannel("all"))];
    const host = await TagHost.open({ group: "mail", id: 1, members: [1], storage, transport });
    // @ts-expect-error: a group needs a name.
    await TagHost.open({ id: 1, members: [1], storage, transport });
    const member = await TagProcess.open({ group: "mail", id: 1, peers: { 2: "ws://b" }, dir: "a", secret: "" });
    export const tags: string[][] = [await tabs.of("a"), host.of("a"), member.objects()];
    export const edits: Promise<void>[] = [tabs.add("a", "b"), host.remove("a", "b"), member.whenReplicated()];
    export const ids: number[] = [member.port, ...host.lacking(), ...member.stability().waitingFor];
  `;
  assert.equal(await complaints("typescript", hosts, { types: ["node"], lib: ["es2022", "dom"] }), "");
});

test("each kind of state machine gives a node its types", async () => {
  const machines = `
    import { PortTransport, RaftHost, type ManagedStateMachine } from "quorate/raft/browser";
    import { RaftNode, type StateMachine } from "quorate/raft/node";
    import { checkMachine } from "quorate/simulation";
    const options = { id: 1, peers: {}, dir: "data", secret: "" };
    class Managed implements ManagedStateMachine<number, number> {
      state = { count: 0 };
      apply(by: number) { return (this.state.count += by); }
    }
    class Own implements StateMachine<string, boolean> {
      private state = "";
      apply(word: string) { return this.state === word; }
      snapshot() { return new Uint8Array(); }
      async restore() {}
    }
    const managed = await RaftNode.open({ ...options, machine: new Managed() });
    const own = await RaftNode.open({ ...options, machine: new Own() });
    export const results: [number, boolean] = [await managed.propose(1), await own.propose("a")];
    // @ts-expect-error: the commands are numbers.
    await managed.propose("a");
    await RaftNode.create({ ...options, machine: { state: { sum: 0 }, apply() { this.state.sum += 1; } } });
    await RaftNode.open({ ...options, machine: { apply() {}, snapshot: async () => new Uint8Array(), restore() {} } });
    // @ts-expect-error: it has neither a state nor a snapshot.
    await RaftNode.create({ ...options, machine: { apply() {} } });
    const transport = new PortTransport(new BroadcastChannel("all"), { group: "jobs" });
    await RaftHost.open({ id: 1, machine: new Managed(), storage: null!, transport });
    await checkMachine({ machine: () => new Managed(), commands: () => 1 });
  `;
  assert.equal(await complaints("typescript", machines, { types: ["node"], lib: ["es2022", "dom"] }), "");
});

test("ProseMirror and Tiptap", async () => {
  const richText = `${program}
    import { Editor } from "@tiptap/core";
    import type { Command } from "prosemirror-state";
    import { collaborate, readNode, undo, writeNode } from "quorate/prosemirror";
    import { Collaboration } from "quorate/tiptap";
    const text = new Doc().text("body");
    const editor = new Editor({ extensions: [Collaboration.configure({ text, presence: doc.presence })] });
    editor.chain().undo().redo().run();
    editor.registerPlugin(collaborate(text, { groupWithin: 0 }));
    writeNode(text, readNode(text, editor.schema));
    export const command: Command = undo;
    // @ts-expect-error: a name is not a text.
    Collaboration.configure({ text: "body" });
  `;
  assert.equal(await complaints("typescript", richText, { types: [], lib: ["es2023", "dom"] }), "");
});

test("the code of an error can be compared with every documented code", async () => {
  const reference = await readFile("node_modules/quorate/docs/reference/errors.md", "utf8");
  const codes = [...reference.slice(reference.indexOf("### General")).matchAll(/^\| `([a-z-]+)` \|/gm)];
  assert.ok(codes.length > 0);
  const program = `
    import type { QuorateError } from "quorate";
    export const compare = (error: QuorateError) => [${codes.map(([, code]) => `error.code === "${code}"`)}];
    // @ts-expect-error: there is no such code.
    export const mistyped = (error: QuorateError) => error.code === "no-leder";
  `;
  assert.equal(await complaints("typescript", program), "");
});

test("a document is freed where its block ends", async () => {
  const using = `${program}\n{ using doc = new Doc(); doc.set("names"); }`;
  for (const lib of [["es2022", "esnext.disposable"], ["esnext"]]) {
    assert.equal(await complaints("typescript-5.9", using, { types: [], lib }), "");
  }
});

test("an option may be `undefined`", async () => {
  const options = `
    import { Doc } from "quorate";
    import { storeInBrowser } from "quorate/indexeddb";
    const doc = new Doc();
    doc.keepHistory({ depth: undefined });
    await storeInBrowser(doc, "trip", { onError: undefined });
  `;
  assert.equal(await complaints("typescript", options), "");
});

test("a mistake is noticed", async () => {
  const wrong = `${program}\nnew Doc().list(7);`;
  assert.match(await complaints("typescript", wrong, { types: [], lib: ["es2023"] }), /TS2345/);
});
