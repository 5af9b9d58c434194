// Walks through the frames of a lesson's step or of a slide: the screens at which playback rests.
// Each walk calls `visit(label)` at every frame.

import { expectPaused, isOnSlide, openApp, press, waitForStableLayout } from "./app.mjs";

/** The longest time for which the overlap proof keeps its text during an animation. */
const LONGEST_PAUSE_MS = 3000;

/** Visits each frame of a step: its captions, its question and its answer. */
export const lessonFrames = (lesson, step) => async (page, visit) => {
  // Playback then jumps from one frame to the next.
  await page.emulateMedia({ reducedMotion: "reduce" });
  await openApp(page, `?lesson=${lesson}&step=${step}`);
  const nextCaption = page.getByTestId("learn-next-caption");
  let captions = 0;
  // A busy run takes several frames for a jump, and shows its last caption meanwhile.
  const waitForRest = async () => {
    await waitForStableLayout(page);
    await expectPaused(page);
    await waitForStableLayout(page);
  };
  const visitCaptions = async () => {
    await waitForRest();
    while (await nextCaption.isVisible()) {
      await visit(`caption ${++captions}`);
      await nextCaption.click();
      await waitForRest();
    }
  };
  await visitCaptions();
  await page.getByTestId("learn-reveal").waitFor();
  await visit("question");
  await press(page, "1");
  await visitCaptions();
  await page.getByTestId("learn-next").waitFor();
  await visit("answer");
};

/** Waits for the end of an animation of the overlap proof, which runs in real time. */
async function waitForStableText(page) {
  const read = () => page.locator("body").innerText();
  let before;
  do {
    before = await read();
    await page.waitForTimeout(LONGEST_PAUSE_MS);
  } while ((await read()) !== before);
}

/** Visits a slide at each press of the clicker. */
export const slideFrames = (id, slide) => async (page, visit) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await openApp(page, `?lecture=${id}&step=${slide}`);
  for (let frame = 1; await isOnSlide(page, slide); frame++) {
    await visit(`frame ${frame}`);
    await press(page, "PageDown");
    await waitForStableLayout(page);
    if (await page.getByTestId("intersection").isVisible()) await waitForStableText(page);
  }
};
