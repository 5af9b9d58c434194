// Where the focus lands, and what is announced, for a student who has only a keyboard and a screen reader.

import { expectLessonStep, expectText, openApp, press, tabTo } from "../support/app.mjs";
import { readLessons } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { readTasks } from "../support/homework.mjs";

/** The lessons that are also taken without QUORATE_SOAK=1. */
const SAMPLE = ["replication", "partitions"];

const focusedPassage = (page) => page.locator(".passage:focus");

const expectFocusOnPassageWith = (page, testId) => expect(focusedPassage(page).getByTestId(testId)).toBeVisible();

async function activate(page, testId) {
  await tabTo(page, page.getByTestId(testId).first());
  await press(page, "Enter");
}

/** Focuses and presses Skip until the card has this element. Each try is one task, since Skip vanishes by itself. */
const skipUntil = (page, testId) =>
  page.waitForFunction((testId) => {
    if (document.querySelector(`[data-testid=${testId}]`)) return true;
    const skip = document.querySelector("[data-testid=learn-skip]");
    skip?.focus();
    skip?.click();
  }, testId);

function isPlaceOnCard() {
  const passage = document.querySelector("[data-testid=card] .passage");
  return [document.activeElement, getSelection().anchorNode].includes(passage);
}

/** Records all that the app's live regions say. Returns a function that returns what one of them has said. */
async function listen(page) {
  await page.addInitScript(() => {
    globalThis.said = [];
    new MutationObserver((records) => {
      for (const { target, addedNodes } of records.filter(({ target }) => target.ariaLive)) {
        for (const { textContent } of addedNodes) globalThis.said.push([target.dataset.testid, textContent]);
      }
    }).observe(document, { childList: true, subtree: true });
  });
  return async (region) => {
    const said = await page.evaluate(() => globalThis.said);
    return said.flatMap(([testId, text]) => (testId === region ? [text] : [])).join("\n");
  };
}

for (const lesson of readLessons()) {
  const details = SAMPLE.includes(lesson.id) ? {} : SOAK;
  test(`the focus follows each question, verdict and exercise of ${lesson.id}`, details, async ({ page }) => {
    const saidBy = await listen(page);
    await openApp(page, `?lesson=${lesson.id}`);
    for (const [index, step] of lesson.steps.entries()) {
      await expectLessonStep(page, lesson.id, index + 1);
      // After the stills of the first step, a caret keeps the place instead of the focus.
      if (index === 0) await page.waitForFunction(isPlaceOnCard);
      else await expect(page.getByTestId("card").locator(".passage:focus")).toBeVisible();
      const options = step.question?.options ?? [];
      if (options.length > 0) {
        const isOnFirstCard = index === 0 && (await page.getByTestId("lesson-question").isVisible());
        await skipUntil(page, "learn-reveal");
        if (!isOnFirstCard) await expectFocusOnPassageWith(page, "lesson-question");
        await press(page, "Tab");
        await expect(page.getByTestId("option-1")).toBeFocused();
        await press(page, "Enter");
      }
      await skipUntil(page, "learn-next");
      await expect(focusedPassage(page).getByTestId("lesson-outcome")).toBeAttached();
      if (options.length > 0) await expectText(focusedPassage(page), options[0].correct ? /^Correct/ : /^Incorrect/);
      await expect(page.locator(".passage button"), "a label would be read as text").toHaveCount(0);
      await activate(page, "learn-next");
    }
    await expectFocusOnPassageWith(page, "exercise-start");
    expect(await saidBy("live-status"), "the card is the only narrator").toBe("");
    await press(page, "Tab", "Enter");
    await expect(page.getByTestId("exercise-start")).toBeHidden();
    await expect(focusedPassage(page)).toBeVisible();
    await expect(page.locator(".passage button")).toHaveCount(0);
  });
}

