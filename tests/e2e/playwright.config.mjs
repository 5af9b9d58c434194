import { defineConfig } from "@playwright/test";
import { chromiumOptions, firefoxOptions } from "./support/browsers.mjs";

const FIREFOX_SPEC = "firefox.spec.mjs";

export default defineConfig({
  testDir: "specs",
  // Exhaustive passes and secondary flows are tagged @soak. QUORATE_SOAK=1 runs them too.
  grepInvert: process.env.QUORATE_SOAK === "1" ? undefined : /@soak/,
  fullyParallel: true,
  workers: 2,
  retries: 0,
  forbidOnly: Boolean(process.env.CI),
  reporter: "list",
  // Timeouts only detect hangs, so they leave room for a heavily loaded machine.
  timeout: 240_000,
  use: {
    actionTimeout: 45_000,
    locale: "en-GB",
    // Tracing slows down passing tests too. Rerun a failure with `--trace on` to get a trace.
    screenshot: "only-on-failure",
  },
  projects: [
    {
      name: "chromium",
      testIgnore: FIREFOX_SPEC,
      use: { browserName: "chromium", launchOptions: chromiumOptions() },
    },
    {
      name: "firefox",
      testMatch: FIREFOX_SPEC,
      // This channel drives an unpatched Firefox through WebDriver BiDi.
      // From version 1.65, Playwright sends a command that Firefox ESR 153 lacks.
      use: { browserName: "firefox", channel: "moz-firefox", launchOptions: firefoxOptions() },
    },
  ],
});
