// Focus handling. A digit selects a node, `s` starts a partition and `h` heals.

import { expectAccessible } from "../support/accessibility.mjs";
import {
  EXPLORE,
  expectNodeState,
  expectPartitions,
  expectPaused,
  expectPlaying,
  openApp,
  openEditor,
  openPaused,
  openSettings,
  pause,
  press,
  readRun,
  tabTo,
  waitForRun,
} from "../support/app.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";

test("focus moves on when the focused button is replaced", SOAK, async ({ page }) => {
  await openPaused(page);
  await page.getByTestId("tool-partition").focus();
  await press(page, "Enter", "4", "5", "Enter");
  await expectPartitions(page, "1 2 3|4 5");
  await press(page, "h", "s", "4");
  await page.getByTestId("partition-confirm").press("Enter");
  await expect(page.getByTestId("tool-partition")).toBeFocused();
  await page.getByTestId("tool-cut").press("Enter");
  await expect(page.getByTestId("tool-prompt").locator(".passage")).toBeFocused();
  await page.getByTestId("tool-cancel").press("Enter");
  await expect(page.getByTestId("tool-cut")).toBeFocused();

  await press(page, "4");
  await page.getByTestId("kill").press("Enter");
  await expect(page.getByTestId("restart")).toBeVisible();
  await expect(page.getByTestId("inspector").locator(":focus")).toBeVisible();

  // After a mouse click no control has the focus, so that Space still toggles playback.
  await page.getByTestId("tool-partition").click();
  await expect(page.getByTestId("partition-prompt").locator(".passage")).toBeFocused();
  await press(page, "Escape");
  await expect(page.getByTestId("partition-prompt")).toBeHidden();
  expect(await page.evaluate(() => document.activeElement.tagName)).toBe("BODY");
});

test("Enter applies a partition that was begun on a node, and the focus returns there", async ({ page }) => {
  await openPaused(page);
  await page.getByTestId("node-4").focus();
  await press(page, "s", "1", "2", "Enter");
  await expectPartitions(page, "3 4 5|1 2");
  await expect(page.getByTestId("node-4")).toBeFocused();
});

test("single-key shortcuts stay off after a reload, and Ctrl+Z still undoes", async ({ page }) => {
  await openApp(page, "./");
  await press(page, "?");
  await expect(page.getByTestId("help-dialog").locator(".dialog-title")).toBeFocused();
  await page.getByTestId("character-shortcuts").press("Space");
  await page.reload();
  await page.getByTestId("node-3").click();
  await page.getByTestId("menu-kill").click();
  await expectNodeState(page, 3, "down");
  await press(page, "4", "k", "Control+z");
  await expectNodeState(page, 3, "up");
  await expectNodeState(page, 4, "up");
});

test("at 200% zoom, the side panel gives way to a focused control beneath it", async ({ page }) => {
  await page.setViewportSize({ width: 683, height: 325 });
  await openApp(page, "./");
  await openSettings(page);
  const panel = page.getByTestId("panel");
  await page.getByTestId("node-1").focus();
  await tabTo(page, page.getByTestId("write-A"));
  await expect(panel).toHaveCSS("opacity", "0");
  await tabTo(page, page.getByTestId("tab-settings"));
  await expect(panel).toHaveCSS("opacity", "1");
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

test("a switch leaves Space to playback after a click, and takes it from the keyboard", async ({ page }) => {
  await openPaused(page);
  await openSettings(page);
  const rule = page.locator("input[data-testid^=rule-]").first();
  for (const target of [rule, rule.locator("xpath=ancestor::label")]) {
    await target.click();
    await pause(page);
    const isChecked = await rule.isChecked();
    await press(page, "Space");
    await expectPlaying(page);
    await expect(rule).toBeChecked({ checked: isChecked });
  }

  await pause(page);
  const isChecked = await rule.isChecked();
  await rule.press("Space");
  await expect(rule).toBeChecked({ checked: !isChecked });
  await expect(rule).toBeFocused();
});

test("a drop-down list leaves letters to the shortcuts after a click, and takes them from the keyboard", async ({
  page,
}) => {
  await openApp(page, "./");
  const speed = page.getByTestId("speed");
  await speed.click();
  // The open list takes these keys itself.
  await page.keyboard.type("2\n");
  await expect(speed).toHaveValue(/^2/);
  await press(page, "4", "k");
  await expectNodeState(page, 4, "down");
  await expect(speed).toHaveValue(/^2/);

  await speed.press("4");
  await expect(speed).toHaveValue(/^4/);
  await expect(speed).toBeFocused();
});

test("the menu of a node takes the focus from the keyboard, and gives it back", async ({ page }) => {
  await openPaused(page);
  const node = page.getByTestId("node-1");
  await tabTo(page, node);
  await press(page, "Enter");
  await expect(page.getByTestId("menu-kill")).toBeFocused();
  await expectAccessible(page);
  await press(page, "Enter");
  await expectNodeState(page, 1, "down");
  await expect(node).toBeFocused();
  await expect(node).not.toHaveAccessibleName(/Node 1.*Node 1/);
});

test("a dialog stays mounted when it closes during a lecture", async ({ page }) => {
  await openApp(page, "?view=present");
  await press(page, "/");
  const dialog = await page.locator("dialog[open]").elementHandle();
  await press(page, "Escape");
  await expect(page.locator("dialog[open]")).toHaveCount(0);
  expect(await dialog.evaluate(({ isConnected }) => isConnected)).toBe(true);
});

test("a clicker steps forward after a click on the timeline", async ({ page }) => {
  await openPaused(page);
  await page.getByTestId("timeline").click();
  await expectPaused(page);
  const before = await readRun(page);
  await press(page, "PageDown");
  await waitForRun(page, ({ at }) => at > before.at);
});

test("an arrow key opens the list of tasks, and not a task", async ({ page }) => {
  await openApp(page, EXPLORE);
  await openEditor(page);
  const list = page.getByTestId("program-tasks");
  await list.press("ArrowDown");
  await expect(list.and(page.locator(":open"))).toBeVisible();
  await expect(page.getByTestId("program-task")).toBeHidden();
});