test("after Continue, the next caption takes the focus", async ({ page }) => {
  await openApp(page, "?lesson=replication");
  const caption = page.getByTestId("lesson-caption");
  const first = await caption.textContent();
  await activate(page, "learn-next-caption");
  await expect(caption).not.toHaveText(first);
  await expectFocusOnPassageWith(page, "lesson-caption");
  await press(page, "Tab");
  await expect(page.getByTestId("learn-next-caption")).toBeFocused();
});

test("each trial of an exercise says whether it has passed", async ({ page }) => {
  const lesson = readLessons().find((lesson) => lesson.parameter_exercise?.settings.length === 1);
  const [{ param, min }] = lesson.parameter_exercise.settings;
  const saidBy = await listen(page);
  await openApp(page, `?lesson=${lesson.id}&step=${lesson.steps.length + 1}`);
  for (const testId of ["exercise-start", `${param}-${min}`, "exercise-check"]) await activate(page, testId);
  await expect.poll(() => saidBy("announcement")).toContain("Failed:");
  expect(await saidBy("announcement")).toContain("Passed:");
});

test("Be a node moves the focus to its question and its verdict", async ({ page }) => {
  const lesson = readLessons().find(({ id }) => id === "paxos");
  await openApp(page, `?lesson=${lesson.id}&step=${lesson.steps.length + 1}`);
  await activate(page, "learn-practice");
  await expectFocusOnPassageWith(page, "practice-question");
  await press(page, "Tab", "Enter");
  await expectFocusOnPassageWith(page, "verdict");
});

test("the sandbox announces the next step, and every node that a repair restarts", async ({ page }) => {
  const saidBy = await listen(page);
  await openApp(page, "./");
  await expect.poll(() => saidBy("live-status")).toContain("Next: Press Kill");
  await press(page, "3", "k", "4", "k", "5", "k", "h");
  await expect.poll(() => saidBy("announcement")).toMatch(/3 restart.*4 restart.*5 restart/);
});

test("the suggested tool says what to do next", async ({ page }) => {
  await openApp(page, "./");
  await expectText(page.getByTestId("suggestion"), "Press Kill");
  await page.getByTestId("tool-kill").press("Enter");
  await expect(focusedPassage(page)).toHaveText("Click a node to kill or restart it");
});

test("a slide's question, options and answer are announced", async ({ page }) => {
  const saidBy = await listen(page);
  await openApp(page, "?lecture=quorums&step=6");
  await press(page, "PageDown", "PageDown");
  await expect.poll(() => saidBy("announcement")).toMatch(/Which side.*\? a\. .* b\. /);
  await press(page, "PageDown");
  await expect.poll(() => saidBy("announcement")).toContain("The answer is");
});

test("the sandbox says that a blocked client's button has changed", async ({ page }) => {
  const saidBy = await listen(page);
  await openApp(page, "?view=explore");
  await press(page, "3", "k", "4", "k", "5", "k");
  await page.getByTestId("write-A").press("Enter");
  await expect.poll(() => saidBy("live-status")).toContain("client A is now “Let it time out”");
  await expect(page.getByTestId("hold-time-out")).toBeFocused();
});

test("a programming task announces a failed and a passed check", async ({ page }) => {
  const [task] = readTasks();
  const saidBy = await listen(page);
  await openApp(page, `?task=${task.id}`);
  await expect(page.getByTestId("program-task").locator(".passage")).toBeFocused();
  const editor = page.getByRole("textbox", { name: "Program" });
  await expect(editor).toHaveAccessibleDescription(/Escape and then Tab/);

  await page.getByTestId("program-verify").press("Enter");
  await expect.poll(() => saidBy("announcement")).toContain("Not solved");
  await page.getByTestId("check-watch").first().press("Enter");
  await expect.poll(() => saidBy("announcement")).toContain("Counterexample to");
  await expect.poll(() => saidBy("live-status")).toContain("violated");
  await page.getByTestId("check-back").press("Enter");
  await expect(page.getByTestId("check-results").locator(":focus")).toBeVisible();

  await editor.fill(task.solution);
  await page.getByTestId("program-verify").press("Enter");
  await expect.poll(() => saidBy("announcement")).toContain("Solved: every check passed");
});
