// Every view fits its viewport and is accessible, the stage gets enough space, and touch input
// works.

import { expectAccessible } from "../support/accessibility.mjs";
import {
  answerStep,
  closeDialog,
  expectLinkFaults,
  expectNodeState,
  expectPartitions,
  FAST_POLL,
  midpoint,
  nodeCenter,
  openApp,
  openExamples,
  openPaused,
  openTab,
  press,
  repeat,
  skipToQuestion,
  switchLanguage,
  toolbarControl,
  waitForStableLayout,
} from "../support/app.mjs";
import { LANDSCAPE_PHONE, LAPTOP, PHONE, PROJECTOR } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { findUnreachableControls } from "../support/layout.mjs";

const TIERS = [
  {
    name: "a laptop and the narrowest phone",
    details: {},
    viewports: [{ width: 320, height: 640 }, LAPTOP],
    axe: true,
  },
  {
    name: "other screens",
    details: SOAK,
    viewports: [PHONE, { width: 768, height: 1024 }, LANDSCAPE_PHONE, PROJECTOR],
  },
];

/** Presses the clicker until `target` is on the slide. */
const clickUntilVisible = (page, target) =>
  expect(async () => {
    await press(page, "PageDown");
    await waitForStableLayout(page);
    expect(await target.isVisible()).toBe(true);
  }).toPass(FAST_POLL);

for (const { name, details, viewports, axe } of TIERS) {
  /** Checks the current state in each viewport, and runs axe in one viewport and color scheme. */
  async function checkState(page, state, axeViewport, colorScheme) {
    // The menu, which switches the language, is out of reach while a dialog is open.
    const languages = (await page.locator("dialog[open]").isVisible()) ? ["en"] : ["en", "zh"];
    for (const viewport of viewports) {
      await page.setViewportSize(viewport);
      for (const lang of languages) {
        await waitForStableLayout(page);
        const description = `${state} at ${viewport.width}x${viewport.height} in ${lang}`;
        // The stage is laid out again a few frames after the viewport changes.
        await expect
          .configure({ soft: true })
          .poll(() => findUnreachableControls(page), { message: description, timeout: 5_000 })
          .toEqual([]);
        if (languages.length > 1) await switchLanguage(page);
      }
    }
    await page.setViewportSize(axeViewport);
    await page.emulateMedia({ colorScheme });
    if (axe) await test.step(`axe: ${state}`, () => expectAccessible(page));
  }

  test.describe(`on ${name}`, details, () => {
    test("a lesson fits", async ({ page }) => {
      await openApp(page, "?view=learn");
      await skipToQuestion(page);
      await checkState(page, "question", PHONE, "light");
      await page.setViewportSize(LAPTOP);
      await answerStep(page, "option-2");
      await expect(page.getByTestId("lesson-answer")).toBeVisible();
      await checkState(page, "answer", LAPTOP, "dark");
    });

    test("the explore view and its panels fit", SOAK, async ({ page }) => {
      await openPaused(page);
      await press(page, "4", "k", "s", "1", "2", "Enter");
      await expectPartitions(page, "3 4 5|1 2");
      await checkState(page, "a partition and a crashed node", LAPTOP, "light");
      await press(page, "3");
      await expect(page.getByTestId("tab-inspect")).toBeVisible();
      for (const [tab, viewport, colorScheme] of [
        ["inspect", PHONE, "dark"],
        ["sequence", LAPTOP, "light"],
        ["check", LAPTOP, "dark"],
        ["settings", PHONE, "light"],
      ]) {
        await openTab(page, tab);
        await checkState(page, `the ${tab} tab`, viewport, colorScheme);
      }
    });

    test("the landing pages fit", async ({ page }) => {
      await openApp(page, "?page=article-1");
      await checkState(page, "an article", PHONE, "light");
      for (const [section, colorScheme] of [
        ["learn", "dark"],
        ["practice-section", "light"],
        ["teach", "dark"],
      ]) {
        await page.getByTestId(section).click();
        await checkState(page, section, LAPTOP, colorScheme);
      }
      await openExamples(page);
      await page.getByTestId("examples-raft").locator("> summary").click();
      await checkState(page, "the examples", LAPTOP, "light");
    });

    test("the search, the share dialog and the list of shortcuts fit", SOAK, async ({ page }) => {
      await openPaused(page);
      for (const [state, key, viewport, colorScheme] of [
        ["search", "/", LAPTOP, "light"],
        ["share", "q", LAPTOP, "dark"],
        ["shortcuts", "?", PHONE, "dark"],
      ]) {
        await press(page, key);
        await expect(page.locator("dialog[open]")).toBeVisible();
        await checkState(page, state, viewport, colorScheme);
        await closeDialog(page);
      }
    });

    test("the presentation view fits", SOAK, async ({ page }) => {
      // Playback then jumps from one caption to the next.
      await page.emulateMedia({ reducedMotion: "reduce" });
      await openApp(page, "?view=present");
      await checkState(page, "caption", PROJECTOR, "light");
      await clickUntilVisible(page, page.getByTestId("slide-question"));
      await checkState(page, "question", PROJECTOR, "light");
      await clickUntilVisible(page, page.locator(".present-options .correct"));
      await checkState(page, "answer", LAPTOP, "dark");
    });
  });
}

