// Crawls the screens of Practice, the experiments, the examples, the real systems and the articles. The soak tier
// visits all that the app lists, and the default tests a sample.

import { findClippedText, findViolations, widenTextSpacing } from "../support/accessibility.mjs";
import { LAPTOP, SHORT_PHONE } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { findStageDefects, inspectView, tapScrollsPage } from "../support/layout.mjs";
import { crawl, LISTS, OTHER_SCREENS } from "../support/screens.mjs";

const DEVICES = {
  laptop: { viewport: LAPTOP, colorScheme: "dark" },
  phone: { viewport: SHORT_PHONE, hasTouch: true, isMobile: true },
};

/** The screens that are visited by default, by device and kind. */
const SAMPLE = {
  laptop: { exercises: "exercise-read-write-quorums" },
  phone: { drills: "practice-raft 394226", figures: "figures-7" },
};

/** axe is slow, and finds the same in each decision of a round. */
const REPEATED_FRAME = /, (decision|answer) [2-9]$/;

async function findDefects(page, { question, submit }, frame) {
  const { hidden } = await inspectView(page, [question, submit].filter(Boolean));
  const defects = [...hidden, ...(await findStageDefects(page))];
  if (!REPEATED_FRAME.test(frame)) defects.push(...(await findViolations(page)));
  if (await tapScrollsPage(page)) defects.push("a tap on the stage scrolls the page");
  return defects;
}

async function expectNoDefects(page, screens, check = findDefects) {
  expect(screens).not.toEqual([]);
  test.setTimeout(test.info().timeout + screens.length * 60_000);
  expect(await crawl(page, screens, check)).toEqual([]);
}

for (const [device, options] of Object.entries(DEVICES)) {
  test.describe(`on a ${device}`, () => {
    test.use({ ...options, contextOptions: { reducedMotion: "reduce" } });

    for (const [kind, list] of Object.entries(LISTS)) {
      test(`all ${kind} are legible`, SOAK, async ({ page }) => {
        await expectNoDefects(page, await list(page));
      });
    }

    for (const [kind, sample] of Object.entries(SAMPLE[device])) {
      test(`'${sample}' is legible`, async ({ page }) => {
        const screens = (await LISTS[kind](page)).filter(({ name }) => name === sample);
        await expectNoDefects(page, screens);
      });
    }
  });
}

test.describe("for a reader with low vision", () => {
  test.use({ contextOptions: { reducedMotion: "reduce" } });

  /** The first is a window of 1280 × 1024 px at 400% zoom, and the second a laptop at 200%. */
  const SETTINGS = [
    { name: "at 320 × 256 px", viewport: { width: 320, height: 256 } },
    { name: "at 200% zoom", viewport: { width: 683, height: 325 } },
    { name: "with wider spacing on a laptop", viewport: LAPTOP, isSpaced: true },
    { name: "with wider spacing at 320 px", viewport: { width: 320, height: 640 }, isSpaced: true },
  ];

  for (const setting of SETTINGS) {
    const expectNothingClipped = async (page, screens) => {
      await page.setViewportSize(setting.viewport);
      if (setting.isSpaced) await widenTextSpacing(page);
      await expectNoDefects(page, screens, findClippedText);
    };

    test(`the first screen of each list loses no text ${setting.name}`, SOAK, async ({ page }) => {
      const screens = [];
      for (const list of Object.values(LISTS)) screens.push((await list(page))[0]);
      await expectNothingClipped(page, screens);
    });

    test(`the other screens lose no text ${setting.name}`, SOAK, ({ page }) =>
      expectNothingClipped(page, OTHER_SCREENS),
    );

    if (setting === SETTINGS.at(-1)) {
      test(`a sample loses no text ${setting.name}`, ({ page }) =>
        expectNothingClipped(page, OTHER_SCREENS.slice(0, 3)));
    }
  }

  for (const [device, { viewport, colorScheme = "light" }] of Object.entries(DEVICES)) {
    test(`the other screens pass axe on a ${device}`, SOAK, async ({ page }) => {
      await page.setViewportSize(viewport);
      await page.emulateMedia({ colorScheme });
      await expectNoDefects(page, OTHER_SCREENS, findViolations);
    });
  }
});
