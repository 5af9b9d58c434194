// The editor for user-defined protocols.

import { expectAccessible } from "../support/accessibility.mjs";
import {
  expectPlaying,
  expectText,
  openApp,
  openEditor,
  press,
  repeat,
  shareLink,
  waitForFrames,
} from "../support/app.mjs";
import { END_OF_TEXT } from "../support/browsers.mjs";
import { PHONE } from "../support/data.mjs";
import { expect, test } from "../support/fixtures.mjs";
import { expectNoHorizontalScroll } from "../support/layout.mjs";

test("a program is edited, checked for counterexamples and shared", async ({ page, newUserPage }) => {
  await openApp(page);
  const editor = await openEditor(page);
  const status = page.getByTestId("program-status");
  await expectAccessible(page);
  await expectNoHorizontalScroll(page);

  // New lines are indented automatically, and a syntax error names its line.
  const typo = "retrun 1";
  await editor.click();
  await press(page, END_OF_TEXT);
  await page.keyboard.type(`\n    def count(self):\n${typo}`);
  await expect(editor).toHaveValue(/\n {4}def count\(self\):\n {8}retrun 1$/);
  await expectText(status, /^Line 17: /);
  await press(page, ...repeat("Backspace", typo.length));
  await page.keyboard.type("return 1");
  await expect(status).not.toContainClass("error");
  await expectPlaying(page);

  // Shift+Tab leaves a line without indentation alone, and after Escape it leaves the editor.
  await press(page, "Enter", "Backspace", "Backspace", "Shift+Tab");
  await expect(editor).toHaveValue(/return 1\n$/);
  await press(page, "Backspace", "Escape", "Shift+Tab");
  await expect(editor).not.toBeFocused();
  await editor.focus();

  // Tab normally indents, but after Escape it leaves the editor.
  await press(page, "Escape", "Tab");
  await expect(editor).not.toBeFocused();

  // Passing through the editor leaves the program alone.
  const program = await editor.inputValue();
  await press(page, "Shift+Tab");
  await expect(editor).toBeFocused();
  await press(page, "Shift+Tab");
  await expect(editor).not.toBeFocused();
  await expect(editor).toHaveValue(program);

  await page.getByTestId("program-verify").click();
  await expectText(status, "Counterexample found");
  await expectText(page.getByTestId("search-caption"), /Step \d+ of \d+/);

  // At the violation, a link selects the responsible line.
  await press(page, "]", "]", "]");
  await page.getByTestId("program-show-line").click();
  expect(await editor.evaluate((area) => area.value.slice(area.selectionStart, area.selectionEnd))).toMatch(/^return /);

  const recipient = await newUserPage();
  await openApp(recipient, await shareLink(page));
  await expect(recipient.getByTestId("program")).toHaveValue(/return 1$/);
});

test("on a phone, tabs switch between the program and the stage", async ({ page }) => {
  await page.setViewportSize(PHONE);
  await openApp(page);
  const editor = await openEditor(page);
  await page.getByTestId("tab-stage").click();
  await expect(page.getByTestId("stage")).toBeVisible();
  await expect(editor).toBeHidden();
  await page.getByTestId("tab-program").click();
  await expect(editor).toBeVisible();
  await expect(page.getByTestId("stage")).toBeHidden();
});

test("Tab indents the lines that a drag has selected, even if it ends outside the text", async ({ page }) => {
  await openApp(page, "?task=majority-quorums");
  await expect(page.getByTestId("program-task").locator(".passage")).toBeFocused();
  const editor = page.getByTestId("program");
  const program = await editor.inputValue();
  const { x, y } = await editor.boundingBox();
  await page.mouse.move(x + 120, y + 50);
  await page.mouse.down();
  await page.mouse.move(x - 10, y + 15, { steps: 4 });
  await page.mouse.up();
  await waitForFrames(page, 2);
  await press(page, "Tab");
  await expect(editor).not.toHaveValue(program);
});
