// Actions on a selected link or node, by mouse and by keyboard.

import {
  expectLinkFaults, expectNodeState, expectPartitions, expectText, midpoint, nodeCenter, openPaused, press, tabTo,
} from "../support/app.mjs";
import { SOAK, expect, test } from "../support/fixtures.mjs";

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
  page.getByTestId("inspector").locator(".direction").filter({ hasText: new RegExp(`${from} → \\D*${to}`) });

test("a link can be degraded, cut in each direction and healed", async ({ page }) => {
  await openPaused(page);
  const [node1, node3] = [await nodeCenter(page, 1), await nodeCenter(page, 3)];
  const link = midpoint(node1, node3);
  await page.mouse.click(link.x, link.y);
  const label = page.locator(".degraded-link text");
  for (const [toggle, expectedLabel] of [
    ["slow", /^5× slower$/],
    ["lossy", /^5× slower · 30% lost$/],
    ["slow", /^30% lost$/],
  ]) {
    await page.getByTestId(toggle).click();
    await expectText(label, expectedLabel);
    await expectStatus(linkDirection(page, 3, 1), "slow or lossy");
  }
  await page.getByTestId("lossy").click();
  await expect(label).toHaveCount(0);

  await linkDirection(page, 1, 3).getByTestId("cut-one-way").click();
  await expectLinkFaults(page, 1);
  await expectStatus(linkDirection(page, 1, 3), "cut");
  await expectStatus(linkDirection(page, 3, 1), "healthy");
  const distanceFromSender = async (path) => {
    const { x, y, width, height } = await page.locator(`.cut-link path${path}`).boundingBox();
    return Math.hypot(x + width / 2 - node1.x, y + height / 2 - node1.y);
  };
  const arrowhead = await distanceFromSender(":nth-child(1):nth-last-child(2)");
  expect(arrowhead, "the arrowhead runs into the break").toBeLessThan(await distanceFromSender(":nth-child(2)"));

  await linkDirection(page, 3, 1).getByTestId("cut-one-way").click();
  await expectLinkFaults(page, 2);
  await page.getByTestId("cut").filter({ hasText: "Heal" }).click();
  await expectLinkFaults(page, 0);
  await expectStatus(linkDirection(page, 1, 3), "healthy");
});

test("shortcuts pause, resume, isolate and reconnect a node", async ({ page }) => {
  await openPaused(page);
  await press(page, "p");
  await expectText(page.getByTestId("notice"), "Select a node first");
  await press(page, "3", "p");
  await expectNodeState(page, 3, "paused");
  await expectStatus(page.getByTestId("inspector"), "paused");
  await press(page, "p");
  await expectNodeState(page, 3, "up");
  await press(page, "i");
  await expectPartitions(page, "1 2 4 5|3");
  await expectStatus(page.getByTestId("inspector"), "cut off");
  await press(page, "h");
  await expectPartitions(page, "1 2 3 4 5");
  await expectLinkFaults(page, 0);
});

test("a Byzantine node lists its twins until the action is undone", async ({ page }) => {
  await openPaused(page);
  await press(page, "2");
  const panel = page.getByTestId("panel");
  await panel.getByTestId("equivocation").locator("summary").click();
  await panel.getByTestId("equivocate").click();
  await expect(panel.getByTestId("twins")).toBeVisible();
  await press(page, "z");
  await expect(panel.getByTestId("twins")).toHaveCount(0);
});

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
