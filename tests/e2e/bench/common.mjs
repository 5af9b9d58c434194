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
