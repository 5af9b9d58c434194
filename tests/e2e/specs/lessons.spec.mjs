// Plays lessons to the end, including their exercises, and checks that nothing overflows on the way.

import { answerStep, expectLessonStep, leaveAnswer, press, skipToQuestion, waitForFrames } from "../support/app.mjs";
import { LAPTOP, PHONE, readLessons } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { findLessonOverflow } from "../support/layout.mjs";

const LESSONS = readLessons();

// The lessons in `sample` run by default; the others run only with QUORATE_SOAK=1. The sample
// covers each kind of exercise. "majority" has the card that overflows first with a wider font, and
// "linearizability" the tallest one. "two-phase-commit" runs a Python program.
const SETUPS = [
  {
    name: "on a laptop in English",
    lang: "en",
    locale: "en-GB",
    viewport: LAPTOP,
    sample: ["replication", "majority", "linearizability", "real-systems"],
  },
  {
    name: "on a phone in Chinese",
    lang: "zh",
    locale: "zh-CN",
    viewport: PHONE,
    sample: ["even-cluster-sizes", "two-phase-commit"],
  },
];

const click = (page, testId) => page.getByTestId(testId).click();

async function expectNoOverflow(page, state) {
  await page.evaluate(() => document.fonts.ready.then(() => {}));
  await waitForFrames(page, 2);
  expect.soft(await findLessonOverflow(page), `overflow at ${state}`).toEqual([]);
}

async function playSteps(page, { id, steps }, lang) {
  for (const [index, { question }] of steps.entries()) {
    const { prompt, options } = question;
    await expectLessonStep(page, id, index + 1);
    await skipToQuestion(page);
    await expect(page.getByTestId("lesson-question")).toHaveText(prompt[lang]);
    await expectNoOverflow(page, `question ${index + 1}`);
    const history = page.getByTestId("history-chart");
    const hasHistory = await history.isVisible();
    // Mixes right answers, wrong answers and asking for the answer.
    await answerStep(page, ["option-1", "option-2", "learn-reveal"][index % 3]);
    const answer = options.find(({ correct }) => correct).text[lang];
    await expect(page.getByTestId("lesson-answer").getByText(answer, { exact: true })).toBeVisible();
    if (hasHistory) await expect(history).toBeVisible();
    await expectNoOverflow(page, `answer ${index + 1}`);
    await leaveAnswer(page);
  }
  await expect(page.getByTestId("lesson-question")).toHaveCount(0);
  await expectNoOverflow(page, "the end of the lesson");
}

async function openChallenge(page, { text }, lang) {
  const challenge = page.getByTestId("challenge");
  await click(page, "exercise-start");
  await expect(challenge.getByText(text[lang].replaceAll("**", ""), { exact: true })).toBeVisible();
  await expectNoOverflow(page, "the challenge");
  // Redo recovers the challenge after one Undo too many.
  await press(page, "z");
  await expect(challenge).toHaveCount(0);
  await press(page, "Shift+Z");
  await expect(challenge).toBeVisible();
  await click(page, "challenge-leave");
}

async function solveParameterExercise(page, { settings, best }) {
  const success = page.locator("[data-testid=exercise-feedback].success");
  await click(page, "exercise-start");
  for (const [index, { param, max }] of settings.entries()) {
    await click(page, `${param}-${max}`);
    await click(page, `${param}-${best[index]}`);
  }
  await click(page, "exercise-check");
  await expect(success).toBeVisible();
  await expectNoOverflow(page, "the parameter exercise");
  // The solution is still there after watching one of its trials.
  await page.getByTestId("trial-watch").first().click();
  await click(page, "trial-leave");
  await expect(success).toBeVisible();
}

async function solveClassificationExercise(page, { items }, lang) {
  await click(page, "exercise-start");
  await expectNoOverflow(page, "the classification exercise");
  for (const { name, kind } of items) {
    await expect(page.getByTestId("classify-item")).toHaveText(name[lang]);
    await click(page, `category-${kind}`);
  }
  const score = await page.getByTestId("exercise-feedback").innerText();
  expect(score.match(/\d+/g).map(Number)).toEqual([items.length, items.length]);
}

for (const { name, lang, locale, viewport, sample } of SETUPS) {
  test.describe(name, () => {
    test.use({ locale, viewport });

    for (const [index, lesson] of LESSONS.entries()) {
      test(`the lesson '${lesson.id}' can be completed`, sample.includes(lesson.id) ? {} : SOAK, async ({ page }) => {
        await page.goto(`?lesson=${lesson.id}`);
        await expect(page.getByTestId("lesson-title")).toHaveText(lesson.title[lang]);
        await playSteps(page, lesson, lang);
        if (lesson.challenge) await openChallenge(page, lesson.challenge, lang);
        if (lesson.parameter_exercise) await solveParameterExercise(page, lesson.parameter_exercise);
        if (lesson.classify_exercise) await solveClassificationExercise(page, lesson.classify_exercise, lang);
        await click(page, "learn-next");
        const nextLesson = LESSONS[index + 1];
        if (nextLesson) await expectLessonStep(page, nextLesson.id, 1);
      });
    }
  });
}
