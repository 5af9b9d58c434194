// Helpers for the benchmarks that measure.mjs runs.

import { LAPTOP } from "../support/data.mjs";

export const report = (key, value) => console.log(`${key} ${Number(value.toFixed(2))}`);

export const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];

/** Calls `measure` with a page that has no cache and no saved state, and returns its result. */
export async function withNewPage(browser, options, measure) {
  const page = await browser.newPage({ locale: "en-GB", viewport: LAPTOP, serviceWorkers: "block", ...options });
  try {
    return await measure(page);
  } finally {
    await page.close();
  }
}

/** Returns a function that reads the seconds for which the page's main thread has been busy. */
export async function startBusyClock(page) {
  const session = await page.context().newCDPSession(page);
  // Thread time is less sensitive to other load on the machine than wall-clock time.
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  return async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return metrics.find(({ name }) => name === "TaskDuration").value;
  };
}
