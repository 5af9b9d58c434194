// Transfer, first paint and time to interactive of a first visit over a throttled connection, time to
// interactive of a second visit, and the moments at which a question, a lesson and an embedded run can be used.

import { EMBEDDED_WRITE, QUESTION_PAGE, SINGLE_WRITE, SLIDE_LINKS } from "../support/app.mjs";
import { LAPTOP } from "../support/data.mjs";
import { prepareSecondVisit } from "../support/offline.mjs";
import { startServer } from "../support/server.mjs";
import { median, report, withNewPage } from "./common.mjs";

const SAMPLE_COUNT = 3;

const DEVICES = {
  laptop: { bitsPerSecond: 10e6, latency: 40, cpuSlowdown: 1 },
  phone: { bitsPerSecond: 1.6e6, latency: 150, cpuSlowdown: 4 },
};

const VISITS = {
  home: { url: "./" },
  chinese: { url: "./", locale: "zh-CN" },
  link: { url: SINGLE_WRITE },
};

/** Each visit ends when the page has an element that matches `ready`. */
export const MOMENTS = {
  question: { url: QUESTION_PAGE, ready: ".options a" },
  lesson: { url: "?lesson=majority", ready: "[data-part=learn-next-caption], [data-testid=learn-next-caption]" },
  // Only the app takes an answer, and its card has a test id.
  answer: { url: "?lesson=majority", ready: "[data-testid=card]" },
  embed: { url: EMBEDDED_WRITE, ready: "[data-testid=run][data-playing=true]" },
};

/** Where the QR code of the same question leads in a build without plain pages. */
const QUESTION_IN_APP = { url: SLIDE_LINKS.question, ready: "[data-testid=option-1]" };

const SECOND_VISITS = { home: "./", lecture: "?lecture=quorums" };

/**
 * Runs in the page. `startup` resolves once it has drawn a frame with an element that matches `ready`. By default,
 * that is when the app has replaced the skeleton.
 */
export function watchStartup(ready) {
  globalThis.startup = new Promise((resolve) => {
    const check = () => {
      // A plain page has its elements before its style sheet has loaded.
      if (document.readyState !== "complete") return;
      if (!document.querySelector(ready ?? "[data-testid=run]:not(.skeleton)")) return;
      observer.disconnect();
      const transfer = performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0);
      // A timer that is set in an animation frame fires after that frame has been drawn.
      requestAnimationFrame(() => setTimeout(() => resolve({ transfer, interactive: performance.now() })));
    };
    const observer = new MutationObserver(check);
    observer.observe(document, { childList: true, subtree: true });
    addEventListener("load", check);
  });
}

/** Returns the bytes transferred, and the times in milliseconds. */
const sampleVisit = (browser, baseURL, { url, ready, locale = "en-GB" }, { bitsPerSecond, latency, cpuSlowdown }) =>
  withNewPage(browser, { baseURL, locale }, async (page) => {
    const session = await page.context().newCDPSession(page);
    const throughput = bitsPerSecond / 8;
    await session.send("Network.enable");
    await session.send("Network.emulateNetworkConditions", {
      offline: false,
      latency,
      downloadThroughput: throughput,
      uploadThroughput: throughput,
    });
    await session.send("Emulation.setCPUThrottlingRate", { rate: cpuSlowdown });
    await page.addInitScript(watchStartup, ready);
    await page.goto(url);
    const startup = await page.evaluate(() => globalThis.startup);
    // The entry appears only once the frame is on the screen, which for a plain page can be after `startup`.
    const firstPaint = await page.waitForFunction(
      () => performance.getEntriesByName("first-contentful-paint")[0]?.startTime,
    );
    return { ...startup, firstPaint: await firstPaint.jsonValue() };
  });

/** Returns the time to interactive in milliseconds. Times out if the page waits for the network. */
async function sampleSecondVisit(browser, url, { cpuSlowdown }) {
  const server = await startServer();
  const context = await browser.newContext({ baseURL: server.url, locale: "en-GB", viewport: LAPTOP });
  try {
    const firstPage = await context.newPage();
    await firstPage.goto(url);
    const page = await prepareSecondVisit(firstPage, server);
    const session = await context.newCDPSession(page);
    await session.send("Emulation.setCPUThrottlingRate", { rate: cpuSlowdown });
    await page.addInitScript(watchStartup);
    await page.goto(url);
    const startup = await page.waitForFunction(() => globalThis.startup);
    return (await startup.jsonValue()).interactive;
  } finally {
    await context.close();
    await server.stop();
  }
}

const medianOf = (samples, field) => median(samples.map((sample) => sample[field]));

/** A server compresses each file when it is first requested, which must not count. */
async function warmUp(browser, ...servers) {
  for (const server of servers.filter(Boolean)) {
    await withNewPage(browser, {}, (page) => page.goto(server, { waitUntil: "networkidle" }));
  }
}

/** Reports the medians of several visits, which alternate with those to the baseline, if it has a URL. */
async function reportVisits(browser, name, device, [baseURL, visit], [baselineURL, baselineVisit]) {
  const [samples, baseline] = [[], []];
  while (samples.length < SAMPLE_COUNT) {
    if (baselineURL) baseline.push(await sampleVisit(browser, baselineURL, baselineVisit, device));
    samples.push(await sampleVisit(browser, baseURL, visit, device));
  }
  const interactive = medianOf(samples, "interactive");
  report(`transfer_${name}`, medianOf(samples, "transfer") / 1_000);
  report(`first_paint_${name}`, medianOf(samples, "firstPaint") / 1_000);
  report(`interactive_${name}`, interactive / 1_000);
  if (baselineURL) report(`interactive_ratio_${name}`, interactive / medianOf(baseline, "interactive"));
}

export async function measureMoments(browser, baseURL, baselineURL) {
  await warmUp(browser, baseURL, baselineURL);
  const baselineHasPages = baselineURL && (await fetch(baselineURL + QUESTION_PAGE)).ok;
  const baselineMoments = baselineHasPages ? MOMENTS : { ...MOMENTS, question: QUESTION_IN_APP };
  for (const [name, visit] of Object.entries(MOMENTS)) {
    await reportVisits(browser, `${name}_phone`, DEVICES.phone, [baseURL, visit], [baselineURL, baselineMoments[name]]);
  }
}

export async function measureLoad(browser, baseURL, baselineURL) {
  await warmUp(browser, baseURL, baselineURL);
  for (const [deviceName, device] of Object.entries(DEVICES)) {
    for (const [visitName, visit] of Object.entries(VISITS)) {
      await reportVisits(browser, `${visitName}_${deviceName}`, device, [baseURL, visit], [baselineURL, visit]);
    }
    for (const [visitName, url] of Object.entries(SECOND_VISITS)) {
      const samples = [];
      while (samples.length < SAMPLE_COUNT) samples.push(await sampleSecondVisit(browser, url, device));
      report(`second_visit_${visitName}_${deviceName}`, median(samples) / 1_000);
    }
  }
}
