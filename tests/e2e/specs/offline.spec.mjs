// The service worker: offline use and updates.

import {
  expectSearchStatus,
  expectVerdict,
  findSandbox,
  openApp,
  openExample,
  openModelChecker,
  pause,
  press,
  readRun,
  setMaxSpeed,
} from "../support/app.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import {
  clearHttpCache,
  prepareSecondVisit,
  publishVersion,
  stallNetwork,
  waitForServiceWorker,
} from "../support/offline.mjs";

const updateButton = (page) => page.getByRole("button", { name: "Update" });
const acceptUpdate = (page) => Promise.all([page.waitForEvent("load"), updateButton(page).click()]);
const expectVersion = (page, version) => expect(page.locator("html")).toHaveAttribute("data-version", version);
const readControllerUrl = (page) => page.evaluate(() => navigator.serviceWorker.controller.scriptURL);

async function commitWrite(page) {
  await findSandbox(page, "peer", "Peers");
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

test.describe("a host that redirects index.html to its directory", () => {
  test.use({ serverOptions: { redirectsIndex: true } });

  test("serves a second visit, and a third one offline", async ({ page, context }) => {
    await openApp(page, "index.html");
    await waitForServiceWorker(page);
    await page.close();

    const secondVisit = await context.newPage();
    await openApp(secondVisit, "./");
    await clearHttpCache(secondVisit);
    await secondVisit.close();

    await context.setOffline(true);
    const thirdVisit = await context.newPage();
    await openApp(thirdVisit);
    await commitWrite(thirdVisit);
  });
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

test(
  "each update is offered and keeps the run, and the old caches go with the last tab",
  SOAK,
  async ({ page, context, server }) => {
    await openApp(page);
    await waitForServiceWorker(page);

    for (const version of ["aaaaaaaa", "bbbbbbbb"]) {
      await publishVersion(page, server, version);
      await expect(updateButton(page)).toBeVisible();
      const before = await readRun(page);
      await acceptUpdate(page);

      await expectVersion(page, version);
      expect((await readRun(page)).at).toBeGreaterThanOrEqual(before.at);
    }

    // A page outside the worker's scope can see the caches without keeping the old worker in use.
    const observer = await context.newPage();
    await observer.route("/observer", (route) =>
      route.fulfill({ contentType: "text/html", body: '<link rel="icon" href="data:,">' }),
    );
    await observer.goto("/observer");
    await page.close();
    const cachedVersions = async () =>
      (await observer.evaluate(() => caches.keys())).map((name) => name.split(" ").pop());
    await expect.poll(cachedVersions).toEqual(["bbbbbbbb"]);
  },
);

test("a tab can still start its workers after another tab has accepted an update", async ({
  page,
  context,
  server,
}) => {
  await openApp(page);
  await waitForServiceWorker(page);
  const oldTab = await context.newPage();
  await openApp(oldTab);
  await openExample(oldTab, "vote-count-replies-only-leaderless");
  await pause(oldTab);
  await press(oldTab, "Home");

  await publishVersion(page, server, "aaaaaaaa");
  await acceptUpdate(page);
  await expectVersion(page, "aaaaaaaa");
  await clearHttpCache(page);

  await openModelChecker(oldTab);
  await oldTab.getByTestId("search-start").click();
  await expectSearchStatus(oldTab, "found");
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

  // The offer is a toast that any action dismisses, so record it instead of looking for it later.
  await page.addInitScript(() => addEventListener("quorate-update", () => (window.wasUpdateOffered = true)));
  await stallNetwork(page, server);
  await acceptUpdate(page);
  await expectVersion(page, "aaaaaaaa");
  expect(await readControllerUrl(page), "a change of workers would race with the reload").toBe(controllerUrl);
  await commitWrite(page);
  expect(await page.evaluate(() => window.wasUpdateOffered)).toBeUndefined();
});
