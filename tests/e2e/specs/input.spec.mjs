// Input goes to the target that it was meant for, and is never dropped.

import { clickTool, EXPLORE, expect, nodeCenter, openApp } from "../support/app.mjs";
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
    await expect(page.getByTestId("request")).toHaveCount(index + 1);
    await expect(page.getByTestId("node-3")).toHaveAttribute("data-status", "up");
  }
});
