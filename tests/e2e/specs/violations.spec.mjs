// A violated property stops the run and is explained, and the right settings prevent it.

import {
  expectPaused,
  expectPlaying,
  expectText,
  expectVerdict,
  openApp,
  openExample,
  openProperties,
  openSettings,
  setMaxSpeed,
  submitField,
  waitForRun,
} from "../support/app.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";

test.describe("the quorum register", () => {
  async function expectQuorumsIntersect(page, intersect) {
    await openSettings(page);
    await expect(
      page.locator(`[data-testid=intersection-summary].${intersect ? "guaranteed" : "not-guaranteed"}`),
    ).toBeVisible();
  }

  async function playToViolation(page, scenario) {
    await openApp(page);
    await setMaxSpeed(page);
    await openExample(page, scenario);
    await expectVerdict(page, "violated");
    await expectPaused(page);
  }

  async function expectLinearizableUntil(page, micros) {
    await waitForRun(page, ({ at }) => at >= micros);
    await expectPlaying(page);
    await openProperties(page);
    await expect(page.locator("[data-property=linearizable]")).toHaveAttribute("data-status", "holds");
  }

  test("returns a stale read with R + W <= N, but not with R = W = 2", SOAK, async ({ page }) => {
    await playToViolation(page, "register-stale-read");
    await expectText(page.getByTestId("status-headline"), "Guarantee violated");
    await expectQuorumsIntersect(page, false);
    await openProperties(page);
    await expectText(page.locator(".full-status"), "B read x = 4, although A had already written x = 7");
    const conflictingOperations = page.locator('[data-testid=history-row][data-conflict=""]');
    await expect(conflictingOperations).toHaveCount(2);
    // A response links to the message that carried it.
    await conflictingOperations.last().getByTestId("show-response").click();
    await expect(page.getByTestId("delivery-status")).toBeVisible();
    await expectText(page.getByTestId("inspector"), /x = 4|value 4/);

    await openSettings(page);
    await submitField(page, "param-read", "2");
    await submitField(page, "param-write", "2");
    await expectQuorumsIntersect(page, true);
    await expectLinearizableUntil(page, 2_500_000);
  });

  test.describe("in Chinese", () => {
    test.use({ locale: "zh-CN" });

    test("needs write-back during a concurrent write, even with R + W > N", SOAK, async ({ page }) => {
      await playToViolation(page, "register-new-then-old");
      await expectText(page.getByTestId("status-body"), "C 后来才读，却从节点 2 和 3 读到了较旧的 4");
      await expectQuorumsIntersect(page, true);
      await page.getByTestId("param-write_back").check();
      await expectLinearizableUntil(page, 4_000_000);
    });
  });
});
