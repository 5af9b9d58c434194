// At every width, each control of the toolbar is in its row or in its menu, and the bars fit.

import { expectAccessible } from "../support/accessibility.mjs";
import { expectPressed, openPaused, press, tabTo, waitForFrames } from "../support/app.mjs";
import { LAPTOP, PHONE, readRepositoryFile } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { findObscuredContent, findUnreachableControls } from "../support/layout.mjs";

const [MIN_WIDTH, MAX_WIDTH] = [320, 1920];
const REM_PX = 16;
const PINNED = ["tool-kill", "tool-partition", "heal"];

const matches = (text, pattern) => [...text.matchAll(pattern)].map(([, group]) => group);

/** The thresholds that base.css lists, such as "width <= 600px". */
const THRESHOLDS = matches(readRepositoryFile("static/styles/base.css"), /^ +((?:width|height) <= \w+)/gm);
const widthThresholds = (unit) => matches(THRESHOLDS.join(), new RegExp(`width <= (\\d+)${unit}`, "g")).map(Number);

test("the style sheets and the app use only the listed thresholds", () => {
  const sheets = matches(readRepositoryFile("index.html"), /rel="css" href="(.+?)"/g).map(readRepositoryFile);
  const queries = [
    ...matches(sheets.join(""), /@(?:media|container)([^{]+)/g),
    ...matches(readRepositoryFile("src/browser/prefs.rs"), /_QUERY: &str = "(.+)"/g),
  ];
  const used = matches(queries.join(), /\(([^()]*(?:width|height)[^()]*)\)/g);
  expect(new Set(used.map((condition) => condition.replace(" > ", " <= ")))).toEqual(new Set(THRESHOLDS));
});

async function resize(page, width) {
  await page.setViewportSize({ width, height: LAPTOP.height });
  await waitForFrames(page, 2);
}

/** Returns the last width of the window, between `low` and `high`, at which the toolbar is at most `limit` wide. */
async function findCrossing(page, limit, low, high) {
  if (high - low === 1) return low;
  const middle = Math.floor((low + high) / 2);
  await resize(page, middle);
  const { width } = await page.getByTestId("tools").boundingBox();
  return width <= limit ? findCrossing(page, limit, middle, high) : findCrossing(page, limit, low, middle);
}

/** Returns widths at intervals of `step`, and those on both sides of each threshold. */
async function widthsToCheck(page, step) {
  const edges = widthThresholds("px");
  // The toolbar crosses its own thresholds twice, because the side panel shortens it in a wide window.
  const [docked] = matches(readRepositoryFile("src/browser/prefs.rs"), /width > (\d+)px/g).map(Number);
  for (const rem of widthThresholds("rem")) {
    edges.push(await findCrossing(page, rem * REM_PX, MIN_WIDTH, docked));
    edges.push(await findCrossing(page, rem * REM_PX, docked, MAX_WIDTH));
  }
  const widths = edges.flatMap((width) => [width, width + 1]);
  for (let width = MIN_WIDTH; width <= MAX_WIDTH; width += step) widths.push(width);
  return widths.sort((a, b) => a - b);
}

/** Returns the test ids of the toolbar's buttons that can be clicked across their whole width. */
const clickableControls = (page) =>
  page.getByTestId("tools").evaluate((tools) => {
    const isClickable = (button) => {
      const { left, right, top, height } = button.getBoundingClientRect();
      return [left + 1, right - 1].every((x) => button.contains(document.elementFromPoint(x, top + height / 2)));
    };
    return [...tools.querySelectorAll("button")].filter(isClickable).map((button) => button.dataset.testid);
  });

async function expectToolbarFits(page) {
  const tools = page.getByTestId("tools");
  expect(await tools.evaluate((row) => row.scrollWidth - row.clientWidth), "overflow in pixels").toBe(0);
  // The stage is laid out again a few frames after the viewport changes.
  await expect.poll(() => findUnreachableControls(page)).toEqual([]);
  await expect.poll(() => findObscuredContent(page)).toEqual([]);

  const all = await tools
    .locator(".row-item button")
    .evaluateAll((buttons) => buttons.map((button) => button.dataset.testid));
  let reachable = await clickableControls(page);
  expect(reachable).toEqual(expect.arrayContaining(PINNED));
  if (reachable.includes("more-tools")) {
    await page.getByTestId("more-tools").click();
    await expect(tools.locator(".menu-list")).toBeVisible();
    reachable = await clickableControls(page);
    await press(page, "Escape");
    await expect(tools.locator(".menu-list")).toBeHidden();
  }
  // An open panel needs no button to open it.
  if (await page.getByTestId("panel").isVisible()) reachable.push("panel-open");
  expect(
    all.filter((id) => !reachable.includes(id)),
    "unreachable controls",
  ).toEqual([]);
}

for (const { state, keys, step, details } of [
  { state: "the fullest toolbar", keys: [], step: 200, details: {} },
  { state: "the fullest toolbar", keys: [], step: 25, details: SOAK },
  { state: "the longest prompt", keys: ["s"], step: 100, details: SOAK },
]) {
  for (const lang of ["en", "zh"]) {
    test(`${state} fits at each threshold and every ${step} px in ${lang}`, details, async ({ page }) => {
      await resize(page, MAX_WIDTH);
      await openPaused(page);
      await page.getByTestId("layout-chart").click();
      for (const id of ["tool-vote-no", "legend", "layout-logs"]) await expect(page.getByTestId(id)).toBeVisible();
      if (lang === "zh") await press(page, "l");
      await press(page, ...keys);
      for (const width of await widthsToCheck(page, step)) {
        await resize(page, width);
        await test.step(`${width} px`, () => expectToolbarFits(page));
      }
    });
  }
}

test("the keyboard chooses a control in the menu, which then closes and keeps the focus", async ({ page }) => {
  await resize(page, MIN_WIDTH);
  await openPaused(page);
  const more = page.getByTestId("more-tools");
  await tabTo(page, more);
  await press(page, "Enter");
  await tabTo(page, page.getByTestId("tools-menu").getByTestId("layout-logs"));
  await expectAccessible(page);
  await press(page, "Enter");
  await expect(more).toHaveAttribute("aria-expanded", "false");
  await expect(more).toBeFocused();
  await resize(page, MAX_WIDTH);
  await expectPressed(page, "layout-logs");
  await expect(more).toBeHidden();
});

test("PBFT's toolbar needs no menu on a laptop, also when Kill turns into Restart", async ({ page }) => {
  await resize(page, LAPTOP.width);
  await openPaused(page);
  await page.getByTestId("cluster-protocol").selectOption("pbft");
  await page.getByTestId("node-1").click();
  await page.getByTestId("tool-kill").click();
  await expect(page.getByTestId("tool-kill")).toHaveText("Restart");
  await waitForFrames(page, 2);
  await expect(page.getByTestId("more-tools")).toBeHidden();
});

test("on a phone, at most three bars stand above the stage of any protocol", async ({ page }) => {
  await page.setViewportSize(PHONE);
  await openPaused(page);
  const picker = page.getByTestId("cluster-protocol");
  const choices = await picker.evaluate((select) => [...select.options].map((option) => option.value));
  const firstNode = page.getByTestId("node-1");
  // A Python program has its editor in place of the toolbar.
  for (const choice of choices.filter((choice) => choice !== "python")) {
    await picker.selectOption(choice);
    await waitForFrames(page, 2);
    const bars = [page.locator(".sections"), picker, page.locator(".size-controls"), page.getByTestId("tools")];
    const [node, ...boxes] = await Promise.all([firstNode, ...bars].map((element) => element.boundingBox()));
    const above = boxes.filter((box) => box.y < node.y);
    const startsRow = (box, index) => index === 0 || box.y >= above[index - 1].y + above[index - 1].height;
    expect(above.filter(startsRow).length, choice).toBeLessThanOrEqual(3);
  }
});
