// A browser for recording, control of a page's clock, and cropped and annotated screenshots.

import { chromium } from "@playwright/test";
import { chooseProtocol, EXPLORE, openApp, submitField } from "../support/app.mjs";
import { chromiumOptions } from "../support/browsers.mjs";
import { startServer } from "../support/server.mjs";

const MAX_WAIT_MS = 60_000;
const WAIT_STEP_MS = 200;
/** The time for the stage to respond to a click. */
const CLICK_MS = 200;
/** The time for the dwell on a decision to end, and for the messages that follow it to come to rest. */
export const SETTLE_MS = 4000;
const ANNOTATION_COLOR = "#c2187a";
/** The browser's locale for each language of the app. */
const LOCALES = { en: "en-GB", zh: "zh-CN" };

/** Serves the app and runs a browser during `record`, which gets a function that opens an empty page in a language. */
export async function withBrowser(record) {
  const options = chromiumOptions();
  // Subpixel antialiasing leaves colored fringes in a picture that is scaled.
  options.args.push("--disable-lcd-text");

  const server = await startServer();
  const browser = await chromium.launch(options);
  const newPage = (language = "en") =>
    browser.newPage({ baseURL: server.url, locale: LOCALES[language], serviceWorkers: "block" });
  try {
    await record(newPage);
  } finally {
    await browser.close();
    await server.stop();
  }
}

/** Opens the sandbox with a stopped clock, so that a run does not depend on the speed of the machine. */
export async function openSandbox(page, viewport) {
  await page.setViewportSize(viewport);
  await page.clock.install({ time: 0 });
  await openApp(page, EXPLORE);
  await page.clock.pauseAt(60 * 60 * 1000);
}

/** Calls `advance`, which moves the stopped clock by the returned milliseconds, until `locator` is visible. */
export async function advanceUntil(locator, advance) {
  let elapsedMs = 0;
  while (!(await locator.isVisible())) {
    if (elapsedMs > MAX_WAIT_MS) throw new Error(`${locator} did not appear`);
    elapsedMs += await advance();
  }
}

/** Runs the stopped clock until `locator` is visible. */
export const playUntil = (page, locator) =>
  advanceUntil(locator, async () => {
    await page.clock.runFor(WAIT_STEP_MS);
    return WAIT_STEP_MS;
  });

/** Clicks controls in a sandbox whose clock is stopped. */
export async function click(page, ...testIds) {
  for (const testId of testIds) {
    await page.getByTestId(testId).click();
    await page.clock.runFor(CLICK_MS);
  }
}

export async function playUntilSettled(page, outcome) {
  await playUntil(page, outcome);
  await page.clock.runFor(SETTLE_MS);
}

export async function chooseCluster(page, protocol, nodeCount) {
  await chooseProtocol(page, protocol);
  await submitField(page, "cluster-nodes", `${nodeCount}`);
  await page.clock.runFor(CLICK_MS);
}

/** Returns a locator that matches once the sentence is of a kind such as "committed" or "blocked". */
export const verdict = (page, kind) => page.locator(`[data-testid=status-line][data-kind=${kind}]`);

/** Returns a locator that matches while nothing is left to play. */
export const atRest = (page) => page.locator("[data-is-moving=false]");

/** Returns a PNG of the smallest rectangle that contains the elements, or of the window if there are none. */
export async function capture(page, ...locators) {
  await clearHoverAndFocus(page);
  await finishCssAnimations(page);
  const boxes = await Promise.all(locators.map((locator) => locator.boundingBox()));
  return page.screenshot({ clip: boxes.length > 0 ? enclose(boxes) : undefined });
}

/** Neither a hover style nor a focus ring belongs in a picture. */
export async function clearHoverAndFocus(page) {
  await page.mouse.move(0, 0);
  await page.evaluate(() => document.activeElement.blur());
}

/** Playwright's `animations: "disabled"` would also reset the script animation that places the timeline's cursor. */
const finishCssAnimations = (page) =>
  page.evaluate(() => {
    for (const animation of document.getAnimations()) {
      if (!(animation instanceof CSSTransition || animation instanceof CSSAnimation)) continue;
      if (Number.isFinite(animation.effect.getComputedTiming().endTime)) animation.finish();
      else animation.cancel();
    }
  });

/** Returns the smallest rectangle that contains all `boxes`. */
export function enclose(boxes) {
  const left = Math.min(...boxes.map((box) => box.x));
  const top = Math.min(...boxes.map((box) => box.y));
  const right = Math.max(...boxes.map((box) => box.x + box.width));
  const bottom = Math.max(...boxes.map((box) => box.y + box.height));
  return { x: left, y: top, width: right - left, height: bottom - top };
}

/**
 * Draws a frame around an element, and returns the frame's handle.
 * A `label` has a `text`, and the CSS offsets from the frame's edges at which to place it.
 */
export async function outline(page, locator, label) {
  const box = await locator.boundingBox();
  return page.evaluateHandle(
    ({ box, label, color }) => {
      const frame = document.body.appendChild(document.createElement("div"));
      frame.style.cssText = `
        position: fixed; z-index: 1000; box-sizing: border-box; pointer-events: none;
        left: ${box.x}px; top: ${box.y}px; width: ${box.width}px; height: ${box.height}px;
        border: 3px solid ${color}; border-radius: 6px`;
      if (label) {
        const tag = frame.appendChild(document.createElement("b"));
        tag.textContent = label.text;
        tag.style.cssText = `
          position: absolute; ${label.offsets}; padding: 1px 10px; border-radius: 4px;
          font-size: 18px; white-space: nowrap; color: white; background: ${color}`;
      }
      return frame;
    },
    { box, label, color: ANNOTATION_COLOR },
  );
}
