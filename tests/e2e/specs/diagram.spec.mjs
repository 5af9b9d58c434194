// The space-time diagram: causality, filters, panning and zooming.

import { expectAccessible } from "../support/accessibility.mjs";
import {
  FAST_POLL, expectText, openPaused, openTab, press, readRun, readText, repeat, waitForFrames, waitForRun,
} from "../support/app.mjs";
import { SOAK, expect, test } from "../support/fixtures.mjs";
import { expectNoHorizontalScroll } from "../support/layout.mjs";

const countMessages = async (page) => Number(await page.getByTestId("diagram-axis").getAttribute("data-arrows"));

const expectMessageCount = (page) => expect.poll(() => countMessages(page), { ...FAST_POLL, message: "messages drawn" });

test.beforeEach(async ({ page }) => {
  await openPaused(page);
  await press(page, ...repeat("ArrowRight", 20));
  await openTab(page, "sequence");
  await page.getByTestId("sequence-spacetime").click();
  await expect(page.getByTestId("diagram")).toBeVisible();
  await expectMessageCount(page).toBeGreaterThan(5);
});

test("arrow keys select events and show their causes", async ({ page }) => {
  const causes = page.locator(".diagram-causes");
  const description = page.getByTestId("diagram-description");
  await page.getByTestId("diagram-axis").focus();
  // The first event is the client's request.
  await press(page, "ArrowRight");
  await expect(causes.getByText(/^0 events in its causal past$/)).toBeVisible();
  const firstDescription = await readText(description);
  await press(page, "ArrowDown", "ArrowRight");
  await expect(causes.getByText(/^[1-9]\d* events? in its causal past$/)).toBeVisible();
  expect(await readText(description)).not.toBe(firstDescription);

  const before = await readRun(page);
  await press(page, "Enter");
  await waitForRun(page, ({ step }) => step > 0 && step < before.step);
  await press(page, "d");
  await expect(page.getByTestId("diagram")).toHaveCount(0);
});

test("the mouse selects a message, filters kinds, zooms, pans and seeks", SOAK, async ({ page }) => {
  const axis = page.getByTestId("diagram-axis");
  const box = await axis.boundingBox();
  const tooltip = axis.locator(".timeline-tip");
  // Scans along the first lifeline for the message that leaves it.
  let tooltipText = "";
  for (let x = 40; x < box.width && !tooltipText.includes("client A"); x += 4) {
    await page.mouse.move(box.x + x, box.y + 45);
    await waitForFrames(page, 2);
    if (await tooltip.isVisible()) tooltipText = await readText(tooltip);
  }
  expect(tooltipText).toContain("write x = 7: client A to node 1");
  await page.mouse.down();
  await page.mouse.up();
  await expectText(page.getByTestId("diagram-description"), "causal future");
  await expectText(page.getByTestId("inspector"), "write x = 7");
  await page.getByTestId("panel-close").click();

  const total = await countMessages(page);
  await page.getByTestId("diagram-kinds").locator("summary").click();
  await page.getByTestId("kind-vote.message.commit").uncheck();
  await expectMessageCount(page).toBeLessThan(total);
  await page.getByTestId("kind-vote.message.commit").check();
  await expectMessageCount(page).toBe(total);
  await page.getByTestId("diagram-kinds").locator("summary").click();

  const [centerX, centerY] = [box.x + box.width / 2, box.y + box.height / 2];
  await page.mouse.move(centerX, centerY);
  for (let notch = 0; notch < 12; notch += 1) await page.mouse.wheel(0, -300);
  await expectMessageCount(page).toBeLessThan(total);
  await page.getByTestId("diagram-fit").click();
  await expectMessageCount(page).toBeGreaterThanOrEqual(total);

  const before = await readRun(page);
  await page.mouse.move(centerX, centerY);
  await page.mouse.down();
  await page.mouse.move(centerX - 100, centerY, { steps: 8 });
  await page.mouse.up();
  expect((await readRun(page)).at, "panning does not seek").toBe(before.at);
  await page.getByTestId("diagram-fit").click();
  await page.mouse.dblclick(box.x + box.width * 0.3, box.y + 12);
  await waitForRun(page, ({ at }) => at < before.at);
});

test.describe("on a tablet in Chinese", () => {
  test.use({ viewport: { width: 1024, height: 768 }, hasTouch: true, locale: "zh-CN", colorScheme: "dark" });

  test("pinching zooms the diagram", SOAK, async ({ page, context }) => {
    await expect(page.getByTestId("diagram")).toHaveAttribute("aria-label", "时空图");
    await expectNoHorizontalScroll(page);
    await expectAccessible(page);

    const total = await countMessages(page);
    const box = await page.getByTestId("diagram-axis").boundingBox();
    const devtools = await context.newCDPSession(page);
    const touch = (type, touchPoints) => devtools.send("Input.dispatchTouchEvent", { type, touchPoints });
    const fingers = (spread) =>
      [-spread, spread].map((dx, id) => ({ x: box.x + box.width * 0.7 + dx, y: box.y + box.height / 2, id }));
    await touch("touchStart", fingers(20));
    for (let spread = 30; spread <= 90; spread += 10) await touch("touchMove", fingers(spread));
    await touch("touchEnd", []);
    await expectMessageCount(page).toBeLessThan(total);
  });
});
