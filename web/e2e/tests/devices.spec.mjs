// The page of documents: three devices, links, and the visitor's own documents.
import { readFile } from "node:fs/promises";
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "@playwright/test";
import { scenario } from "../fleet.mjs";
import { DIST, serve } from "../serve.mjs";
import { BOTH, CI } from "./tags.mjs";

const NOTE = "Meet at the lake Friday.";
/** The address of opened files, which is too short to hold any of their contents. */
const VISIT = /^#f1\.\w{1,7}$/;

const device = (page, name) => page.getByRole("region", { name, exact: true });
const note = (page, name) => page.getByLabel(`Text on ${name}`);
const choose = (page, ...files) => page.getByLabel("Drop a saved document").setInputFiles(files);

/** Opens the example without its script, by a released link that has no steps. */
async function openUntouched(page) {
  await page.goto("/#d1.AA");
  await expect(note(page, "Tablet")).toHaveValue(NOTE);
}

async function typeAt(page, name, offset, text) {
  await expect(note(page, name)).toBeVisible();
  await note(page, name).focus();
  await note(page, name).evaluate((field, at) => field.setSelectionRange(at, at), offset);
  await page.keyboard.type(text);
}

async function expectEverywhere(page, text) {
  for (const name of ["Phone", "Laptop", "Tablet"]) await expect(note(page, name)).toHaveValue(text);
}

async function save(page, name) {
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: /^Save the/ }).click();
  return { name, mimeType: "application/octet-stream", buffer: await readFile(await (await download).path()) };
}

test("the script plays without the cluster's code, and ends with the rule that decided", BOTH, async ({ page }) => {
  await page.context().route(/quorate-(web|engine|workbench)/, (route) => route.abort());
  await page.goto("/");
  await page.getByRole("link", { name: "Open the three devices" }).click();
  await note(page, "Tablet").scrollIntoViewIfNeeded();
  await expect(page.getByText("Tablet holds back pruning.")).toBeVisible();
  await expect(page.getByText("both edits are kept")).toBeVisible();
  await expect(page.getByText("All devices agree")).toBeVisible();
  await expectEverywhere(page, await note(page, "Tablet").inputValue());
  expect(new URL(page.url()).hash).toBe("");
});

test("offline edits and an undo merge, by keyboard, and the link reproduces them", CI, async ({ page }) => {
  await openUntouched(page);
  await page.getByRole("switch", { name: "Tablet is online" }).press("Space");
  await typeAt(page, "Tablet", 0, "<b>😀 ");
  await typeAt(page, "Phone", NOTE.length, " Oops");
  await expect(note(page, "Laptop")).toHaveValue(`${NOTE} Oops`);
  await device(page, "Phone").getByLabel("Add an item").fill("Rope");
  await page.keyboard.press("Enter");
  await device(page, "Laptop").getByRole("checkbox", { name: "Rope" }).press("Space");
  await typeAt(page, "Laptop", 0, "x");
  await page.keyboard.press("ControlOrMeta+z");
  await page.getByRole("button", { name: "Reconnect Tablet" }).press("Enter");
  await expectEverywhere(page, `<b>😀 ${NOTE} Oops`);
  await expect(page.getByText("All devices agree")).toBeVisible();

  await expect(async () => {
    const other = await page.context().newPage();
    await other.goto(page.url());
    await expect(other.getByText("All devices agree")).toBeVisible({ timeout: 10_000 });
    await expectEverywhere(other, `<b>😀 ${NOTE} Oops`);
    await expect(device(other, "Tablet").getByRole("checkbox", { name: "Rope" })).toBeChecked();
  }).toPass();
});

test("the Copy button copies the code without its output", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.goto("/documents.html");
  await page.locator(".listing").getByRole("button", { name: "Copy" }).click();
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toMatch(/^import .*toString\(\)\);$/s);
});

test("typed text survives a reload at any moment, and a visit to the dashboard", CI, async ({ page }) => {
  await openUntouched(page);
  await typeAt(page, "Phone", 0, "Two sentences. Typed without a pause. ");
  await device(page, "Laptop").getByLabel("Add an item").fill("Half an it");
  await page.reload();
  await expectEverywhere(page, `Two sentences. Typed without a pause. ${NOTE}`);
  await expect(device(page, "Laptop").getByLabel("Add an item")).toHaveValue("Half an it");

  // The worker never sees this key, because the page reloads in the same task.
  const loaded = page.waitForEvent("load");
  await note(page, "Tablet").evaluate((field) => {
    field.value += "!";
    location.reload();
  });
  await loaded;
  await expectEverywhere(page, `Two sentences. Typed without a pause. ${NOTE}!`);

  await page.getByRole("link", { name: "Dashboard" }).click();
  await page.getByRole("link", { name: "Open the three devices" }).click();
  await expectEverywhere(page, `Two sentences. Typed without a pause. ${NOTE}!`);
});

