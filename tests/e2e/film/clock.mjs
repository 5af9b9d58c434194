// A virtual clock for timers, animation frames, CSS transitions and Web Animations.

/** The time between two animation frames. It divides the usual intervals of a filmstrip, which 1/60 s does not. */
export const ANIMATION_FRAME_MS = 20;

/** Stops time in an empty page. From then on, it passes only in `page.clock.runFor`. */
export async function stopClock(page) {
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(60 * 60 * 1000);
  await page.addInitScript(installFrameLoop, ANIMATION_FRAME_MS);
  // Playwright's clock does not control the document's timeline.
  const devTools = await page.context().newCDPSession(page);
  await devTools.send("Animation.enable");
  await devTools.send("Animation.setPlaybackRate", { playbackRate: 0 });
}

/** Returns whether the page has requested an animation frame or is running an animation. */
export const isAnimating = (page) => page.evaluate(() => window.isAnimating());

/** Runs in the page, and drives its animation frames and its animations from a timer of the virtual clock. */
function installFrameLoop(frameMs) {
  const callbacks = new Map();
  let lastId = 0;
  window.requestAnimationFrame = (callback) => {
    lastId += 1;
    callbacks.set(lastId, callback);
    return lastId;
  };
  window.cancelAnimationFrame = (id) => callbacks.delete(id);

  const runningAnimations = () => document.getAnimations().filter(({ playState }) => playState === "running");
  window.isAnimating = () => callbacks.size > 0 || runningAnimations().length > 0;

  setInterval(() => {
    for (const animation of runningAnimations()) animation.currentTime += frameMs * animation.playbackRate;
    for (const [id, callback] of [...callbacks]) {
      // An earlier callback may have canceled this one.
      if (callbacks.delete(id)) callback(performance.now());
    }
  }, frameMs);
}