test("the stage gets its share of the viewport's height", SOAK, async ({ page }) => {
  for (const [view, viewport, minShare] of [
    ["learn", LAPTOP, 0.75],
    ["explore", LAPTOP, 0.75],
    ["present", LAPTOP, 0.65],
    ["learn", PHONE, 0.5],
    ["explore", PHONE, 0.65],
    ["learn", LANDSCAPE_PHONE, 0.4],
    ["explore", LANDSCAPE_PHONE, 0.4],
  ]) {
    await page.setViewportSize(viewport);
    await openApp(page, `?view=${view}`);
    const share = (await page.getByTestId("stage").boundingBox()).height / viewport.height;
    expect.soft(share, `${view} at ${viewport.width}x${viewport.height}`).toBeGreaterThanOrEqual(minShare - 0.001);
  }
});

test("the stage does not move while the run advances or a partition is chosen", SOAK, async ({ page }) => {
  const stageBounds = () =>
    page.getByTestId("stage").evaluate((stage) => {
      const { x, y, width, height } = stage.getBoundingClientRect();
      return [x, y, width, height].map(Math.round).join();
    });
  for (const viewport of [PHONE, LAPTOP]) {
    await page.setViewportSize(viewport);
    await openPaused(page);
    const bounds = new Set();
    for (const key of [...repeat("ArrowRight", 45), "s", "4", "Escape"]) {
      await press(page, key);
      bounds.add(await stageBounds());
    }
    expect([...bounds]).toHaveLength(1);
  }
});

test("Inspect covers no stage on a laptop, and its buttons stay in place while the run advances", async ({ page }) => {
  const overlap = (a, b) =>
    Math.min(a.x + a.width - b.x, b.x + b.width - a.x, a.y + a.height - b.y, b.y + b.height - a.y);
  for (const viewport of [PHONE, LAPTOP]) {
    await page.setViewportSize(viewport);
    for (const url of ["?view=explore", "?lesson=majority", "?view=present"]) {
      await openApp(page, url);
      await page.getByTestId("node-1").dispatchEvent("click");
      await page.getByTestId("menu-inspect").click();
      await expect(page.getByTestId("kill")).toBeInViewport();
      // On a phone, it slides over the stage.
      if (viewport === PHONE) continue;
      const [stage, panel] = await Promise.all(["stage", "panel"].map((id) => page.getByTestId(id).boundingBox()));
      expect(overlap(stage, panel), `${url} at ${viewport.width} px`).toBeLessThan(1);
    }
  }

  await openPaused(page);
  await press(page, "1");
  const kill = await page.getByTestId("kill").boundingBox();
  await clickUntilVisible(page, page.getByTestId("vote-tally"));
  expect(await page.getByTestId("kill").boundingBox()).toEqual(kill);
});

test("on a phone, every tab leaves room for Flow", async ({ page }) => {
  await page.setViewportSize(PHONE);
  await openApp(page, "?view=explore");
  for (const tab of ["inspect", "check", "settings", "sequence"]) {
    await openTab(page, tab);
    await waitForStableLayout(page);
    await expect(page.locator(".stage .flow-collector").first(), tab).toBeVisible();
  }
  expect((await page.locator(".sequence-list").boundingBox()).height).toBeGreaterThan(100);
});

test.describe("on a touch screen", () => {
  test.use({ viewport: { width: 360, height: 740 }, hasTouch: true, isMobile: true });

  test("taps select, kill and partition, and a swipe cuts a link", async ({ page, context }) => {
    await openPaused(page);
    const tapNode = async (node) => {
      const { x, y } = await nodeCenter(page, node);
      await page.touchscreen.tap(x, y);
    };
    await tapNode(3);
    await page.getByTestId("menu-kill").tap();
    await expectNodeState(page, 3, "down");

    // Node 3 was selected before, but must not end up in the partition.
    await page.getByTestId("tool-partition").tap();
    await tapNode(4);
    await tapNode(5);
    await page.getByTestId("partition-confirm").tap();
    await expectPartitions(page, "1 2 3|4 5");
    await (await toolbarControl(page, "heal")).tap();
    await expectPartitions(page, "1 2 3 4 5");

    const devtools = await context.newCDPSession(page);
    const touch = (type, ...touchPoints) => devtools.send("Input.dispatchTouchEvent", { type, touchPoints });
    const { x, y } = midpoint(await nodeCenter(page, 3), await nodeCenter(page, 4));
    await touch("touchStart", { x, y: y - 25 });
    for (let dy = -20; dy <= 20; dy += 5) await touch("touchMove", { x, y: y + dy });
    await touch("touchEnd");
    await expectLinkFaults(page, 2);
  });
});