test("a double click on Reconnect does not press what moves under the pointer", async ({ page }) => {
  await openUntouched(page);
  await page.getByRole("button", { name: "Disconnect Tablet" }).click();
  await typeAt(page, "Tablet", 0, "Mine. ");
  await page.getByRole("button", { name: "Reconnect Tablet" }).dblclick({ delay: 120 });
  await expectEverywhere(page, `Mine. ${NOTE}`);
  await expect(page.getByText("All devices agree")).toBeVisible();
});

test("a reload keeps an opened file and its edits, which never enter the address", async ({ page }) => {
  await openUntouched(page);
  await choose(page, await save(page, "trip"));
  await expect(page.getByText("Opened trip")).toBeVisible();
  await device(page, "Phone").getByRole("button", { name: "Open text" }).click();
  await typeAt(page, "Phone", 0, "Secret. ");
  await expect(note(page, "Tablet")).toHaveValue(`Secret. ${NOTE}`);
  await page.reload();
  await expect(page.getByText("Opened trip")).toBeVisible();
  await expectEverywhere(page, `Secret. ${NOTE}`);
  expect(new URL(page.url()).hash).toMatch(VISIT);
});

test("Back undoes opening a file, opening another, and starting over", async ({ page }) => {
  await openUntouched(page);
  const file = await save(page, "first");
  await typeAt(page, "Phone", 0, "Example. ");
  await expectEverywhere(page, `Example. ${NOTE}`);
  for (const name of ["first", "second"]) {
    await choose(page, { ...file, name });
    await expect(page.getByText(`Opened ${name}`)).toBeVisible();
    await device(page, "Phone").getByRole("button", { name: "Open text" }).click();
    await typeAt(page, "Phone", 0, `${name}. `);
    await expectEverywhere(page, `${name}. ${NOTE}`);
  }
  await page.getByRole("button", { name: "Start over" }).click();
  await expect(page.getByText("Opened second")).toBeHidden();
  for (const typed of ["second", "first", "Example"]) {
    await page.goBack();
    await expectEverywhere(page, `${typed}. ${NOTE}`);
  }
  await page.goForward();
  await expectEverywhere(page, `first. ${NOTE}`);
});

test("keys that follow a long paste appear in order", async ({ page }) => {
  const pasted = "A long text. ".repeat(430);
  await openUntouched(page);
  await typeAt(page, "Phone", NOTE.length, "");
  await page.keyboard.insertText(pasted);
  await page.keyboard.type("END", { delay: 100 });
  await expectEverywhere(page, `${NOTE}${pasted}END`);
});

