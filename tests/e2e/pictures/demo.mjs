// The README's animation: write, kill, heal and partition, at the pace of the app. It ends when the minority's write fails.

import { advanceUntil, capture, openSandbox, outline, verdict } from "./camera.mjs";
import { encodeGif } from "./gif.mjs";

const VIEWPORT = { width: 920, height: 650 };
const FRAME_MS = 100;
/** How long a control is outlined before it is clicked. */
const CLICK_MS = 450;
/** How long the dwell on an outcome lasts, together with the messages that follow it. */
const SETTLE_MS = 2800;
/** How long an outcome then stays on the screen. */
const READING_MS = 500;
/** How much longer the last outcome stays, before the animation starts again. */
const ENDING_MS = 2000;

class Recording {
  frames = [];

  constructor(page) {
    this.page = page;
  }

  /** Shows the page as it is for `durationMs`. */
  async hold(durationMs) {
    const png = await capture(this.page);
    const last = this.frames.at(-1);
    if (last?.png.equals(png)) last.durationMs += durationMs;
    else this.frames.push({ png, durationMs });
  }

  async playFrame() {
    await this.page.clock.runFor(FRAME_MS);
    await this.hold(FRAME_MS);
    return FRAME_MS;
  }

  async click(...testIds) {
    for (const testId of testIds) {
      const control = this.page.getByTestId(testId);
      const frame = await outline(this.page, control);
      await this.hold(CLICK_MS);
      await frame.evaluate((element) => element.remove());
      await control.click();
      await this.playFrame();
    }
  }

  /** Plays until `outcome` is visible, and leaves time to read it. */
  async playUntil(outcome) {
    await advanceUntil(outcome, () => this.playFrame());
    let settledMs = 0;
    while (settledMs < SETTLE_MS) settledMs += await this.playFrame();
    await this.hold(READING_MS);
  }
}

export async function recordDemo(page, language) {
  await openSandbox(page, VIEWPORT);
  const recording = new Recording(page);
  const committed = verdict(page, "committed");
  const pausedAtBlockedWrite = page.getByTestId("hold");

  await recording.click("write-A");
  await recording.playUntil(committed);

  await recording.click("tool-kill", "node-3", "node-4", "node-5", "tool-cancel", "write-A");
  await recording.playUntil(pausedAtBlockedWrite);
  await recording.click("heal");
  await recording.playUntil(committed);

  await recording.click("tool-partition", "node-4", "node-5", "partition-confirm");
  await recording.playUntil(page.locator('[data-components="1 2 3|4 5"]'));
  await recording.click("write-A");
  await recording.playUntil(committed);
  await recording.click("write-B");
  await recording.playUntil(pausedAtBlockedWrite);
  await recording.click("hold-time-out");
  const failed = { en: "failed", zh: "失败" }[language];
  await recording.playUntil(page.getByTestId("status-line").filter({ hasText: failed }));
  await recording.hold(ENDING_MS);
  return encodeGif(recording.frames);
}
