// The sandbox: the top bar's controls, the buttons on clients and the side panel. The stage is the
// drawing of the cluster. A sandbox is a run that starts as an idle cluster, for free
// experimentation.

import { EXPLORE, expectNodeState, expectPartitions, expectText, expectVerdict, openApp } from "../support/app.mjs";
import { LAPTOP, PHONE } from "../support/data.mjs";
import { expect, test } from "../support/fixtures.mjs";

test.describe("on a phone", () => {
  test.use({ viewport: PHONE, hasTouch: true, isMobile: true });

  test("fourteen taps show that only the majority side of a partition commits", async ({ page }) => {
    const tap = async (...testIds) => {
      for (const testId of testIds) await page.getByTestId(testId).tap();
    };
    await openApp(page, "./");
    await tap("menu", "menu-explore");
    for (const node of [6, 7]) {
      await page.locator("[data-testid=cluster-nodes] ~ button").tap();
      await expectNodeState(page, node, "up");
    }
    await expectText(page.getByTestId("cluster-quorum"), "4");
    expect((await page.getByTestId("write-A").boundingBox()).height).toBeGreaterThanOrEqual(44);
    await tap("write-A");
    await expectVerdict(page, "committed");

    await tap("tool-partition", "node-5", "node-6", "node-7", "partition-confirm");
    await expectPartitions(page, "1 2 3 4|5 6 7");
    await tap("write-A", "write-B");
    await tap("properties-open");
    const operations = (status) => page.locator(`[data-testid=history-row][data-status=${status}]`);
    await expect(operations("indeterminate")).toHaveCount(1);
    await expect(operations("committed")).toHaveCount(2);

    await tap("heal");
    await expectPartitions(page, "1 2 3 4 5 6 7");
  });
});

test("a selection shows the State tab without moving the stage, and arrow keys switch tabs", async ({ page }) => {
  await page.setViewportSize(LAPTOP);
  await openApp(page, EXPLORE);
  const selectedTab = page.getByRole("tab", { selected: true });
  const stageBounds = () => page.getByTestId("stage").boundingBox();
  await expect(selectedTab).toHaveText("Sequence");

  const docked = await stageBounds();
  await page.getByTestId("node-2").click();
  await expect(selectedTab).toHaveText("State");
  expect(await stageBounds()).toEqual(docked);

  await selectedTab.press("ArrowRight");
  await expect(selectedTab).toHaveText("Settings");
  await expect(selectedTab).toBeFocused();

  await page.getByTestId("panel-close").click();
  await expect(page.getByTestId("panel")).toHaveCount(0);
  const closed = await stageBounds();
  await page.getByTestId("node-4").click();
  await expect(selectedTab).toHaveText("State");
  expect(await stageBounds()).toEqual(closed);
});
