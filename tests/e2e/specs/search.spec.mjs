// The counterexample search, which runs in a worker and plays its result as a branch.

import { expectAccessible } from "../support/accessibility.mjs";
import {
  chooseProtocol,
  clickMenuItem,
  closeDialog,
  EXPLORE,
  expectPaused,
  expectRun,
  expectSearchStatus,
  expectText,
  expectVerdict,
  openApp,
  openExample,
  openModelChecker,
  openPaused,
  openProperties,
  openSettings,
  pause,
  press,
  readRun,
  readText,
  shareLink,
  submitField,
  waitForFrames,
} from "../support/app.mjs";
import { CHINESE_PHONE, LAPTOP } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { expectNoHorizontalScroll } from "../support/layout.mjs";

async function expectViolated(page, property) {
  await openProperties(page);
  await expect(page.locator(`[data-property=${property}][data-status=violated]`)).toBeVisible();
}

test("a counterexample is found, played, shared and undone", async ({ page, newUserPage }) => {
  await openApp(page);
  await openExample(page, "vote-count-replies-only-leaderless");
  await pause(page);
  await press(page, "Home");
  const start = await expectRun(page, { at: 0 });
  await openModelChecker(page);
  await expectSearchStatus(page, "configuring");
  await page.getByTestId("search-start").click();
  await expectSearchStatus(page, "found");
  const counterexample = page.locator("[data-testid=counterexample][data-property=durability]");
  await expectText(counterexample, "3 steps");

  const caption = page.getByTestId("search-caption");
  await counterexample.getByTestId("search-replay").click();
  await expectText(caption, /Step \d of 3/);
  await expectVerdict(page, "violated");
  await expectViolated(page, "durability");
  await expectText(caption, /Step 3 of 3.+timer/);
  await expectPaused(page);

  const { hash } = await readRun(page);
  const link = await shareLink(page);
  await closeDialog(page);
  const recipient = await newUserPage();
  await openApp(recipient, link);
  await expectRun(recipient, { hash });
  await expectViolated(recipient, "durability");

  // The search waits at its counterexample, and another can start without stopping it.
  await openModelChecker(page);
  await expectSearchStatus(page, "found");
  await expectText(page.locator(".search-origin"), "It is not about the moment on screen");
  await page.getByTestId("search-configure").click();
  await expectSearchStatus(page, "configuring");
  await closeDialog(page);

  await clickMenuItem(page, "undo");
  await expectRun(page, { at: 0, hash: start.hash });
  await expect(caption).toHaveCount(0);
});

test("an unsafe register is flagged, and one click finds its stale read", async ({ page }) => {
  await page.setViewportSize(LAPTOP);
  await openApp(page, EXPLORE);
  await chooseProtocol(page, "register");
  await expect(page.getByTestId("properties-open")).toHaveCount(0);
  await submitField(page, "cluster-read", "2");
  await expectText(page.getByTestId("properties-open"), "R + W ≤ N");
  await expect(page.getByTestId("properties-open")).toHaveClass(/at-risk/);
  await expectNoHorizontalScroll(page);
  await openSettings(page);
  await expectText(page.getByTestId("settings-unsafe"), "a read can miss an acknowledged write");

  await openModelChecker(page);
  await page.getByTestId("search-options").locator("summary").click();
  await expect(page.getByTestId("search-start")).toBeInViewport({ ratio: 1 });
  await page.getByTestId("search-start").click();
  await expectSearchStatus(page, "found");
  await page.getByTestId("search-replay").click();
  await expectViolated(page, "linearizable");
});

test("a broken rule leads to a counterexample that can be played", async ({ page }) => {
  await openApp(page, EXPLORE);
  await openSettings(page);
  await expect(page.getByTestId("find-counterexample")).toHaveCount(0);
  await page.getByTestId("rule-forget_on_restart").check();
  await page.getByTestId("find-counterexample").click();
  await page.getByTestId("search-start").click();
  await page.getByTestId("search-replay").click();
  await expectVerdict(page, "violated");
});

