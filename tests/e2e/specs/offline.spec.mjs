// The service worker: offline use and updates.

import { expectVerdict, openApp, openExample, readRun, setMaxSpeed } from "../support/app.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { prepareSecondVisit, publishVersion, stallNetwork, waitForServiceWorker } from "../support/offline.mjs";

const updateButton = (page) => page.getByRole("button", { name: "Update" });
const acceptUpdate = (page) => Promise.all([page.waitForEvent("load"), updateButton(page).click()]);
const expectVersion = (page, version) => expect(page.locator("html")).toHaveAttribute("data-version", version);
const readControllerUrl = (page) => page.evaluate(() => navigator.serviceWorker.controller.scriptURL);

async function commitWrite(page) {
  await openExample(page, "peer");
  await page.getByTestId("write-A").click();
  await setMaxSpeed(page);
  await expectVerdict(page, "committed");
}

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
  await commitWrite(page);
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

test("each update is offered, replaces the old cache and keeps the run", SOAK, async ({ page, server }) => {
  await openApp(page);
  await waitForServiceWorker(page);

  for (const version of ["aaaaaaaa", "bbbbbbbb"]) {
    await publishVersion(page, server, version);
    await expect(updateButton(page)).toBeVisible();
    const before = await readRun(page);
    await acceptUpdate(page);

    await expectVersion(page, version);
    expect((await readRun(page)).at).toBeGreaterThanOrEqual(before.at);
    const cacheNames = await page.evaluate(() => caches.keys());
    expect(cacheNames.map((name) => name.split(" ").pop())).toEqual([version]);
  }
});

test("an update needs neither the network nor a change of workers, and is not offered again", async ({
  page,
  server,
}) => {
  await openApp(page);
  await waitForServiceWorker(page);
  const controllerUrl = await readControllerUrl(page);
  await publishVersion(page, server, "aaaaaaaa");
  await expect(updateButton(page)).toBeVisible();

  // The offer is a toast that expires, so record it instead of looking for it later.
  await page.addInitScript(() => addEventListener("quorate-update", () => (window.wasUpdateOffered = true)));
  await stallNetwork(page, server);
  await acceptUpdate(page);
  await expectVersion(page, "aaaaaaaa");
  expect(await readControllerUrl(page), "a change of workers would race with the reload").toBe(controllerUrl);
  await commitWrite(page);
  expect(await page.evaluate(() => window.wasUpdateOffered)).toBeUndefined();
});
