// Screens on which several parts compete for room.

import {
  chooseProtocol,
  clickMenuItem,
  EXPLORE,
  expectNodeState,
  expectPartitions,
  expectPressed,
  expectText,
  findSandbox,
  openApp,
  press,
  setMaxSpeed,
  submitField,
  toolbarControl,
  waitForStableLayout,
} from "../support/app.mjs";
import { LANDSCAPE_PHONE, LAPTOP, PHONE } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { findObscuredContent } from "../support/layout.mjs";

test.use({ viewport: LAPTOP });

async function blockWrite(page) {
  await openApp(page, EXPLORE);
  await setMaxSpeed(page);
  await press(page, "s", "1", "2", "Enter");
  await expectPartitions(page, "3 4 5|1 2");
  await page.getByTestId("write-B").click();
  await page.getByTestId("write-A").click();
  await expect(page.getByTestId("hold")).toBeVisible();
}

/** Plays a run of an article to its end, and shows that on a phone. */
async function finishOnPhone(page, article, run) {
  await openApp(page, `?page=article-${article}`);
  await page.getByTestId(`run-${run}`).click();
  await setMaxSpeed(page);
  await expect(page.getByTestId("article-verdict")).toBeVisible({ timeout: 120_000 });
  await page.setViewportSize(PHONE);
  await waitForStableLayout(page);
}

test("a phone in landscape keeps Flow however low it is, and a low slide says that it has no room", async ({
  page,
}) => {
  await blockWrite(page);
  await page.setViewportSize(LANDSCAPE_PHONE);
  await expect(page.locator(".flow-collector")).toHaveCount(2);
  await page.setViewportSize({ ...LANDSCAPE_PHONE, height: 310 });
  await waitForStableLayout(page);
  await expect(page.locator(".flow-collector")).toHaveCount(2);
  // A presentation does not scroll.
  await clickMenuItem(page, "menu-present");
  await expectText(await toolbarControl(page, "layout-chart"), "no room");
  await expectPressed(page.getByTestId("tools-menu"), "layout-ring");
  await press(page, "Escape");
  expect(await findObscuredContent(page)).toEqual([]);
  await page.setViewportSize(LAPTOP);
  await expectPressed(page, "layout-chart");
  await expect(page.locator(".flow-collector")).toHaveCount(2);
});

test("a presenter changes N while a write is blocked", async ({ page }) => {
  await blockWrite(page);
  await page.getByTestId("present").click();
  await expect(page.getByTestId("presenter-bar")).toBeAttached();
  await expect(page.getByTestId("hold")).toBeVisible();
  await expect.poll(() => findObscuredContent(page)).toEqual([]);
  await submitField(page, "cluster-nodes", "7");
  await expectNodeState(page, 7, "up");
});

test("the protocol's whole name shows beside three sizes and a warning", SOAK, async ({ page }) => {
  await openApp(page, EXPLORE);
  await chooseProtocol(page, "register");
  await submitField(page, "cluster-read", "1");
  await expect(page.getByTestId("properties-open")).toBeVisible();
  const name = await page.getByTestId("cluster-protocol").textContent();
  for (const viewport of [LAPTOP, PHONE]) {
    await page.setViewportSize(viewport);
    await expectText(page.locator(".protocol-picker span"), name);
    await expect.poll(() => findObscuredContent(page)).toEqual([]);
  }
});

test("compared runs on a phone keep their text on the stage, under plain headings", SOAK, async ({ page }) => {
  await finishOnPhone(page, 1, "backup-takes-over-2");
  for (const stage of await page.getByTestId("stage").all()) {
    const [outer, tallies] = [await stage.boundingBox(), await stage.getByTestId("tally").all()];
    expect(tallies).not.toHaveLength(0);
    for (const tally of tallies) {
      const inner = await tally.boundingBox();
      expect(inner.y + inner.height).toBeLessThanOrEqual(outer.y + outer.height);
    }
  }
  await expect(page.getByTestId("side")).toHaveText(["Coordinator · Majority vote", "Leaderless · Majority vote"]);
});

test("the Program/Cluster switch can be reached on a phone at the end of a run", SOAK, async ({ page }) => {
  await finishOnPhone(page, 1, "quorum-vote-code-1");
  await page.getByTestId("stage").hover();
  await page.mouse.wheel(0, 1_000);
  await expect(page.locator(".program .tabs")).toBeInViewport({ ratio: 1 });
  await page.locator(".program .tabs button").first().click();
  await expect(page.locator(".program.open")).toBeVisible();
});

test("a phone in landscape scrolls to the end of the stage, despite captions or a replica bar", async ({ page }) => {
  async function expectEndOfStage(label) {
    await page.setViewportSize(LANDSCAPE_PHONE);
    await waitForStableLayout(page);
    const stage = page.getByTestId("stage");
    await stage.hover();
    await page.mouse.wheel(0, 1_000);
    // The stage may be higher than the screen.
    const bottomOf = (locator) => locator.evaluate((element) => element.getBoundingClientRect().bottom);
    const hidden = async () => (await bottomOf(stage)) - (await bottomOf(page.locator(".workspace")));
    await expect.poll(hidden).toBeLessThan(1);
    await expect(stage.getByText(label).first()).toBeInViewport({ ratio: 0.95 });
  }

  await openApp(page, EXPLORE);
  await findSandbox(page, "sharded");
  await page.getByTestId("panel-close").click();
  await expectEndOfStage("every key has a quorum");
  await page.setViewportSize(LAPTOP);
  await finishOnPhone(page, 2, "node-joins-2");
  await expectEndOfStage("needs 2 of 3");
});

test("a narrow editor shows all of its controls", async ({ page }) => {
  await page.setViewportSize(LANDSCAPE_PHONE);
  await openApp(page, "?task=durability");
  await expect(page.getByTestId("program-verify")).toBeInViewport({ ratio: 0.99 });
  const picker = await page.locator(".program select").boundingBox();
  expect(picker.width).toBeGreaterThan(80);
});

test("the closing slide fits on a phone in landscape", async ({ page }) => {
  await page.setViewportSize(LANDSCAPE_PHONE);
  await openApp(page, "?lecture=quorums&step=16");
  const takeaways = page.locator(".closing ol");
  while (!(await takeaways.isVisible())) await press(page, "PageDown");
  await expect(takeaways).toBeInViewport({ ratio: 0.99 });
  const bar = await page.getByTestId("presenter-bar").boundingBox();
  expect((await takeaways.boundingBox()).y).toBeGreaterThanOrEqual(bar.y + bar.height);
});
