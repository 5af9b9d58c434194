// The share of the main thread that the home screen uses once its write has been played.

import { expectPlaying, expectVerdict, openApp, readRun } from "../support/app.mjs";
import { median, report, startBusyClock, withNewPage } from "./common.mjs";

const SAMPLE_COUNT = 3;
const SAMPLE_DURATION_MS = 5_000;
const MAX_ATTEMPTS = 20;

/** Returns the busy percentage of the first interval in which simulated time stands still. */
async function sampleHomeScreen(page) {
  await openApp(page, "./");
  await expectVerdict(page, "committed");
  const busySeconds = await startBusyClock(page);
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const { at } = await readRun(page);
    const before = await busySeconds();
    await page.waitForTimeout(SAMPLE_DURATION_MS);
    const busyMs = ((await busySeconds()) - before) * 1_000;
    await expectPlaying(page);
    if ((await readRun(page)).at === at) return (100 * busyMs) / SAMPLE_DURATION_MS;
  }
  throw new Error("the home screen never becomes idle");
}

export async function measureIdle(browser, baseURL) {
  const samples = [];
  for (let round = 0; round < SAMPLE_COUNT; round++)
    samples.push(await withNewPage(browser, { baseURL }, sampleHomeScreen));
  report("idle_percent", median(samples));
}
