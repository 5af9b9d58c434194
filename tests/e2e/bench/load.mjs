// First paint and time to interactive of a first visit over a throttled connection.

import { EXPLORE } from "../support/app.mjs";
import { median, report, withNewPage } from "./common.mjs";

const SAMPLE_COUNT = 5;

const BYTES_PER_SECOND = 10e6 / 8;
const NETWORK = { offline: false, latency: 40, downloadThroughput: BYTES_PER_SECOND, uploadThroughput: BYTES_PER_SECOND };

const VISITS = {
  intro: { url: "./", locale: "en-GB" },
  explore: { url: EXPLORE, locale: "en-GB" },
  chinese: { url: "./", locale: "zh-CN" },
};

/** Runs in the page. `interactiveMs` resolves once the app has replaced the skeleton and drawn a frame. */
function watchStartup() {
  globalThis.interactiveMs = new Promise((resolve) => {
    const observer = new MutationObserver(() => {
      if (!document.querySelector("[data-testid=run]:not(.skeleton)")) return;
      observer.disconnect();
      // A timer that is set in an animation frame fires after that frame has been drawn.
      requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
    });
    observer.observe(document, { childList: true, subtree: true });
  });
}

async function sampleVisit(page, url) {
  const session = await page.context().newCDPSession(page);
  await session.send("Network.enable");
  await session.send("Network.emulateNetworkConditions", NETWORK);
  await page.addInitScript(watchStartup);
  await page.goto(url);
  return page.evaluate(async () => ({
    interactiveMs: await globalThis.interactiveMs,
    firstPaintMs: performance.getEntriesByName("first-contentful-paint")[0].startTime,
  }));
}

export async function measureLoad(browser, baseURL) {
  // The server compresses each file when it is first requested, which must not count.
  await withNewPage(browser, { baseURL }, (page) => page.goto("./", { waitUntil: "networkidle" }));
  for (const [name, { url, locale }] of Object.entries(VISITS)) {
    const samples = [];
    while (samples.length < SAMPLE_COUNT) {
      samples.push(await withNewPage(browser, { baseURL, locale }, (page) => sampleVisit(page, url)));
    }
    report(`first_paint_${name}`, median(samples.map(({ firstPaintMs }) => firstPaintMs)) / 1_000);
    report(`interactive_${name}`, median(samples.map(({ interactiveMs }) => interactiveMs)) / 1_000);
  }
}
