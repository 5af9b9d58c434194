// The suggestions on a first visit, and the flow of a lesson.

import { expectAccessible } from "../support/accessibility.mjs";
import {
  answerStep,
  continueLesson,
  expectLessonStep,
  expectNodeState,
  expectPaused,
  expectText,
  expectVerdict,
  findSandbox,
  openApp,
  press,
  readRun,
  setMaxSpeed,
  skipToQuestion,
} from "../support/app.mjs";
import { LAPTOP, PHONE } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";

test("a first visit leads through crashes, a partition and a read to why quorums overlap", async ({ page }) => {
  await page.goto("./");
  const suggestion = page.getByTestId("suggestion");
  await expectVerdict(page, "committed");
  for (const [text, ...testIds] of [
    ["Press Kill", "node-3", "menu-kill"],
    ["Press Write", "write-A"],
    ["Kill another node", "tool-kill", "node-4", "node-5", "write-A"],
    ["Can x = 3 still commit?", "heal"],
    ["Split the network", "tool-partition", "node-4", "node-5", "partition-confirm"],
    ["with the majority", "write-A"],
    ["on the other side", "write-B"],
    ["Press Let it time out", "hold-time-out"],
    ["Press Heal all", "heal"],
    ["Press Read on client A", "read-A"],
    ["Why is a majority enough?", "hint-lesson"],
  ]) {
    await expectText(suggestion, text);
    await expectAccessible(page);
    for (const testId of testIds) await page.getByTestId(testId).click();
  }
  await expect(page.locator(".app.with-intersection")).toBeVisible();
});

test("the next visit resumes a lesson, and the logo leads back to the home screen", async ({ page }) => {
  await page.goto("?lesson=replication");
  await expectText(page.getByTestId("lesson-title"), "Replication");
  await page.goto("./");
  await expect(page.getByTestId("lesson-title")).toBeVisible();
  await page.getByTestId("home").click();
  await expectText(page.getByTestId("status-body"), "A write commits once");
});

test("a question that was answered can be passed again after Back", async ({ page }) => {
  await page.goto("?lesson=paxos-basics&step=3");
  await skipToQuestion(page);
  await page.getByTestId("option-1").click();
  await expectText(page.getByTestId("lesson-caption"), "Node 2 promises");
  await page.getByTestId("learn-back").click();
  await expect(page.getByTestId("lesson-question")).toBeVisible();
  await page.getByTestId("learn-next-caption").click();
  await expectText(page.getByTestId("lesson-caption"), "Node 2 promises");
});

test("a lesson waits at each question, reveals the answer and records completion", async ({ page }) => {
  await page.setViewportSize(LAPTOP);
  await page.goto("?lesson=partitions");
  const next = page.getByTestId("learn-next");
  await expect(page.getByTestId("lesson-title")).toHaveText("Network partitions");
  await skipToQuestion(page);
  const question = await readRun(page);
  await page.getByTestId("play").click({ force: true });
  await expectPaused(page);
  expect((await readRun(page)).at).toBe(question.at);

  await answerStep(page, "option-1");
  await expectText(page.getByTestId("lesson-answer"), /^Correct\s*: The side with three nodes/);
  expect((await readRun(page)).at).toBeGreaterThan(question.at);
  await next.click();

  await expectLessonStep(page, "partitions", 2);
  await answerStep(page, "option-2");
  await expectText(page.getByTestId("lesson-answer"), /^Answer\s*: No/);
  // The wrong guess stays visible.
  await expectText(page.getByTestId("card"), "Yes, no other node can disagree");
  await next.click();

  for (const step of [3, 4]) {
    await expectLessonStep(page, "partitions", step);
    await answerStep(page);
    await expectText(page.getByTestId("lesson-outcome"), /.{21}/);
    await next.click();
  }
  await expectText(next, "Even cluster sizes");
  await page.getByTestId("learn-library").click();
  await expect(page.locator("[data-testid=lesson-partitions].lesson.done")).toBeVisible();
  await page.getByTestId("lesson-even-cluster-sizes").click();
  await expectText(page.getByTestId("lesson-title"), "Even cluster sizes");
});

test("a lesson can be resumed after changing its run or opening another", SOAK, async ({ page }) => {
  await page.goto("?lesson=partitions");
  await skipToQuestion(page);
  await page.getByTestId("node-2").click();
  await page.getByTestId("menu-kill").click();
  await expectNodeState(page, 2, "down");
  await page.getByTestId("learn-return").click();
  await expectNodeState(page, 2, "up");
  await expectLessonStep(page, "partitions", 1);

  await findSandbox(page, "peer", "Peers");
  await page.getByTestId("write-A").click();
  await expect(page.getByTestId("about-title")).toBeVisible();
  await setMaxSpeed(page);
  await expectVerdict(page, "committed");
  await continueLesson(page);
  await skipToQuestion(page);
});

test.describe("on a small screen in Chinese", () => {
  test.use({ viewport: PHONE, locale: "zh-CN" });

  /** Tabs to a button and presses Enter, unless the button disappears first, as Skip does by itself. */
  async function activateWithKeyboard(page, testId) {
    const focusState = () =>
      page.getByTestId(testId).evaluateAll(([button]) => {
        if (!button) return "gone";
        return button === document.activeElement ? "focused" : "unfocused";
      });
    for (let presses = 0; presses < 40 && (await focusState()) === "unfocused"; presses += 1) await press(page, "Tab");
    if ((await focusState()) !== "gone") await press(page, "Enter");
  }

  test("a lesson can be completed with the keyboard alone", SOAK, async ({ page }) => {
    await page.goto("?lesson=partitions");
    await expect(page.getByTestId("lesson-title")).toHaveText("网络分区");
    for (const [index, answerKey] of ["1", "1", "3", "2"].entries()) {
      await expectLessonStep(page, "partitions", index + 1);
      await activateWithKeyboard(page, "learn-skip");
      await expect(page.getByTestId("learn-reveal")).toBeVisible();
      await press(page, answerKey);
      await activateWithKeyboard(page, "learn-skip");
      await expectText(page.getByTestId("lesson-answer"), "答对了");
      await expectText(page.getByTestId("card"), /[\u4e00-\u9fff]{8}/);
      await expect(page.getByTestId("learn-next")).toBeVisible();
      if ((await page.getByTestId("learn-next").textContent()) === "为什么？")
        await activateWithKeyboard(page, "learn-next");
      await activateWithKeyboard(page, "learn-next");
    }
    await expectText(page.getByTestId("learn-next"), "偶数个节点");
  });
});

test("a step between two captions shows its event on the card", async ({ page }) => {
  await openApp(page, "?lesson=replication");
  const caption = page.getByTestId("lesson-caption");
  const first = await caption.textContent();
  await page.getByTestId("step-forward").click();
  await expect(caption).not.toHaveText(first);
  await expect(caption).toBeVisible();
});