test("a result says which moment it is about", async ({ page }) => {
  await openPaused(page);
  await openModelChecker(page);
  await page.getByTestId("search-options").locator("summary").click();
  for (const limit of ["kills", "restarts", "timeouts", "requests"]) await submitField(page, `search-${limit}`, "0");
  await page.getByTestId("search-start").click();
  await expectSearchStatus(page, "finished");
  const notice = page.locator(".search-origin");
  await expect(notice).toBeHidden();

  await closeDialog(page);
  await press(page, "End");
  await page.getByTestId("step-forward").click();
  await openModelChecker(page);
  await expectText(notice, "not about the moment on screen");
  await expectText(page.getByTestId("search-coverage"), /No counterexample found, starting at \d/);
  await page.getByTestId("search-configure").click();
  await expectSearchStatus(page, "configuring");
  await expect(notice).toBeHidden();
});

test(
  "a search can be paused, resumed, and retried with lower limits after a crash",
  SOAK,
  async ({ page, pageErrors }) => {
    await page.addInitScript(() => {
      globalThis.Worker = class extends Worker {
        constructor(...args) {
          super(...args);
          globalThis.lastWorker = this;
        }
      };
    });
    await openPaused(page);
    const progress = page.getByTestId("search-progress");
    const stateCount = () => readText(progress);
    await openModelChecker(page);
    await page.getByTestId("search-start").click();
    await expect(progress).toBeVisible();
    await page.getByTestId("search-pause").click();
    await expectSearchStatus(page, "paused");
    // The worker finishes its current slice first, so the count settles with some delay.
    let pausedCount;
    await expect(async () => {
      pausedCount = await stateCount();
      await waitForFrames(page, 40);
      expect(await stateCount()).toBe(pausedCount);
    }).toPass();
    await page.getByTestId("search-resume").click();
    await expectSearchStatus(page, "searching");
    await expect.poll(stateCount).not.toBe(pausedCount);

    // The search continues with the dialog closed, and the page stays usable.
    await closeDialog(page);
    await expect(progress).toHaveCount(0);
    const { step } = await readRun(page);
    await page.getByTestId("step-forward").click();
    await expectRun(page, { step: step + 1 });

    // Imitates a worker that runs out of memory.
    await page.evaluate(() =>
      globalThis.lastWorker.dispatchEvent(new ErrorEvent("error", { message: "unreachable executed" })),
    );
    await page.getByTestId("notice").filter({ hasText: "The search failed" }).getByTestId("notice-action").click();
    await expectSearchStatus(page, "failed");
    await expectText(page.getByTestId("search-failed"), /out of memory.+unreachable executed/);
    await page.getByTestId("search-retry").filter({ hasText: "lower limits" }).click();
    await expectText(progress, "states so far");
    await page.getByTestId("search-stop").click();
    await expectSearchStatus(page, "finished");
    await expectText(page.getByTestId("search-not-found"), "before you stopped the search");
    pageErrors.splice(0);
  },
);

test.describe("on a phone in Chinese", () => {
  test.use(CHINESE_PHONE);

  test("a search without result reports its coverage", SOAK, async ({ page }) => {
    await openPaused(page);
    await openModelChecker(page);
    await expectSearchStatus(page, "configuring");
    await expectNoHorizontalScroll(page);
    await expectAccessible(page);
    await page.getByTestId("search-options").locator("summary").click();
    // Without faults the state space is tiny.
    for (const limit of ["kills", "restarts", "timeouts", "requests"]) await submitField(page, `search-${limit}`, "0");
    await page.getByTestId("search-start").press("Enter");
    await expectSearchStatus(page, "finished");
    await expectText(page.getByTestId("search-not-found"), "在下列请求和限度之内，所有可达的状态都已检查");
    await expectNoHorizontalScroll(page);
    await expectAccessible(page);
  });
});