test("a reload keeps a word that is being composed, and what has arrived meanwhile", async ({ page }) => {
  const keyboard = await page.context().newCDPSession(page);
  const compose = (text) => keyboard.send("Input.imeSetComposition", { text, selectionStart: 1, selectionEnd: 1 });
  await page.goto("/documents.html");
  await expect(note(page, "Phone")).toHaveValue(NOTE);
  await typeAt(page, "Phone", 0, "");
  await compose("ほ");
  await expect(page).toHaveURL(/#d1\./);
  await page.reload();
  await expect(note(page, "Laptop")).toHaveValue(/^ほMeet/);

  await openUntouched(page);
  await page.getByRole("switch", { name: "Laptop is online" }).click();
  await typeAt(page, "Laptop", 0, "OK. ");
  await typeAt(page, "Phone", 4, "");
  await compose("に");
  await page.getByRole("switch", { name: "Laptop is online" }).dispatchEvent("click");
  await expect(page.getByText("All devices agree")).toBeVisible();
  await page.reload();
  await expectEverywhere(page, "OK. Meetに at the lake Friday.");
});

test("deleting a row keeps the keyboard's place, and a double click deletes one row", async ({ page }) => {
  const remove = (item) => device(page, "Phone").getByRole("button", { name: `Delete ${item}` });
  await openUntouched(page);
  await remove("Tent").dblclick({ delay: 120 });
  await expect(page.getByText("All devices agree")).toBeVisible();
  await expect(device(page, "Tablet").getByRole("checkbox")).toHaveCount(2);
  await page.keyboard.press("Tab");
  await remove("Stove").press("Enter");
  await expect(remove("Coffee")).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(device(page, "Phone").getByLabel("Add an item")).toBeFocused();
});

test("every device shows all of a long list, and Back undoes starting over", async ({ page }) => {
  await openUntouched(page);
  for (const item of ["Rope", "Lamp"]) {
    await device(page, "Phone").getByLabel("Add an item").fill(item);
    await page.keyboard.press("Enter");
  }
  await expect(device(page, "Laptop").getByText("Lamp")).toBeAttached();
  for (const name of ["Phone", "Laptop"]) {
    await expect(device(page, name).getByText("Tent")).toBeInViewport({ ratio: 0.9, timeout: 5_000 });
    await expect(device(page, name).getByLabel("Add an item")).toBeInViewport({ ratio: 0.9, timeout: 5_000 });
  }
  await expect(page).toHaveURL(/#d1\..{20}/);
  await page.getByRole("button", { name: "Start over" }).click();
  await expect(device(page, "Phone").getByText("Rope")).toBeHidden();
  await page.goBack();
  await expect(device(page, "Phone").getByText("Rope")).toBeVisible();
});

test("an update does not replace a value that is being typed", async ({ page }) => {
  await openUntouched(page);
  await choose(page, await save(page, "trip"));
  await device(page, "Phone").getByRole("button", { name: "Open list" }).click();
  await device(page, "Phone").getByRole("button", { name: "Open map" }).first().click();
  const title = (name) => device(page, name).getByRole("textbox", { name: "title" });
  await page.getByRole("switch", { name: "Laptop is online" }).click();
  await title("Laptop").fill('"Tarp"');
  await title("Phone").fill('"Hamm');
  await page.getByRole("switch", { name: "Laptop is online" }).dispatchEvent("click");
  await expect(title("Tablet")).toHaveValue('"Tarp"');
  expect(await title("Phone").inputValue()).toBe('"Hamm');
});

test("an update that arrives during a composition disturbs neither it nor the caret", async ({ page }) => {
  await openUntouched(page);
  await page.getByRole("switch", { name: "Laptop is online" }).click();
  await typeAt(page, "Laptop", 0, "OK. ");
  await typeAt(page, "Phone", 4, "");
  const keyboard = await page.context().newCDPSession(page);
  await keyboard.send("Input.imeSetComposition", { text: "に", selectionStart: 1, selectionEnd: 1 });
  // A real click would end the composition.
  await page.getByRole("switch", { name: "Laptop is online" }).dispatchEvent("click");
  await expect(note(page, "Tablet")).toHaveValue(`OK. ${NOTE}`);
  await expect(note(page, "Phone")).toHaveValue("Meetに at the lake Friday.");
  await keyboard.send("Input.insertText", { text: "日本" });
  await page.keyboard.type("!");
  await expectEverywhere(page, "OK. Meet日本! at the lake Friday.");
});

test("two saved copies are compared, edited and saved, and their contents stay text", BOTH, async ({ page }) => {
  const markup = "<img src=x onerror=alert(1)>";
  await openUntouched(page);
  await choose(page, await save(page, "base"));
  await device(page, "Phone").getByRole("button", { name: "Open text" }).click();
  const base = await save(page, "base");
  const copies = [];
  for (const [name, text] of [["first", markup], ["second", "other"]]) {
    await choose(page, base);
    await device(page, "Phone").getByRole("button", { name: "Open text" }).click();
    await expect(note(page, "Phone")).toHaveValue(NOTE);
    await typeAt(page, "Phone", 0, text);
    copies.push(await save(page, name));
  }
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  await choose(page, ...copies);
  await expect(page.getByText("1 conflict.")).toBeVisible();
  await expect(page.getByRole("region", { name: "Conflicts" })).toContainText("Concurrent insertions at one place");
  await expect(page.getByRole("region", { name: "What first lacks" })).toContainText("typed “other”");
  await expect(page.locator(".tree")).toContainText(markup);
  await expect(page.locator("img")).toHaveCount(0);
  expect((await new AxeBuilder({ page }).analyze()).violations).toEqual([]);
  await expect.poll(() => new URL(page.url()).hash).toMatch(VISIT);

  const merged = await save(page, "merged");
  await choose(page, { ...merged, name: "cut", buffer: merged.buffer.subarray(0, 60) });
  await expect(page.getByText("Cannot open cut: the file is damaged or truncated")).toBeVisible();
  await choose(page, merged);
  await expect(page.getByText("Opened merged")).toBeVisible();
  await expect(page.locator(".tree")).toContainText("other");
  expect(requests.filter((url) => url.startsWith("http"))).toEqual([]);
});

test("a dropped scenario opens in the laboratory, and so does an embed at the bare address", async ({ page }) => {
  await openUntouched(page);
  const dataTransfer = await page.evaluateHandle((text) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([text], "scenario.json"));
    return transfer;
  }, scenario(3, 3, { name: "Dropped here" }));
  await page.dispatchEvent("body", "drop", { dataTransfer });
  await expect(page).toHaveTitle(/Dropped here/);
  await expect(page).toHaveURL(/lab\.html#v1\./);
  await page.goto(`/?embed${new URL(page.url()).hash}`);
  await expect(page.getByRole("link", { name: "Open in Quorate" })).toBeVisible();
  await expect(page).toHaveTitle(/Dropped here/);
});

test("on a phone, it fits and works by touch", async ({ browser }) => {
  const phone = { viewport: { width: 360, height: 740 }, hasTouch: true, isMobile: true, colorScheme: "dark" };
  const context = await browser.newContext(phone);
  const page = await context.newPage();
  await openUntouched(page);
  await expect(note(page, "Phone")).toBeInViewport();
  await device(page, "Phone").getByRole("checkbox", { name: "Tent" }).tap();
  await expect(device(page, "Tablet").getByRole("checkbox", { name: "Tent" })).toBeChecked();
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
  expect((await new AxeBuilder({ page }).analyze()).violations).toEqual([]);
  await context.close();
});

test("the devices, the home page and the manual open without a network", BOTH, async ({ page }) => {
  const server = await serve(DIST, 0);
  try {
    await page.goto(`http://127.0.0.1:${server.address().port}/documents.html#d1.AA`);
    await expect.poll(() => page.evaluate(() => caches.match("quorate-devices_bg.wasm").then(Boolean))).toBe(true);
    await page.getByRole("link", { name: "Dashboard" }).click();
    const [last] = JSON.parse(await readFile(`${DIST}/manual/files.json`, "utf8")).slice(-1);
    await expect.poll(() => page.evaluate(async (file) => Boolean(await caches.match(file)), last)).toBe(true);
  } finally {
    server.close();
    server.closeAllConnections();
  }
  await page.goto(new URL("#d1.AA", page.url()).href);
  await expect(note(page, "Tablet")).toHaveValue(NOTE);
  await page.getByRole("link", { name: "Dashboard" }).click();
  await expect(page.getByRole("list", { name: "Nodes" }).getByRole("listitem")).toHaveCount(5);
  await page.getByRole("link", { name: "How to install" }).click();
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("Installation");
  await page.getByRole("link", { name: "Manual", exact: true }).click();
  await page.getByRole("button", { name: "Search the manual" }).click();
  await page.keyboard.type("glossary");
  await expect(page.getByRole("dialog").getByRole("link").first()).toContainText("Glossary");
});

test("on a small phone, the bar stays low, and leads to every conflict", async ({ page }) => {
  await page.setViewportSize({ width: 320, height: 568 });
  await openUntouched(page);
  await page.getByRole("button", { name: "Disconnect Tablet" }).click();
  for (const name of ["Phone", "Tablet"]) {
    await typeAt(page, name, NOTE.length, ` ${name}`);
    await typeAt(page, name, 0, `${name} `);
  }
  await page.getByRole("button", { name: "Reconnect Tablet" }).click();
  await expect(page.getByText("All devices agree")).toBeVisible();
  await note(page, "Phone").scrollIntoViewIfNeeded();
  expect((await page.locator(".hint .next").boundingBox()).height).toBeLessThan(110);
  await page.getByRole("button", { name: "Last merge" }).click();
  const conflicts = page.locator("#merge p", { hasText: "while" });
  await expect(conflicts).toHaveCount(2);
  for (const conflict of await conflicts.all()) await expect(conflict).toBeInViewport({ ratio: 1 });
});
