// The live sequence diagram: growing, following, seeking and copying.

import { expectAccessible } from "../support/accessibility.mjs";
import { openApp, openScenario, pause, press, readRun, setMaxSpeed, waitForRun } from "../support/app.mjs";
import { CLIPBOARD_PERMISSIONS } from "../support/data.mjs";
import { expect, test } from "../support/fixtures.mjs";

test.use({ permissions: CLIPBOARD_PERMISSIONS });

const write = (value) => ({ request: { client: "A", node: 1, command: { write: { key: "x", value } } } });

/** Two of five nodes crash, and then three writes produce more rows than fit the panel. */
const SCENARIO = {
  version: 2,
  protocol: "vote",
  plan: [
    { at: 1_000, action: { kill: 4 } },
    { at: 1_000, action: { kill: 5 } },
    ...[1, 2, 3].map((value) => ({ at: 2_000, action: write(value) })),
  ],
};

test("the sequence diagram follows the run, seeks and copies itself as Mermaid", async ({ page }) => {
  const list = page.getByTestId("sequence-list");
  const rows = page.getByTestId("sequence-row");
  const decision = (value) => list.getByRole("option", { name: `Quorum: x = ${value} is committed` });
  await openApp(page);
  await openScenario(page, SCENARIO);
  await page.getByTestId("tab-sequence").click();
  await setMaxSpeed(page);
  await expect(decision(3)).toBeAttached();
  await pause(page);
  await expect(rows.last()).toBeInViewport();
  await expectAccessible(page);

  await list.evaluate((element) => element.scrollTo(0, 0));
  await expect(rows.first()).toHaveAccessibleName(/^Nodes 4 and 5 crash/);
  await expect(list.locator('[data-lost="2"]').first()).toBeInViewport();
  await page.getByTestId("sequence-follow").click();
  await expect(rows.last()).toBeInViewport();
  await expect(page.getByTestId("sequence-follow")).toBeHidden();

  await page.getByTestId("sequence-copy").click();
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toContain("Note over n4,n5: Nodes 4 and 5 crash");

  const end = await readRun(page);
  await list.evaluate((element) => element.scrollTo(0, 0));
  await decision(1).click();
  const afterClick = await waitForRun(page, ({ step }) => step < end.step);
  await expect(decision(2)).toHaveCount(0);

  await list.focus();
  await press(page, "Home", "Enter");
  await waitForRun(page, ({ step }) => step < afterClick.step);
  await expect(rows).toHaveCount(1);

  await page.getByTestId("sequence-spacetime").click();
  await expect(page.getByTestId("diagram")).toBeVisible();
  await expect(list).toHaveCount(0);
});
