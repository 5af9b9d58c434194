// Input goes to the target that it was meant for, and is never dropped.

import {
  chooseProtocol,
  clickTool,
  EXPLORE,
  expect,
  expectPaused,
  expectRun,
  nodeCenter,
  openApp,
  openPaused,
  openSettings,
  press,
  readRun,
  waitForFrames,
  waitForRun,
} from "../support/app.mjs";
import { test } from "../support/fixtures.mjs";

test("a press on a node has no effect if it is released elsewhere", async ({ page }) => {
  await openApp(page, EXPLORE);
  await clickTool(page, "tool-kill");
  const stage = await page.getByTestId("stage").boundingBox();
  const corners = [
    { x: stage.x + 5, y: stage.y - 5 },
    { x: stage.x + 5, y: stage.y + 5 },
  ];
  for (const [index, corner] of corners.entries()) {
    const node = await nodeCenter(page, 3);
    await page.mouse.move(node.x, node.y);
    await page.mouse.down();
    await page.mouse.move(corner.x, corner.y, { steps: 4 });
    await page.mouse.up();
    await page.getByTestId("write-A").click();
    await expect(page.getByTestId("status-body")).toContainText(new RegExp(`x\\s=\\s${index + 1} did not wait`));
    await expect(page.getByTestId("node-3")).toHaveAttribute("data-status", "up");
  }
});

test("a click or a double click on a node opens its menu beside it, and moves nothing", async ({ page }) => {
  await openPaused(page);
  const { hash } = await readRun(page);
  const centers = [await nodeCenter(page, 5), await nodeCenter(page, 1)];
  const menu = page.getByTestId("menu-of-node");
  for (const [index, node] of [5, 1].entries()) {
    const { x, y } = centers[index];
    await page.mouse.click(x, y, { clickCount: index + 1, delay: 50 });
    await expect(menu).toHaveAttribute("data-opener", `node-${node}`);
    expect(await nodeCenter(page, node)).toEqual({ x: expect.closeTo(x), y: expect.closeTo(y) });
    const [ring, box] = [await page.locator(".node.selected .ring").boundingBox(), await menu.boundingBox()];
    const gap = Math.max(box.x - ring.x - ring.width, ring.x - box.x - box.width);
    expect(gap).toBeGreaterThan(0);
    expect(gap).toBeLessThan(20);
  }
  await expectRun(page, { hash });
});

test("Page Down scrolls the settings, and steps the run after a click on the stage", async ({ page }) => {
  await openPaused(page);
  await openSettings(page);
  const before = await readRun(page);
  await press(page, "PageDown");
  await expect.poll(() => page.locator("#panel-body").evaluate((body) => body.scrollTop)).toBeGreaterThan(0);
  expect((await readRun(page)).step).toBe(before.step);

  await page.getByTestId("stage").click({ position: { x: 5, y: 5 } });
  await press(page, "PageDown");
  await waitForRun(page, ({ step }) => step > before.step);
});

test("an arrow key steps from the number that was typed", async ({ page }) => {
  await openApp(page, EXPLORE);
  const nodes = page.getByTestId("cluster-nodes");
  await nodes.fill("8");
  await nodes.press("ArrowUp");
  await expect(nodes).toHaveValue("9");
  await expect(page.getByTestId("node-9")).toBeVisible();
  await nodes.press("ArrowDown");
  await expect(nodes).toHaveValue("8");
});

const waysToCloseBranches = (page) =>
  Object.entries({
    Escape: () => press(page, "Escape"),
    Button: () => page.getByTestId("branches-dialog").getByTestId("close-dialog").click(),
    Back: () => page.goBack(),
  });

test("a dialog stays open if a key opens it again before its close event", async ({ page }) => {
  await openPaused(page);
  await press(page, "v");
  const dialog = page.getByTestId("branches-dialog");
  for (const [name, close] of waysToCloseBranches(page)) {
    await expect(dialog).toBeVisible();
    const pending = await dialog.evaluateHandle((dialog) => {
      const observer = new MutationObserver(() => {
        observer.disconnect();
        document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "v", bubbles: true }));
      });
      observer.observe(dialog, { attributeFilter: ["open"] });
      return { closed: new Promise((resolve) => dialog.addEventListener("close", () => resolve(), { once: true })) };
    });
    await close();
    await pending.evaluate(({ closed }) => closed);
    await waitForFrames(page, 10);
    await expect(dialog, name).toBeVisible();
  }
});

test("a branch keeps the name that is being typed when its dialog closes", async ({ page }) => {
  await openPaused(page);
  await press(page, "v");
  for (const [name, close] of waysToCloseBranches(page)) {
    await page.getByTestId("branch-rename").click();
    await page.getByTestId("branch-name-field").fill(name);
    await close();
    await expect(page.getByTestId("branch-0")).toHaveCount(0);
    await press(page, "v");
    await expect(page.getByTestId("branch-0").locator(".branch-name b")).toHaveText(name);
  }
});

test("Pause does not restart a run that has stopped since the button was drawn", async ({ page }) => {
  await openApp(page, EXPLORE);
  // Its heartbeats never end.
  await chooseProtocol(page, "raft");
  await expect(page.getByTestId("play")).toHaveAccessibleName("Pause");
  // Nothing is rendered within one task.
  await page.getByTestId("play").evaluate((button) => {
    document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "Home", bubbles: true }));
    button.click();
  });
  await waitForFrames(page, 3);
  await expectPaused(page);
});

test.describe("on a touch screen", () => {
  test.use({ hasTouch: true });

  test("a typed number applies to the side for which it was typed", async ({ page }) => {
    await openApp(page, EXPLORE);
    await press(page, "c");
    const [first, second] = [page.getByTestId("side-first"), page.getByTestId("side-second")];
    await expect(second.getByTestId("node-6")).toBeVisible();
    await page.getByTestId("cluster-nodes").tap();
    await page.getByTestId("cluster-nodes").fill("7");
    await first.getByTestId("node-1").tap();
    await expect(second.getByTestId("node-7")).toBeVisible();
    await expect(first.getByTestId("side")).toHaveAttribute("aria-pressed", "true");
    await expect(page.getByTestId("cluster-nodes")).toHaveValue("5");
  });
});
