// Selection with the keyboard, and focus handling. A digit selects a node, `j` its next link and `m` the next
// message; `k` kills or restarts, `x` cuts, `s` starts a partition and `h` heals.

import {
  expectLinkFaults, expectNodeState, expectPartitions, expectPaused, expectText, openPaused, press, readText, repeat,
  tabTo,
} from "../support/app.mjs";
import { SOAK, expect, test } from "../support/fixtures.mjs";

test("nodes, links and messages can be selected and acted on with keys", async ({ page }) => {
  await openPaused(page);
  const inspector = page.getByTestId("inspector");
  const activeTool = page.getByTestId("tool-prompt");
  // Without a selection, a tool stays active until it is canceled.
  await press(page, "k");
  await expect(activeTool).toBeVisible();
  await press(page, "2");
  await expectNodeState(page, 2, "down");
  await press(page, "2");
  await expectNodeState(page, 2, "up");
  await press(page, "Escape", "x");
  await expect(activeTool).toBeVisible();
  await press(page, "Escape");
  await expect(activeTool).toHaveCount(0);

  await press(page, "3", "j", "j", "x");
  await expectLinkFaults(page, 2);
  await expectText(inspector.locator("h2").first(), /2.*3|3.*2/);
  await press(page, "j", "j", "Shift+J", "x");
  await expectLinkFaults(page, 4);
  await expectText(inspector.locator("h2").first(), /3.*4|4.*3/);
  await press(page, "h");
  await expectLinkFaults(page, 0);

  // Selecting a message pauses playback.
  await press(page, ...repeat("ArrowRight", 4), " ", "m");
  await expect(page.getByTestId("delivery-status")).toBeVisible();
  await expectPaused(page);
  const firstMessage = await readText(inspector);
  await press(page, "m");
  await expect.poll(() => readText(inspector)).not.toBe(firstMessage);
  await press(page, "Shift+M");
  await expect.poll(() => readText(inspector)).toBe(firstMessage);
});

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
