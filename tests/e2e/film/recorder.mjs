// Plays the app on a virtual clock, and collects the frames of a filmstrip.

import { clearHoverAndFocus, enclose } from "../pictures/camera.mjs";
import { EXPLORE, openApp, openExample } from "../support/app.mjs";
import { isAnimating, stopClock } from "./clock.mjs";

/** The test id of each layout's button. */
export const LAYOUT_BUTTONS = { flow: "layout-chart", ring: "layout-ring" };

/** A window without room for the side panel, whose text is still legible when three fit across a sheet. */
const VIEWPORT = { width: 920, height: 650 };
const STAGE = ".stage";
const STAGE_AND_TEXT = ".stage, .captions, .slide-card, .sentence-area, .presentation-footer";
/**
 * Heartbeats never end, so a run also counts as resting once its words have not changed for this long.
 * That is longer than a slow message and a pause at a decision together.
 */
const QUIET_MS = 4000;
/** The longest time that may follow one action. */
const MAX_PLAY_MS = 60_000;
/** The time between two looks at the page while nothing is recorded. */
const SET_UP_STEP_MS = 500;
/** The time between two looks for a new caption. */
const CAPTION_STEP_MS = 200;
/** The time from a caption to its frame. The fade of a partition has ended by then, and the wait for reading has not. */
const CAPTION_DELAY_MS = 600;
const MAX_EXAMPLE_MS = 180_000;

export class Recorder {
  /** Each has a `png`, the times `fromMs` and `toMs` since the last action, and that `action` if it is its first. */
  frames = [];

  constructor(page, { layout, intervalMs, isStageOnly }) {
    this.page = page;
    this.layout = layout;
    this.intervalMs = intervalMs;
    this.subject = isStageOnly ? STAGE : STAGE_AND_TEXT;
  }

  /** Opens the app in the recorder's layout, if it has one. No time passes while it loads. */
  async open(url) {
    await this.page.setViewportSize(VIEWPORT);
    await stopClock(this.page);
    await openApp(this.page, url);
    if (!this.layout) return;
    // A real click would bring up the controls of a presentation.
    const button = this.page.getByTestId(LAYOUT_BUTTONS[this.layout]);
    if ((await button.getAttribute("aria-pressed")) !== "true") await button.dispatchEvent("click");
  }

  /** Clicks controls in turn. No time passes. */
  async click(...testIds) {
    for (const testId of testIds) await this.page.getByTestId(testId).click();
    await clearHoverAndFocus(this.page);
  }

  /** Records what follows the user's `action`, until the run rests with the optional locator `result` visible. */
  async record(action, result) {
    this.frames.push({ png: await this.#capture(), fromMs: 0, toMs: 0, action });
    await this.#playUntilRest(result, this.intervalMs, (elapsedMs) => this.#addFrame(elapsedMs));
  }

  /** Records the example with this `id` to its end, with an extra frame for each caption. */
  async recordExample(id) {
    const { page } = this;
    await this.open(EXPLORE);
    await openExample(page, id);
    await clearHoverAndFocus(page);
    let [elapsedMs, captionCount, lastCaption] = [0, 0, undefined];
    const play = async (durationMs) => {
      await page.clock.runFor(durationMs);
      elapsedMs += durationMs;
    };
    while (elapsedMs < MAX_EXAMPLE_MS) {
      const [caption] = await page.getByTestId("caption").getByTestId("status-body").allTextContents();
      const hasEnded = Boolean(await page.getByTestId("tour-state").textContent());
      if (hasEnded || (caption && caption !== lastCaption)) {
        const [action, fromMs] = [hasEnded ? "End" : `Caption ${++captionCount}`, elapsedMs];
        await play(CAPTION_DELAY_MS);
        this.frames.push({ png: await this.#capture(), fromMs, toMs: fromMs, action });
        if (hasEnded) return;
      } else if (elapsedMs - this.frames.at(-1).toMs >= this.intervalMs) {
        await this.#addFrame(elapsedMs);
      }
      lastCaption = caption;
      await play(CAPTION_STEP_MS);
    }
    throw new Error(`the example did not end within ${MAX_EXAMPLE_MS / 1000} s`);
  }

  /** Adds a frame, or extends the last one if the picture is the same. */
  async #addFrame(elapsedMs) {
    const png = await this.#capture();
    const last = this.frames.at(-1);
    if (last.png.equals(png)) last.toMs = elapsedMs;
    else this.frames.push({ png, fromMs: elapsedMs, toMs: elapsedMs });
  }

  /** Plays like `record`, but keeps no frames. */
  async skip(result) {
    await this.#playUntilRest(result, SET_UP_STEP_MS);
  }

  async #playUntilRest(result, stepMs, onStep) {
    let words;
    let wordsChangedMs = 0;
    for (let elapsedMs = stepMs; elapsedMs <= MAX_PLAY_MS; elapsedMs += stepMs) {
      await this.page.clock.runFor(stepMs);
      await onStep?.(elapsedMs);

      const previousWords = words;
      words = await this.#readWords();
      if (words !== previousWords) wordsChangedMs = elapsedMs;
      const isResting = elapsedMs - wordsChangedMs >= QUIET_MS || !(await isAnimating(this.page));
      if (isResting && (!result || (await result.isVisible()))) return;
    }
    const goal = result ? `rest with ${result}` : "rest";
    throw new Error(`the run did not come to ${goal} within ${MAX_PLAY_MS / 1000} s`);
  }

  #readWords() {
    return this.page.evaluate(
      (selector) => [...document.querySelectorAll(selector)].map((element) => element.textContent).join("\n"),
      STAGE_AND_TEXT,
    );
  }

  async #capture() {
    const boxes = await this.page.evaluate(
      (selector) => [...document.querySelectorAll(selector)].map((element) => element.getBoundingClientRect().toJSON()),
      this.subject,
    );
    const visibleBoxes = boxes.filter((box) => box.height > 0);
    return this.page.screenshot({ clip: enclose(visibleBoxes), caret: "initial" });
  }
}
