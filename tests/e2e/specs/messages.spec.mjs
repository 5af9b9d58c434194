// Inspecting and manipulating messages in flight.

import {
  expectRun,
  expectText,
  nodeCenter,
  openPaused,
  press,
  readRun,
  readText,
  waitForRun,
} from "../support/app.mjs";
import { expect, test } from "../support/fixtures.mjs";

const MAX_STEPS = 100;

/** Advances event by event until the run satisfies `predicate`, and returns its state. */
async function stepUntil(page, predicate) {
  let run = await readRun(page);
  while (!predicate(run)) {
    expect(run.step, `steps until ${predicate}`).toBeLessThan(MAX_STEPS);
    await page.getByTestId("step-forward").click();
    run = await expectRun(page, { step: run.step + 1 });
  }
  return run;
}

/** Clicks along the links of node 1 until a message is hit. Messages are on a canvas and have no locator. */
async function clickAnyMessage(page) {
  const from = await nodeCenter(page, 1);
  for (const node of [2, 3, 4, 5]) {
    const to = await nodeCenter(page, node);
    for (let fraction = 0.2; fraction < 0.85; fraction += 0.03) {
      await page.mouse.click(from.x + (to.x - from.x) * fraction, from.y + (to.y - from.y) * fraction);
      if (await page.getByTestId("delivery-status").isVisible()) return;
    }
  }
  throw new Error("no message on the links of node 1");
}

/** Returns the value of a time field in the inspector, in milliseconds. */
async function readTimeField(page, label) {
  const text = await readText(page.getByTestId("inspector").locator(".field", { hasText: label }).locator("dd"));
  expect(text).toMatch(/^\d+ ms/);
  return Number.parseInt(text, 10);
}

/** Cycles through the messages in flight until `isSelected` holds. */
async function selectMessage(page, isSelected) {
  for (let presses = 0; presses < 20 && !(await isSelected()); presses += 1) await press(page, "m");
  expect(await isSelected(), `a message satisfies ${isSelected}`).toBe(true);
}

test("a message can be delayed, duplicated, delivered early and dropped", async ({ page }) => {
  await openPaused(page);
  const start = await stepUntil(page, ({ inFlight }) => inFlight >= 4);
  await clickAnyMessage(page);
  const inspector = page.getByTestId("inspector");
  const heading = inspector.locator("h2").first();
  const status = page.getByTestId("delivery-status");
  await expectText(status, /^arrives in/);
  const title = await readText(heading);
  const dueMs = await readTimeField(page, "Due at");
  const delayedMs = dueMs + 200;

  await page.getByTestId("delay").click();
  await expect(inspector.getByText(`${delayedMs} ms`, { exact: true })).toBeVisible();

  // The duplicate is a separate message, marked with a pill.
  await inspector.getByTestId("duplicate").click();
  await expectRun(page, { inFlight: start.inFlight + 1, at: start.at });
  await selectMessage(page, () => inspector.locator(".route .pill").isVisible());
  await expect(heading).toHaveText(title);
  await page.getByTestId("deliver").click();
  await page.getByTestId("step-forward").click();
  await expectText(status, `arrived at ${Math.round(start.at / 1000)} ms`);
  await expect(page.getByTestId("drop")).toHaveAttribute("aria-disabled", "true");

  // The original is still in flight after its first due time.
  await stepUntil(page, ({ at }) => at > dueMs * 1000);
  await selectMessage(page, async () => (await readTimeField(page, "Due at")) === delayedMs);
  await page.getByTestId("drop").click();
  const end = await stepUntil(page, ({ at }) => at > delayedMs * 1000);
  await expectText(status, /^dropped at/);

  const sentMs = await readTimeField(page, "Sent at");
  await page.getByTestId("cause").click();
  const cause = await waitForRun(page, ({ step }) => step < end.step);
  expect(Math.round(cause.at / 1000)).toBe(sentMs);
});
