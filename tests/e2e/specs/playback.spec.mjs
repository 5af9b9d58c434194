// Seeking with the timeline.

import {
  expectPaused,
  expectRun,
  expectVerdict,
  openApp,
  pause,
  press,
  setMaxSpeed,
  waitForRun,
} from "../support/app.mjs";
import { SOAK, test } from "../support/fixtures.mjs";

/** Plays the default run for a while, pauses at its end and returns its state. */
async function openWithHistory(page) {
  await openApp(page);
  await setMaxSpeed(page);
  await expectVerdict(page, "committed");
  await waitForRun(page, ({ step }) => step > 30);
  await pause(page);
  await press(page, "End");
  return waitForRun(page, ({ step }) => step > 30);
}

test("the timeline seeks by keyboard and by dragging", SOAK, async ({ page }) => {
  const end = await openWithHistory(page);
  const timeline = page.getByTestId("timeline");
  await timeline.press("PageDown");
  const earlier = await waitForRun(page, ({ at }) => at < end.at);
  await press(page, "ArrowRight");
  await waitForRun(page, ({ at }) => at > earlier.at);
  await press(page, "Home");
  await expectRun(page, { at: 0 });

  const box = await timeline.boundingBox();
  const pointAt = (fraction) => [box.x + box.width * fraction, box.y + box.height / 2];
  await page.mouse.move(...pointAt(0.5));
  await page.mouse.down();
  const halfway = await waitForRun(page, ({ at }) => at > 0);
  await page.mouse.move(...pointAt(0.3), { steps: 4 });
  await waitForRun(page, ({ at }) => at > 0 && at < halfway.at);
  await page.mouse.up();
  await expectPaused(page);
  await press(page, "End");
  await expectRun(page, end);
});
