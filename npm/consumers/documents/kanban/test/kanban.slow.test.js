// The kanban example, type-checked and built as its README says, in several tabs and browsers.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";
import { after, test } from "node:test";

import { chromium } from "playwright-core";
import { Doc, init, shared } from "quorate";
import { connect } from "quorate/websocket";
import { WebSocket } from "ws";

const token = "sixteen letters!";

const filter = (path) => !["node_modules", "dist", "documents"].includes(basename(path));
await cp(join(process.env.QUORATE_ROOT, "npm/examples/kanban"), "example", { recursive: true, filter });
execFileSync("npm", ["run", "build"], { cwd: "example", encoding: "utf8" });
await init();
const browser = await chromium.launch({ executablePath: process.env.CHROME });
after(() => browser.close());

async function serve(dir, port) {
  const env = { ...process.env, TOKEN: token, DIR: dir, PORT: `${port}` };
  const child = spawn(process.execPath, ["server.js"], {
    cwd: "example",
    env,
    timeout: 300_000,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  const [line] = await Promise.race([once(createInterface(child.stdout), "line"), exited]);
  return { url: new URL(line), stop: () => child.kill("SIGKILL") && exited };
}

/** Starts the server. A client in Node replaces its first cards by these. */
async function start(t, titles) {
  const dir = await mkdtemp(join(tmpdir(), "quorate-"));
  let server = await serve(dir, 0);
  const [{ url }, doc, errors] = [server, new Doc(), []];
  const connection = connect(doc, `ws://${url.host}/sync/kanban`, { token, WebSocket });
  t.after(async () => {
    connection.close();
    for (const context of browser.contexts()) await context.close();
    await server.stop();
    await rm(dir, { recursive: true });
    assert.deepEqual(errors, []);
  });
  await connection.synced;
  assert.equal(doc.list("cards").length, 6);
  doc.list("cards").clear();
  for (const title of titles) doc.list("cards").pushMap({ column: "todo", title: shared.text(title) });
  await connection.saved;
  return {
    doc,
    url,
    stop: () => server.stop(),
    restart: async () => (server = await serve(dir, url.port)),
    async open(context) {
      const page = (await context.newPage()).on("pageerror", (error) => errors.push(error));
      await page.goto(url.href);
      return page;
    },
  };
}

/** Waits until every page shows this board, written as "a,b|c|". */
async function show(pages, expected) {
  const read = (wanted) => {
    const titles = (column) => [...column.querySelectorAll("[name=title]")].map(({ value }) => value);
    const board = [...document.querySelectorAll("section")].map(titles).join("|");
    return wanted ? board === wanted : board;
  };
  for (const page of pages) {
    await page.waitForFunction(read, expected).catch(async () => assert.equal(await page.evaluate(read), expected));
  }
}

async function add(page, title) {
  await page.getByLabel("Add a card").first().fill(title);
  await page.keyboard.press("Enter");
}

const first = (page, label) => page.getByLabel(label).first();

test("offline moves, typing and votes merge into one card", async (t) => {
  const board = await start(t, ["tent"]);
  const [own, other] = [await browser.newContext(), await browser.newContext()];
  const pages = [await board.open(own), await board.open(own), await board.open(other)];
  const [ada, tab, bob] = pages;
  await show(pages, "tent||");
  await add(tab, "stove");
  await show(pages, "tent,stove||");
  await first(ada, "Title").focus();
  await bob.locator(".card .avatar").waitFor();
  await bob.evaluate(() => navigator.serviceWorker.ready);

  await board.stop();
  for (const context of [own, other]) await context.setOffline(true);
  await bob.getByText("Offline").waitFor();
  await ada.keyboard.type(" ⛺");
  await first(bob, "Title").press("Home");
  await bob.keyboard.type("big ");
  for (const page of [ada, bob]) {
    await first(page, "Vote").click();
    await first(page, "Move").dragTo(page.getByLabel("Done"));
  }
  await show([ada, tab], "stove||tent ⛺");
  await bob.reload();
  await show([bob], "stove||big tent");

  await board.restart();
  for (const context of [own, other]) await context.setOffline(false);
  await show(pages, "stove||big tent ⛺");
  await bob.getByText("Online").waitFor();
  await tab.getByRole("button", { name: "Vote (2)", pressed: true }).waitFor();

  await ada.getByLabel("Delete").last().click();
  await add(bob, "lamp");
  await show(pages, "stove,lamp||");
  await ada.getByLabel("Undo").click();
  await show(pages, "stove,lamp||big tent ⛺");
});

test("tabs that each create a user at the same time end up with one", async (t) => {
  const board = await start(t, ["tent"]);
  const context = await browser.newContext();
  const early = await board.open(context);
  await show([early], "tent||");
  // The second tab does not see what the first has stored.
  await early.evaluate(() => localStorage.clear());
  const late = await board.open(context);
  const stored = await (await late.waitForFunction(() => localStorage.kanbanUser)).jsonValue();
  await early.waitForFunction((user) => localStorage.kanbanUser === user, stored);
  await first(late, "Vote").click();
  await early.getByRole("button", { name: "Vote (1)", pressed: true }).waitFor();
});

test("cards move by keyboard and by touch, and typing goes on in a card that someone moves", async (t) => {
  const board = await start(t, ["ad", "x"]);
  const page = await board.open(await browser.newContext({ hasTouch: true, viewport: { width: 390, height: 844 } }));
  await first(page, "Move").focus();
  for (const [key, expected] of Object.entries({
    ArrowDown: "x,ad||",
    ArrowUp: "ad,x||",
    ArrowRight: "x|ad|",
    ArrowLeft: "ad,x||",
  })) {
    await page.keyboard.press(key);
    await show([page], expected);
  }
  const session = await page.context().newCDPSession(page);
  for (const [type, label] of Object.entries({ touchStart: "Move", touchMove: "Done" })) {
    const { x, y } = await first(page, label).boundingBox();
    await session.send("Input.dispatchTouchEvent", { type, touchPoints: [{ x: x + 15, y: y + 15 }] });
  }
  await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  await show([page], "x||ad");
  await page.keyboard.press("ControlOrMeta+z");
  await show([page], "ad,x||");

  await first(page, "Title").press("End");
  for (const key of ["ArrowLeft", "b"]) await page.keyboard.press(key);
  await changed(board.doc, () => board.doc.list("cards").get(0).title === "abd");
  board.doc.list("cards").map(0).set("column", "doing");
  await show([page], "x|abd|");
  await page.keyboard.press("c");
  await show([page], "x|abcd|");
});

test("a tab that is reloaded, or closed and opened again, reuses its replica ID", async (t) => {
  const { doc, url } = await start(t, []);
  let page = await browser.newPage();
  const sizes = [];
  for (let visit = 0; visit < 5; visit++) {
    if (visit % 2 === 1) {
      await page.close();
      page = await browser.newPage();
    }
    const isId = ({ payload }) => /^n\d/.test(`${payload}`);
    const lent =
      visit > 0 && page.waitForEvent("websocket").then((socket) => socket.waitForEvent("framereceived", isId));
    await page.goto(url.href);
    await lent;
    await show([page], `${[...sizes.keys()]}||`);
    await add(page, `${visit}`);
    await changed(doc, () => doc.list("cards").length > visit);
    sizes.push(doc.version().length);
  }
  assert.ok(sizes.at(-1) <= sizes[0] + 2, `bytes of the version after each visit: ${sizes}`);
});

/** Resolves once the document satisfies a condition. */
function changed(doc, holds) {
  return new Promise((resolve) => {
    const check = () => holds() && resolve();
    doc.on("change", check);
    check();
  });
}
