// The service worker: offline use and updates.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expectVerdict, openApp, openExample, readRun, setMaxSpeed } from "../support/app.mjs";
import { SOAK, expect, test } from "../support/fixtures.mjs";
import { prepareSecondVisit, waitForServiceWorker } from "../support/offline.mjs";
import { DIST } from "../support/server.mjs";

test("the app works offline and leaves other pages in its directory alone", async ({ page, context, server }) => {
  server.overrides.set("course.html", '<title>My course</title><link rel="icon" href="course.ico">');
  server.overrides.set("course.ico", "");
  await openApp(page);
  await waitForServiceWorker(page);
  await page.goto("course.html");
  await expect(page).toHaveTitle("My course");

  await openApp(page);
  await context.setOffline(true);
  await page.reload();
  await expect(page.getByTestId("run")).toBeVisible();
  await openExample(page, "peer");
  await page.getByTestId("write-A").click();
  await setMaxSpeed(page);
  await expectVerdict(page, "committed");
  // The query is irrelevant for the cache.
  await page.goto("?from=course");
  await expect(page.getByTestId("run")).toBeVisible();
});

test("the cache of another app on the origin is ignored", async ({ page, server }) => {
  server.overrides.set("other.html", '<link rel="icon" href="other.html">');
  await page.goto("other.html");
  await page.evaluate(async () => (await caches.open("other")).put("index.html", new Response("Another app")));
  await openApp(page);
  await waitForServiceWorker(page);
  await page.reload();
  await expect(page.getByTestId("run")).toBeVisible();
});

test("a second visit does not wait for the network", async ({ page, server }) => {
  await openApp(page);
  const tab = await prepareSecondVisit(page, server);
  // A lecture also needs the deferred code and content.
  await tab.goto("?lecture=quorums");
  await expect(tab.locator("[data-testid=run]:not(.skeleton)")).toBeVisible();
});

test("an update is offered, replaces the old cache and keeps the run", SOAK, async ({ page, server }) => {
  const script = await readFile(join(DIST, "sw.js"), "utf8");
  expect(script, "the build fills in the list of files").toMatch(/const FILES = \["\w+-/);
  await openApp(page);
  await waitForServiceWorker(page);

  server.overrides.set("sw.js", script.replace(/VERSION = "\w+"/, 'VERSION = "other"'));
  // A new URL is fetched at once. For a known one, Chromium delays the update check by up to a minute.
  await page.evaluate(() => navigator.serviceWorker.register("sw.js?new"));
  const updateButton = page.getByRole("button", { name: "Update" });
  await expect(updateButton).toBeVisible();
  const before = await readRun(page);
  await Promise.all([page.waitForEvent("load"), updateButton.click()]);

  expect((await readRun(page)).at).toBeGreaterThanOrEqual(before.at);
  const cacheNames = await page.evaluate(() => caches.keys());
  expect(cacheNames.map((name) => name.split(" ").pop())).toEqual(["other"]);
});
