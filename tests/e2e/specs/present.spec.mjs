// In a sandbox or an example, Present is the normal screen with less on it.

import {
  EXPLORE,
  expectNodeState,
  expectPartitions,
  expectText,
  expectVerdict,
  openApp,
  openExample,
  press,
  setMaxSpeed,
  tabTo,
  waitForStableLayout,
} from "../support/app.mjs";
import { LAPTOP, PHONE, PROJECTOR } from "../support/data.mjs";
import { expect, test } from "../support/fixtures.mjs";
import { findObscuredContent, findUnreachableControls } from "../support/layout.mjs";

const SANDBOX = "?view=present&sandbox=1";

test.use({ viewport: LAPTOP });

async function boundsOf(page, testId) {
  await waitForStableLayout(page);
  return page.getByTestId(testId).boundingBox();
}

async function expectSentenceStageAndBar(page) {
  const sentence = await boundsOf(page, "status-line");
  const stage = await boundsOf(page, "stage");
  const bar = await boundsOf(page, "presenter-bar");
  expect(stage.width).toBe(page.viewportSize().width);
  expect(stage.y).toBeGreaterThanOrEqual(sentence.y + sentence.height - 0.5);
  expect(bar.y).toBeGreaterThanOrEqual(stage.y + stage.height - 0.5);
  expect(await findObscuredContent(page)).toEqual([]);
}

const INPUTS = {
  mouse: (page, testId) => page.getByTestId(testId).click(),
  keyboard: async (page, testId) => {
    const node = testId.match(/^node-(\d)$/);
    if (node) return press(page, node[1]);
    await tabTo(page, page.getByTestId(testId));
    await press(page, "Enter");
  },
};

for (const [input, activate] of Object.entries(INPUTS)) {
  test(`the suggested demo can be presented with the ${input}`, async ({ page }) => {
    const use = async (...testIds) => {
      for (const testId of testIds) await activate(page, testId);
    };
    await openApp(page, EXPLORE);
    await setMaxSpeed(page);
    await use("present", "write-A");
    await expectVerdict(page, "committed");
    const stage = await boundsOf(page, "stage");

    await use("tool-kill", "node-3", "node-4", "node-5", "tool-cancel", "write-A");
    await expectNodeState(page, 5, "down");
    await expectVerdict(page, "blocked");
    await use("heal");
    await expectText(page.getByTestId("client-A"), /x = 2.*ok/);

    await use("tool-partition", "node-4", "node-5", "partition-confirm");
    await expectPartitions(page, "1 2 3|4 5");
    await use("write-A");
    await expectText(page.getByTestId("client-A"), /x = 3.*ok/);
    await use("write-B", "hold-time-out");
    await expectText(page.getByTestId("status-line"), "x = 4 failed");
    await expectSentenceStageAndBar(page);

    await use("heal", "read-B");
    await expectText(page.getByTestId("client-B"), /read.*x = 3/);
    expect(await boundsOf(page, "stage")).toEqual(stage);
  });
}

test("the bar fades after a click, with the protocol and N, but the clients keep their buttons", async ({ page }) => {
  await openApp(page, SANDBOX);
  const bar = page.getByTestId("presenter-bar");
  for (const testId of ["cluster-protocol", "cluster-nodes", "panel-open", "timeline", "menu"]) {
    await expect(bar.getByTestId(testId)).toBeVisible();
  }
  await page.getByTestId("reset").click();
  await expect(page.getByTestId("run")).not.toHaveClass(/pointer-active/);
  await waitForStableLayout(page);
  await expect(bar, "it stays under the pointer").toHaveCSS("opacity", "1");
  await page.getByTestId("stage").hover();
  await expect(bar).toHaveCSS("opacity", "0");
  await expect(page.locator(".client-buttons")).toHaveCSS("opacity", "1");
  await expectSentenceStageAndBar(page);
});

test("an example has its captions above the stage, which a what-if does not move", async ({ page }) => {
  await openApp(page, EXPLORE);
  await openExample(page, "vote-partition");
  await press(page, "f", "PageDown");
  await expect(page.locator(".sentence-area").getByTestId("caption")).toBeVisible();
  await expect(page.getByTestId("presenter-bar").getByTestId("step-counter")).toBeVisible();
  await expectSentenceStageAndBar(page);
  const stage = await boundsOf(page, "stage");
  await press(page, "2", "k");
  await expect(page.getByTestId("what-if")).toBeVisible();
  expect(await boundsOf(page, "stage")).toEqual(stage);
});

test.describe("on a touch screen", () => {
  test.use({ viewport: PHONE, hasTouch: true, isMobile: true });

  test("the bar stays", async ({ page }) => {
    await openApp(page, SANDBOX);
    await expect(page.getByTestId("run")).not.toHaveClass(/pointer-active/);
    await expectSentenceStageAndBar(page);
    await expect(page.getByTestId("presenter-bar")).toHaveCSS("opacity", "1");
    expect(await findUnreachableControls(page)).toEqual([]);
  });
});

test("on a slide about replicas, each client has a card with Write and Read", async ({ page }) => {
  await page.setViewportSize(PROJECTOR);
  await openApp(page, "?lecture=quorums&step=13");
  await expect(page.locator(".client-buttons button")).toHaveText(["Write", "Read", "Write", "Read"]);
});
