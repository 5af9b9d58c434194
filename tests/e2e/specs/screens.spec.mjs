// Crawls the screens of Practice, the experiments, the examples, the real systems and the articles. The soak tier
// visits all that the app lists, and the default tests a sample.

import { LAPTOP, SHORT_PHONE } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { findStageDefects, inspectView, tapScrollsPage } from "../support/layout.mjs";
import { crawl, LISTS } from "../support/screens.mjs";

const DEVICES = {
  laptop: { viewport: LAPTOP },
  phone: { viewport: SHORT_PHONE, hasTouch: true, isMobile: true },
};

/** The screens that are visited by default, by device and kind. */
const SAMPLE = {
  laptop: { exercises: "exercise-read-write-quorums" },
  phone: { drills: "practice-raft 394226", figures: "figures-7" },
};

async function findDefects(page, { question, submit }) {
  const { hidden } = await inspectView(page, [question, submit].filter(Boolean));
  const defects = [...hidden, ...(await findStageDefects(page))];
  if (await tapScrollsPage(page)) defects.push("a tap on the stage scrolls the page");
  return defects;
}

async function expectNoDefects(page, screens) {
  expect(screens).not.toEqual([]);
  test.setTimeout(test.info().timeout + screens.length * 60_000);
  expect(await crawl(page, screens, findDefects)).toEqual([]);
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
