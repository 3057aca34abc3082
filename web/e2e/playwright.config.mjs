// The page in a real browser. The server is started for the run and stopped after it.
import { defineConfig } from "@playwright/test";
import { LAUNCH } from "./browser.mjs";

const PORT = Number(process.env.PORT ?? 4173);

export default defineConfig({
  testDir: "tests",
  outputDir: "results",
  forbidOnly: Boolean(process.env.CI),
  fullyParallel: false,
  workers: 1,
  // This only ends a test that hangs. On a busy machine, one with several page loads or scans takes minutes.
  timeout: 720_000,
  expect: { timeout: 60_000 },
  reporter: "list",
  // `tests/tags.mjs` explains the tags.
  projects: [
    { name: "ci", grep: /@ci/ },
    { name: "development", grepInvert: /@release/ },
    { name: "release-check", grep: /@release|@both/ },
    { name: "release" },
  ],
  use: {
    baseURL: `http://127.0.0.1:${PORT}`,
    launchOptions: LAUNCH,
    viewport: { width: 1440, height: 900 },
  },
  webServer: {
    command: `node serve.mjs ${PORT}`,
    url: `http://127.0.0.1:${PORT}`,
    reuseExistingServer: false,
  },
});
