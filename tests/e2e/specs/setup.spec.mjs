// The controls that change the setup, and the sides of a comparison.

import {
  clickTool,
  EXPLORE,
  expectNodeState,
  expectText,
  openApp,
  openScenario,
  openSettings,
  press,
  submitField,
} from "../support/app.mjs";
import { expect, test } from "../support/fixtures.mjs";

test("a rejected switch stays off and says why", async ({ page }) => {
  await openApp(page, EXPLORE);
  const params = { nodes: 5, replicas: 3, placement: "ring", sloppy: true };
  await openScenario(page, { version: 2, protocol: "register", params });
  await openSettings(page);
  const spare = page.getByTestId("param-spare");
  for (let click = 0; click < 2; click++) {
    await spare.click();
    await expectText(page.locator(".switch:has(#param-spare) + .field-error"), "sloppy quorum");
    await expect(spare).not.toBeChecked();
  }
});

test("controls show and keep values that only a file can set", async ({ page }) => {
  await openApp(page, EXPLORE);
  const [a, b] = [{ node: 1 }, { node: 2 }];
  await openScenario(page, {
    version: 2,
    protocol: "raft",
    layout: "ring",
    network: { loss_permille: 5 },
    plan: [
      { at: 0, action: { skew: { node: 1, permille: 300 } } },
      { at: 0, action: { degrade: { a, b, settings: { slow_percent: 5000, loss_permille: null } } } },
    ],
  });
  await openSettings(page);
  await expect(page.getByTestId("loss")).toHaveValue("0.5");
  await page.getByTestId("node-1").click();
  await page.getByTestId("menu-inspect").click();
  await expect(page.getByTestId("skew").locator("option:checked")).toHaveText(/30% longer/);
  await press(page, "j");
  await page.getByTestId("lossy").click();
  await expectText(page.locator(".degraded-link text"), "50× slower · 30% lost");
});

test("a node that only the second side has can be killed, and a file says which side it keeps", async ({ page }) => {
  await openApp(page, EXPLORE);
  await press(page, "c");
  const second = page.getByTestId("side-second");
  await clickTool(page, "tool-kill");
  await second.getByTestId("node-6").click();
  await expectNodeState(second, 6, "down");
  await expectText(page.getByTestId("notice").first(), "The first side skips this.");
  await press(page, "Control+s");
  await expectText(page.getByTestId("share-one-side"), "second side");
});

test("both panes of a presented comparison have the clients that have not acted", async ({ page }) => {
  await openApp(page, EXPLORE);
  await press(page, "s", "4", "5", "Enter", "c", "f");
  await expect(page.locator(".app[data-view=present]").getByTestId("client-B")).toHaveCount(2);
});

test("the request form forgets a node that a smaller cluster lacks", async ({ page }) => {
  await openApp(page, EXPLORE);
  await page.getByTestId("client-A").dispatchEvent("click");
  await page.getByTestId("request-node").selectOption({ index: 5 });
  await submitField(page, "cluster-nodes", "3");
  await page.getByTestId("request-write").click();
  await expectText(page.getByTestId("client-A"), "write x = 1");
});

test("Ctrl+Z undoes a number that was typed, while its field has the focus", async ({ page }) => {
  await openApp(page, EXPLORE);
  await press(page, "2", "k");
  await submitField(page, "cluster-nodes", "7");
  await expectNodeState(page, 7, "up");
  await press(page, "Control+z");
  await expectNodeState(page, 2, "down");
  await expect(page.getByTestId("cluster-nodes")).toHaveValue("5");
});
