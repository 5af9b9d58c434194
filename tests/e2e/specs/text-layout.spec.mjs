// No text is clipped or overlaps, and no node is covered, in a sample of states. screenshots.mjs checks all states.

import {
  answerStep,
  EXPLORE,
  expectPartitions,
  openApp,
  pause,
  press,
  skipToQuestion,
  switchLanguage,
  waitForStableLayout,
} from "../support/app.mjs";
import { LAPTOP, PHONE } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { findObscuredContent } from "../support/layout.mjs";

const TIERS = [
  {
    name: "a laptop and the narrowest phone",
    details: {},
    viewports: [
      [1366, 650],
      [320, 640],
    ],
  },
  // The last two are a laptop zoomed to 200% and 400%.
  {
    name: "other screens",
    details: SOAK,
    viewports: [
      [1920, 1080],
      [390, 844],
      [683, 325],
      [341, 163],
    ],
  },
];

/** Checks the current state in both languages and each viewport. */
async function expectNothingObscured(page, viewports, state) {
  for (const lang of ["en", "zh"]) {
    for (const [width, height] of viewports) {
      await page.setViewportSize({ width, height });
      await waitForStableLayout(page);
      expect.soft(await findObscuredContent(page), `${state} at ${width}x${height} in ${lang}`).toEqual([]);
    }
    await switchLanguage(page);
  }
}

for (const { name, details, viewports } of TIERS) {
  test.describe(`on ${name}`, details, () => {
    test("nothing is obscured in a lesson", async ({ page }) => {
      await page.goto("?lesson=partitions&step=2");
      await skipToQuestion(page);
      await expectNothingObscured(page, viewports, "question");
      await answerStep(page, "option-1");
      await expect(page.getByTestId("learn-next")).toBeVisible();
      await expectNothingObscured(page, viewports, "answer");
    });

    test("nothing is obscured on slides", async ({ page }) => {
      await page.goto("?lecture=quorums&step=6");
      await expect(page.getByTestId("caption")).toBeVisible();
      await press(page, "PageDown", "PageDown");
      await expect(page.getByTestId("slide-question")).toBeVisible();
      await expectNothingObscured(page, viewports, "question");
      await press(page, "PageDown");
      await expect(page.locator(".present-options .correct")).toBeVisible();
      await expectNothingObscured(page, viewports, "answer");
      await press(page, "1", "2", "Enter");
      await expectNothingObscured(page, viewports, "slide 12");
    });

    test("nothing is obscured in a run with a fault", async ({ page }) => {
      await openApp(page);
      await pause(page);
      await press(page, "1", "k", "Escape");
      await expectNothingObscured(page, viewports, "node 1 down");
    });
  });
}

for (const viewport of [LAPTOP, PHONE]) {
  test(`wider text spacing makes room for the sentence at ${viewport.width} px`, async ({ page }) => {
    await page.setViewportSize(viewport);
    await openApp(page, EXPLORE);
    await press(page, "s", "4", "5", "Enter");
    await expectPartitions(page, "1 2 3|4 5");
    const stageTop = async () => (await page.getByTestId("stage").boundingBox()).y;
    const top = await stageTop();
    await page.evaluate(() => {
      const spacing = new CSSStyleSheet();
      spacing.replaceSync(".sentence p { line-height: 2; letter-spacing: 0.12em; word-spacing: 0.16em; }");
      document.adoptedStyleSheets.push(spacing);
    });
    await expect.poll(stageTop).toBeGreaterThan(top);
    await waitForStableLayout(page);
    const text = await page.locator(".sentence p").boundingBox();
    expect(text.y + text.height).toBeLessThan((await stageTop()) + 1);
    expect(await findObscuredContent(page)).toEqual([]);
  });
}
