// Main-thread time per frame and frame rate while a busy cluster plays at the default speed.
//
// Runs are opened by links, because an older baseline build may have different test ids.

import { expect } from "../support/app.mjs";
import { median, report, withNewPage } from "./common.mjs";

const SAMPLE_COUNT = 9;
const SAMPLE_DURATION_MS = 3_000;
const WARM_UP_MS = 1_500;

// Majority voting, with one client that sends a request every 100 ms.
const FIVE_NODES = "#s=BQR2b3RlAQVub2RlcwAFAAABoJwBgPEEAAABAeDGWwGgjQYAAAABAQAAAAAAAA&play";
const THIRTY_ONE_NODES = "#s=BQR2b3RlAQVub2RlcwAfAAABoJwBgPEEAAABAeDGWwGgjQYAAAABAQAAAAAAAA&play";

/** Runs in the page. Counts the animation frames in about `durationMs`. */
async function countFrames(durationMs) {
  const start = await new Promise(requestAnimationFrame);
  const result = { frames: 0, elapsedMs: 0 };
  while (result.elapsedMs < durationMs) {
    result.elapsedMs = (await new Promise(requestAnimationFrame)) - start;
    result.frames += 1;
  }
  return result;
}

async function samplePlayback(page) {
  const session = await page.context().newCDPSession(page);
  // Thread time is less sensitive to other load on the machine than wall-clock time.
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const busySeconds = async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return metrics.find(({ name }) => name === "TaskDuration").value;
  };
  await page.waitForTimeout(WARM_UP_MS);
  const before = await busySeconds();
  const { frames, elapsedMs } = await page.evaluate(countFrames, SAMPLE_DURATION_MS);
  const after = await busySeconds();
  return { frameMs: ((after - before) * 1_000) / frames, fps: (frames / elapsedMs) * 1_000 };
}

/** Plays `link` in a new page. Fails unless an element matches each of the `required` selectors. */
const sampleLink = (browser, baseURL, link, required) =>
  withNewPage(browser, { baseURL }, async (page) => {
    await page.goto(link);
    for (const selector of required) await expect(page.locator(selector).first()).toBeVisible();
    return samplePlayback(page);
  });

export async function measureFrames(browser, baseURL, baselineURL) {
  const playing = "[data-playing=true]";
  const sampleBuild = (link) => sampleLink(browser, baseURL, link, [playing, "[data-testid=sequence]"]);
  const [small, baseline, large] = [[], [], []];
  // Alternate between the builds under comparison, so that changes in machine load affect them
  // equally.
  while (small.length < SAMPLE_COUNT) {
    small.push((await sampleBuild(FIVE_NODES)).frameMs);
    if (baselineURL) baseline.push((await sampleLink(browser, baselineURL, FIVE_NODES, [playing])).frameMs);
    large.push(await sampleBuild(THIRTY_ONE_NODES));
  }
  report("frame_ms_5", median(small));
  report("frame_ms_31", median(large.map(({ frameMs }) => frameMs)));
  report("fps_31", median(large.map(({ fps }) => fps)));
  if (baselineURL) {
    report("baseline_frame_ms_5", median(baseline));
    report("frame_ratio_5", median(small) / median(baseline));
  }
}
