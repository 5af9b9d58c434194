// Focus handling. A digit selects a node, `s` starts a partition and `h` heals.

import { expectPartitions, openPaused, press, tabTo } from "../support/app.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";

test("focus moves on when the focused button is replaced", SOAK, async ({ page }) => {
  await openPaused(page);
  await page.getByTestId("tool-partition").focus();
  await press(page, "Enter", "4", "5", "Enter");
  await expectPartitions(page, "1 2 3|4 5");
  await press(page, "h", "s", "4");
  await page.getByTestId("partition-confirm").press("Enter");
  await expect(page.getByTestId("tools").locator(":focus")).toBeVisible();

  await press(page, "4");
  await page.getByTestId("kill").press("Enter");
  await expect(page.getByTestId("restart")).toBeVisible();
  await expect(page.getByTestId("inspector").locator(":focus")).toBeVisible();

  // After a mouse click nothing has the focus, so that Space still toggles playback.
  await page.getByTestId("tool-partition").click();
  await expect(page.getByTestId("partition-prompt")).toBeVisible();
  expect(await page.evaluate(() => document.activeElement.tagName)).toBe("BODY");
});

test("closing the menu returns the focus to its button, even if nothing else changes", async ({ page }) => {
  await openPaused(page);
  const menu = page.getByTestId("menu");
  await menu.press("Enter");
  await tabTo(page, page.getByTestId("help"));
  await press(page, "Escape");
  await expect(menu).toHaveAttribute("aria-expanded", "false");
  await expect(menu).toBeFocused();
});
