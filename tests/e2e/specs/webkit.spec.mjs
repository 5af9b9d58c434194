// The core demo in WebKit, the engine of every browser on an iPhone.

import { writeFile } from "node:fs/promises";
import { EXPLORE, expect } from "../support/app.mjs";
import { SOAK, test } from "../support/fixtures.mjs";
import { withWebKit } from "../support/webkit.mjs";

const byTestId = (testId) => `[data-testid=${testId}]`;

/** Runs in the page. Collects the errors from now on. */
function collectErrors() {
  globalThis.errors = [];
  addEventListener("error", ({ message }) => {
    // This notice means that a size has changed twice in one frame. The observer gets the second change in the next.
    if (!message.startsWith("ResizeObserver loop")) globalThis.errors.push(message);
  });
  addEventListener("unhandledrejection", ({ reason }) => globalThis.errors.push(String(reason)));
  addEventListener("securitypolicyviolation", ({ violatedDirective }) => globalThis.errors.push(violatedDirective));
}

/** Runs in the page. Returns an element's text, with ordinary spaces for the non-breaking ones. */
const readText = (selector) => document.querySelector(selector)?.textContent.replaceAll("\u00a0", " ") ?? "";

async function playDemo(page, url, screenshotPath) {
  const click = (testId) => page.click(byTestId(testId));
  const expectText = (testId, text) => expect.poll(() => page.evaluate(readText, byTestId(testId))).toContain(text);

  await page.goto(url + EXPLORE);
  await page.evaluate(collectErrors);
  for (const node of [6, 7]) {
    await page.click(`${byTestId("cluster-nodes")} ~ button`);
    await expectText(`node-${node}`, `${node}`);
  }
  await click("panel-open");
  await click("write-A");
  await expectText("status-body", "4 of 7 votes are a majority");

  for (const testId of ["tool-partition", "node-5", "node-6", "node-7", "partition-confirm"]) await click(testId);
  // The buttons are hidden while the stage fades to the new sides, and simulated time stands still.
  const readTime = () => page.evaluate(() => document.querySelector("[data-testid=run]").dataset.timeUs);
  await expect.poll(readTime).not.toBe(await readTime());
  await click("write-A");
  await click("write-B");
  for (const count of ["4 of 7", "3 of 7"]) {
    for (const testId of ["stage", "sequence", "status-line"]) await expectText(testId, count);
  }
  await writeFile(screenshotPath, await page.screenshot());

  // Healing before the minority gives up would let its write commit too.
  await expectText("hold-time-out", "Let it time out");
  await click("hold-time-out");
  await expectText("status-line", "x = 3 failed");
  await click("heal");
  for (const node of [5, 6, 7]) await expectText(`node-${node}`, "x = 2");
  expect(await page.evaluate(() => globalThis.errors)).toEqual([]);
}

test("WebKit plays the core demo", SOAK, async ({ server }, testInfo) => {
  await withWebKit({ width: 1366, height: 768 }, (page) =>
    playDemo(page, server.url, testInfo.outputPath("partition.png")),
  );
});
