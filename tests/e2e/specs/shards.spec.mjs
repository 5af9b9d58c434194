// Choosing a key, losing a shard, adding the spare and changing the selection policy, without a file.

import { expectAccessible } from "../support/accessibility.mjs";
import {
  EXPLORE,
  expectPressed,
  expectVerdict,
  findSandbox,
  openApp,
  openExample,
  setMaxSpeed,
} from "../support/app.mjs";
import { expect, test } from "../support/fixtures.mjs";

const keysOf = (page, node) => page.getByTestId(`node-${node}`).locator(".node-keys");

test("the spare takes over its keys, and a lost shard blocks only its own", async ({ page }) => {
  await openApp(page, EXPLORE);
  await findSandbox(page, "sharded");
  await setMaxSpeed(page);
  await page.getByTestId("key-w").click();
  await expectPressed(page, "key-w");
  await page.getByTestId("write-A").click();
  await expectVerdict(page, "committed");

  await page.getByTestId("add-spare").click();
  await expect(keysOf(page, 9)).toHaveText("vw");
  await expect(page.getByTestId("node-9")).toContainText("w = 1");
  await expect(keysOf(page, 3)).toHaveText("xy");
  await expect(page.getByTestId("add-spare")).toBeDisabled();

  await page.getByTestId("tool-kill").click();
  await page.getByTestId("node-4").click();
  await page.getByTestId("node-5").click();
  await expect(page.locator(".key-card")).toContainText("no quorum for y, z");
  await expectVerdict(page, "committed");
  await expectAccessible(page);
  await page.getByTestId("key-y").click();
  await page.getByTestId("write-A").click();
  await expectVerdict(page, "blocked");
});

test("another selection policy makes the slow replica the bottleneck", async ({ page }) => {
  await openApp(page, EXPLORE);
  await openExample(page, "register-slow-replica");
  await setMaxSpeed(page);
  await expect(page.getByTestId("node-3")).toContainText("queue full");
  await page.getByTestId("replica-policy").selectOption("random");
  await expect(page.getByTestId("status-line")).toContainText("Node 3 is the bottleneck");
});
