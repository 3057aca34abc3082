// The system's Firefox and WebKitGTK behind one interface. Playwright drives only its own builds of them.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

import { launch } from "puppeteer-core";

const SIZE = { width: 1440, height: 900 };
const WEBDRIVER_KEYS = { Backspace: "\uE003", Shift: "\uE008", Control: "\uE009" };

/** The browsers that `cargo xtask test engines` has found. It reports the others as skipped. */
export const BROWSERS = [
  ["Firefox", firefox, process.env.FIREFOX],
  ["WebKit", webKit, process.env.WEBKIT_DRIVER],
].filter(([, , program]) => program);

/** Polls until `check` returns a true value. Errors count as false, and the last is reported. */
export async function until(check, what = check) {
  let cause;
  for (const limit = AbortSignal.timeout(90_000); !limit.aborted; ) {
    if (await check().catch((error) => void (cause = error))) return;
    await sleep(100);
  }
  throw new Error(`never true: ${what} ${cause ?? ""}`);
}

async function firefox(executablePath) {
  const browser = await launch({
    browser: "firefox",
    executablePath,
    defaultViewport: SIZE,
    timeout: 120_000,
    // Without DNS, its background services reach nothing.
    extraPrefsFirefox: {
      "network.dns.disabled": true,
      "network.trr.mode": 5,
      "network.proxy.type": 0,
      "network.captive-portal-service.enabled": false,
      "network.connectivity-service.enabled": false,
    },
  });
  const page = await browser.newPage();
  return {
    goto: (url) => page.goto(url),
    run: (script, ...parameters) => page.evaluate(script, ...parameters),
    click: (x, y) => page.mouse.click(x, y),
    type: (text) => page.keyboard.type(text),
    async press(chord) {
      const keys = chord.split("+");
      for (const key of keys) await page.keyboard.down(key);
      for (const key of keys.reverse()) await page.keyboard.up(key);
    },
    screenshot: () => page.screenshot({ encoding: "base64" }),
    close: () => browser.close(),
  };
}

async function webKit(program) {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address();
  await once(probe.close(), "close");
  // The driver, the browser and the X server form a process group, which ends when our end of the pipe is closed.
  const script = `xvfb-run -a -s "-screen 0 1600x1200x24" "$0" --host=127.0.0.1 --port=${port} & read _; kill 0`;
  const group = spawn("sh", ["-c", script, program], { detached: true, stdio: ["pipe", "ignore", "ignore"] });

  let base = `http://127.0.0.1:${port}`;
  async function request(path, body) {
    const response = await fetch(base + path, body && { method: "POST", body: JSON.stringify(body) });
    const { value } = await response.json();
    if (!response.ok) throw new Error(`${path}: ${value.message || value.error}`);
    return value;
  }
  const act = (type, actions) => request("/actions", { actions: [{ type, id: type, actions }] });
  const press = (device, what) => ["Down", "Up"].map((way) => ({ type: device + way, ...what }));
  // WebDriver names Enter by a character of the private use area.
  const keys = (text) => [...text.replaceAll("\n", "\uE007")].flatMap((value) => press("key", { value }));

  await until(() => request("/status"));
  const { sessionId } = await request("/session", { capabilities: {} });
  base += `/session/${sessionId}`;
  await request("/window/rect", SIZE);
  return {
    goto: (url) => request("/url", { url }),
    run: (script, ...args) => request("/execute/sync", { script: `return (${script})(...arguments)`, args }),
    click: (x, y) => act("pointer", [{ type: "pointerMove", x, y }, ...press("pointer", { button: 0 })]),
    type: (text) => act("key", keys(text)),
    async press(chord) {
      const values = chord.split("+").map((key) => WEBDRIVER_KEYS[key] ?? key);
      const downs = values.map((value) => ({ type: "keyDown", value }));
      await act("key", [...downs, ...values.reverse().map((value) => ({ type: "keyUp", value }))]);
    },
    screenshot: () => request("/screenshot"),
    close: () => group.stdin.end(),
  };
}
