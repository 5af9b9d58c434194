// Fast playback stays below the flash thresholds of WCAG 2.3.1. docs/conformance.md has the figures that this prints.

import { ANIMATION_FRAME_MS, stopClock } from "../film/clock.mjs";
import { EXPLORE, openApp, openScenario, press, repeat } from "../support/app.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { MAX_FLASHING_SHARE, measureFlashes, SCREEN, toFrame } from "../support/flashes.mjs";

const FILM_MS = 1500;

test.use({ viewport: SCREEN });

/** Returns a frame for each animation frame. `prepare` gets its number. */
async function film(page, prepare) {
  const devTools = await page.context().newCDPSession(page);
  const frames = [];
  let previous;
  while (frames.length * ANIMATION_FRAME_MS < FILM_MS) {
    await prepare(frames.length);
    const { data } = await devTools.send("Page.captureScreenshot", { optimizeForSpeed: true });
    frames.push(data === previous ? frames.at(-1) : toFrame(Buffer.from(data, "base64")));
    previous = data;
  }
  return frames;
}

test("the measurement finds a red square that flashes five times a second", SOAK, async ({ page }) => {
  await page.setContent('<div style="width: 200px; height: 200px; background: red"></div>');
  const show = (frame) => page.locator("div").evaluate((it, isHidden) => (it.hidden = isHidden), frame % 10 < 5);
  const frames = await film(page, show);
  const { general, red } = measureFlashes(frames, ANIMATION_FRAME_MS);
  expect(general).toBeCloseTo(0.46);
  expect(red).toBeCloseTo(0.46);
  expect(measureFlashes(frames, 2 * ANIMATION_FRAME_MS)).toEqual({ general: 0, red: 0 });
});

/** A client writes without end. With `hasFaults`, a majority also crashes and restarts every few seconds. */
function busyCluster(protocol, nodes, hasFaults) {
  const majority = Array.from({ length: (nodes + 1) / 2 }, (_, index) => index + 1);
  const actions = (at, kind) => majority.map((node) => ({ at: `${at}ms`, action: { [kind]: node } }));
  const outages = Array.from({ length: hasFaults ? 9 : 0 }, (_, index) => 4800 * index + 500);
  return {
    version: 2,
    protocol,
    params: { nodes },
    clients: { count: 1, request_interval: "100ms" },
    plan: outages.flatMap((at) => [...actions(at, "kill"), ...actions(at + 2400, "restart")]),
  };
}

for (const [protocol, layout, nodes, hasFaults, colorScheme] of [
  ["vote", "chart", 5, false, "light"],
  ["vote", "ring", 5, false, "light"],
  ["vote", "ring", 5, true, "dark"],
  ["raft", "logs", 5, false, "light"],
  ["vote", "chart", 101, false, "light"],
  ["vote", "ring", 101, true, "dark"],
]) {
  const name = `${protocol} in ${layout} with ${nodes} nodes${hasFaults ? " that crash" : ""}, ${colorScheme}`;
  test(`the highest speed does not flash: ${name}`, SOAK, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    await stopClock(page);
    await openApp(page, EXPLORE);
    await openScenario(page, busyCluster(protocol, nodes, hasFaults));
    await page.getByTestId(`layout-${layout}`).first().dispatchEvent("click");
    await press(page, ...repeat("]", 5));
    if ((await page.getByTestId("run").getAttribute("data-playing")) === "false") await press(page, "Space");
    const frames = await film(page, () => page.clock.runFor(ANIMATION_FRAME_MS));
    expect(Number(await page.getByTestId("run").getAttribute("data-time-us"))).toBeGreaterThan(20e6);
    // The fixture would wait for another frame.
    await page.close();

    const { general, red } = measureFlashes(frames, ANIMATION_FRAME_MS);
    console.log(`${name}: general ${(100 * general).toFixed(1)}%, red ${(100 * red).toFixed(1)}%`);
    expect(Math.max(general, red)).toBeLessThan(MAX_FLASHING_SHARE);
  });
}
