// URLs and the browser's Back and Forward buttons. The session's tests cover the decisions in detail.

import {
  answerStep,
  closeDialog,
  continueLesson,
  expectLessonStep,
  expectNodeState,
  expectPartitions,
  expectVerdict,
  expectView,
  openApp,
  press,
  skipToQuestion,
} from "../support/app.mjs";
import { expect, test } from "../support/fixtures.mjs";

const historyLength = (page) => page.evaluate(() => history.length);
const expectQuery = (page, query) => expect(page).toHaveURL((url) => url.search === query && url.hash === "");

test("Back and Forward move between views and dialogs without losing the run", async ({ page }) => {
  await openApp(page, "./");
  await expectQuery(page, "?view=explore");
  await press(page, "2", "k");
  await expectNodeState(page, 2, "down");

  await page.getByTestId("library").click();
  await expect(page.locator("dialog[open]")).toBeVisible();
  await page.goBack();
  await expect(page.locator("dialog[open]")).toHaveCount(0);
  await expectView(page, "explore");

  await continueLesson(page);
  await expectLessonStep(page, "replication", 1);
  await expect(page.getByTestId("lesson-caption")).toBeVisible();
  await expectQuery(page, "?lesson=replication");
  await expect(page).toHaveTitle(`${await page.getByTestId("lesson-title").innerText()} · Quorate`);

  // Back returns directly to the previous page: neither a reload nor a closed dialog leaves an
  // extra history entry.
  await page.reload();
  await page.getByTestId("library").click();
  const dialogEntry = await page.evaluate(() => history.state);
  await closeDialog(page);
  await page.waitForFunction((entry) => history.state !== entry, dialogEntry);
  await page.goBack();
  await expect(page.getByTestId("page")).toHaveAttribute("data-page", "learn");
  await page.goBack();
  await expectView(page, "explore");
  await expectNodeState(page, 2, "down");
  await page.goForward();
  await expect(page.getByTestId("page")).toBeVisible();
  await page.goForward();
  await expectLessonStep(page, "replication", 1);
});

test("a presenter can kill, partition and write, and none of it adds history entries", async ({ page }) => {
  await openApp(page);
  await page.getByTestId("present").click();
  await expectQuery(page, "?view=present&sandbox=1");
  const length = await historyLength(page);
  await page.getByTestId("tool-kill").click();
  await page.getByTestId("node-3").click();
  await expectNodeState(page, 3, "down");
  await page.getByTestId("tool-partition").click();
  await press(page, "4", "5");
  await page.getByTestId("partition-confirm").click();
  await expectPartitions(page, "1 2 3|4 5");
  await page.getByTestId("write-B").click();
  await expectVerdict(page, "blocked");
  expect(await historyLength(page)).toBe(length);
});

test("an app in a frame leaves the history of the page around it alone", async ({ page, server }) => {
  server.overrides.set(
    "course.html",
    '<link rel="icon" href="course.ico"><iframe src="./?view=explore" width="1200" height="600"></iframe>',
  );
  server.overrides.set("course.ico", "");
  await page.goto("course.html");
  const frame = page.frameLocator("iframe");
  const length = await historyLength(page);
  await continueLesson(frame);
  await expect(frame.getByTestId("lesson-caption")).toBeVisible();
  expect(await historyLength(page)).toBe(length);
});

test("a search leads to a row of an article, and Back returns to that row from its run", async ({ page }) => {
  await openApp(page);
  await press(page, "/");
  await page.getByTestId("library-search").fill("2t+1");
  await page.locator("[data-testid^=found-row-]").first().click();
  const rowId = await page.locator("[data-found]").getAttribute("data-testid");
  const row = page.getByTestId(rowId);
  await expect(row).toBeInViewport();
  await row.getByRole("button").first().click();
  await expect(page.getByTestId("stage")).toBeVisible();
  await page.goBack();
  await expect(row).toBeInViewport();
  await row.getByRole("button").first().click();
  await page.getByTestId("way-back").click();
  await expect(row).toBeInViewport();
});

test("D opens the sequence diagram in a lesson", async ({ page }) => {
  await page.goto("?lesson=partitions");
  await expect(page.getByTestId("lesson-title")).toBeVisible();
  await press(page, "d");
  const { height } = await page.getByTestId("sequence-list").boundingBox();
  expect(height).toBeGreaterThan(200);
});

test("on a phone, an article's Python run plays on the stage and ends with the row's verdict", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto("?page=article-1");
  await page.getByTestId("run-state-sync-code-1").click();
  await expect(page.getByTestId("stage")).toBeInViewport();
  await expect(page.getByTestId("article-verdict")).toBeInViewport({ ratio: 0.9 });
  await page.getByTestId("tour-replay").click();
  await expect(page.getByTestId("article-verdict")).toHaveCount(0);
  await page.getByTestId("tour-leave").click();
  await expect(page.getByTestId("caption")).toHaveCount(0);
  await expect(page.getByTestId("stage")).toBeInViewport();
});

test("a lesson step that is opened from an article ends with the row's verdict", async ({ page }) => {
  await openApp(page, "?page=article-4");
  await page.getByTestId("run-needs-a-leader-2").click();
  await skipToQuestion(page);
  await expect(page.getByTestId("article-verdict")).toHaveCount(0);
  await answerStep(page, "option-1");
  await expect(page.getByTestId("article-verdict")).toContainText("needs a designated leader");
  await page.getByTestId("learn-next").click();
  await answerStep(page, "option-1");
  await expect(page.getByTestId("lesson-outcome")).toBeVisible();
  await expect(page.getByTestId("article-verdict")).toHaveCount(0);
});

test("the question on client histories draws its history", async ({ page }) => {
  await openApp(page, "?lesson=linearizability&step=5");
  await skipToQuestion(page);
  await expect(page.getByTestId("history-bar")).toHaveCount(4);
});
