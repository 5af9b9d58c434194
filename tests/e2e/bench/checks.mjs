// The time from clicking "Check my program" to the verdict, for the reference solution of each task.

import { expect, openApp } from "../support/app.mjs";
import { readTasks } from "../support/homework.mjs";
import { report, withNewPage } from "./common.mjs";

/** Runs in the page. Clicks the button, and resolves with the milliseconds until the verdict is shown. */
function timeCheck(button) {
  return new Promise((resolve) => {
    const startMs = performance.now();
    new MutationObserver(() => {
      if (document.querySelector("[data-testid=check-results]:not([data-outcome=running])"))
        resolve(performance.now() - startMs);
    }).observe(document, { attributes: true, childList: true, subtree: true });
    button.click();
  });
}

export async function measureChecks(browser, baseURL) {
  let slowestMs = 0;
  for (const { id, solution } of readTasks()) {
    // Each task gets a new page, so that the time includes starting the workers.
    const checkMs = await withNewPage(browser, { baseURL }, async (page) => {
      await openApp(page, `?task=${id}`);
      await page.getByTestId("program").fill(solution);
      const checkMs = await page.getByTestId("program-verify").evaluate(timeCheck);
      await expect(page.getByTestId("check-results")).toHaveAttribute("data-outcome", "passed");
      return checkMs;
    });
    console.error(`Check of ${id}: ${Math.round(checkMs)} ms`);
    slowestMs = Math.max(slowestMs, checkMs);
  }
  report("slowest_check", slowestMs / 1_000);
}
