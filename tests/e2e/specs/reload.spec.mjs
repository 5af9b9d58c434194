// A reload restores what was on the screen.

import {
  answerStep,
  EXPLORE,
  expectCurrentBranch,
  expectLessonStep,
  expectNodeState,
  expectPaused,
  expectPlaying,
  expectPressed,
  expectText,
  findSandbox,
  openApp,
  openPaused,
  openSettings,
  press,
  readRun,
  readText,
  repeat,
  skipToQuestion,
  stallRendering,
  waitForAllContent,
  waitForRun,
} from "../support/app.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";

test("a reload restores branches, view settings, selection and undo history", async ({ page }) => {
  await openPaused(page);
  const speed = page.getByTestId("speed");
  await press(page, ...repeat("ArrowRight", 6), "3", "k");
  await expectNodeState(page, 3, "down");
  // Acting in the past creates a second branch.
  await press(page, ...repeat("ArrowRight", 6), "Home", ...repeat("ArrowRight", 3), "5", "k");
  await expectNodeState(page, 5, "down");
  await expectCurrentBranch(page, 1);
  await speed.selectOption({ index: 1 });
  await page.getByTestId("layout-chart").click();
  await expectPressed(page, "layout-chart");
  const before = await readRun(page);

  await page.reload();
  await expectNodeState(page, 5, "down");
  expect(await readRun(page)).toEqual(before);
  await expectPressed(page, "layout-chart");
  await expect(speed).toHaveJSProperty("selectedIndex", 1);
  await expectPaused(page);
  await expectText(page.getByTestId("inspector").locator("h2").first(), "5");
  await press(page, "z");
  await expectNodeState(page, 5, "up");
  await expectCurrentBranch(page, 0);

  // A playing run keeps playing.
  await speed.selectOption({ index: 4 });
  await findSandbox(page, "raft");
  const playing = await waitForRun(page, ({ step }) => step > 10);
  const title = await readText(page.getByTestId("about-title"));
  await page.reload();
  await waitForRun(page, ({ at }) => at > playing.at);
  await expectPlaying(page);
  await openSettings(page);
  await expectText(page.getByTestId("about-title"), title);
});

test("a reload restores the lesson step and the challenge", SOAK, async ({ page }) => {
  await openApp(page, "?lesson=partitions");
  await answerStep(page, "option-1");
  await page.getByTestId("learn-next").click();
  await skipToQuestion(page);
  await page.reload();
  await waitForAllContent(page);
  await expectLessonStep(page, "partitions", 2);
  await expect(page.getByTestId("learn-reveal")).toBeVisible();

  // The challenge also survives a restart of its run.
  await openApp(page, "?lesson=partitions&step=4");
  await answerStep(page);
  await page.getByTestId("learn-next").click();
  await page.getByTestId("exercise-start").click();
  await expect(page.getByTestId("challenge")).toBeVisible();
  await press(page, "1", "k");
  await expectNodeState(page, 1, "down");
  await page.getByTestId("reset").click();
  await expectNodeState(page, 1, "up");
  await page.reload();
  await waitForAllContent(page);
  await expect(page.getByTestId("challenge")).toBeVisible();

  // A plain URL resumes the course.
  await page.goto("./");
  await expectLessonStep(page, "even-cluster-sizes", 1);
});

test("a reload keeps an action that the page was too busy to show", async ({ page }) => {
  await openPaused(page);
  await stallRendering(page);
  await press(page, "2", "k");
  await expectNodeState(page, 2, "up");
  await page.reload();
  await expectNodeState(page, 2, "down");
});

test("a lesson works when storage is blocked", async ({ page }) => {
  await page.addInitScript(() => {
    const get = () => {
      throw new DOMException("storage is blocked", "SecurityError");
    };
    Object.defineProperty(window, "sessionStorage", { get });
    Object.defineProperty(window, "localStorage", { get });
  });
  await page.goto("?lesson=partitions");
  await answerStep(page);
});

test("Back from another address of the app restores the run", async ({ page }) => {
  await openApp(page, EXPLORE);
  await press(page, "2", "k");
  await expectNodeState(page, 2, "down");
  await openApp(page, "?page=teach");
  await page.goBack();
  await expectNodeState(page, 2, "down");
});

test("the states of earlier pages make room for a reload", async ({ page }) => {
  await openApp(page, EXPLORE);
  await page.evaluate(() => {
    let state = "";
    for (let size = 2 ** 23; size >= 1; size /= 2) {
      try {
        sessionStorage.setItem("quorate-reload-state 0 earlier", state + "x".repeat(size));
        state += "x".repeat(size);
      } catch {
        // The storage is full, so try a smaller piece.
      }
    }
  });
  await press(page, "2", "k");
  await expectNodeState(page, 2, "down");
  await page.reload();
  await expectNodeState(page, 2, "down");
});
