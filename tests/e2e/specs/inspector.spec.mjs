// Actions on a selected link or node, with the keyboard alone.

import { expectText, openPaused, press, tabTo } from "../support/app.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";

/** Moves the focus to `target` with Tab or Shift+Tab alone and presses `key` there. */
async function tabToAndPress(page, target, key) {
  const precedesFocus = await target.evaluate(
    (element) => element.compareDocumentPosition(document.activeElement) & Node.DOCUMENT_POSITION_FOLLOWING,
  );
  const isFocused = () => target.evaluate((element) => element === document.activeElement);
  for (let presses = 0; presses < 80 && !(await isFocused()); presses += 1) {
    await press(page, precedesFocus ? "Shift+Tab" : "Tab");
  }
  await expect(target).toBeFocused();
  await press(page, key);
  await expect(target, "a control keeps the focus when it is used").toBeFocused();
}

const expectStatus = (scope, status) => expect(scope.getByText(status, { exact: true })).toBeVisible();

/** The inspector's row for one direction of the selected link. */
const linkDirection = (page, from, to) =>
  page
    .getByTestId("inspector")
    .locator(".direction")
    .filter({ hasText: new RegExp(`${from} → \\D*${to}`) });

test.describe("in Chinese", () => {
  test.use({ locale: "zh-CN" });

  test("link delay and clock skew can be set with the keyboard alone", SOAK, async ({ page }) => {
    await openPaused(page);
    await press(page, "3", "j");
    await tabToAndPress(page, page.getByTestId("slow"), "Enter");
    await expectText(page.locator(".degraded-link text"), "延迟 ×5");
    await expectStatus(linkDirection(page, 1, 3), "异常");

    await press(page, "3");
    const skew = page.getByTestId("skew");
    const badge = page.getByTestId("node-3").locator(".badge");
    await tabToAndPress(page, skew, "ArrowUp");
    await expect(badge).toBeVisible();
    await expect(skew.locator("option:checked")).toHaveText("偏快：定时器缩短 20%");
    await tabToAndPress(page, page.getByTestId("menu"), "Enter");
    await tabTo(page, page.getByTestId("undo"));
    await press(page, "Enter");
    await expect(badge).toHaveCount(0);
    await expect(page.getByTestId("menu"), "the menu has closed").toBeFocused();
  });
});
