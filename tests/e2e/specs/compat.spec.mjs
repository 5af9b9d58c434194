// Links and browser storage written by earlier builds still load. See tests/fixtures/compat/browser/README.md.

import {
  EXPLORE, SINGLE_WRITE, expectCurrentBranch, expectLanguage, expectLessonStep, expectNodeState, expectPressed,
  expectRun, expectSearchStatus, expectSlideQuestion, expectText, expectVerdict, expectView, openApp, openEditor,
  openLibraryRun, pause, press, shareLink, skipAnimation,
} from "../support/app.mjs";
import { readRepositoryFile, readRepositoryJson } from "../support/data.mjs";
import { test as base, expect } from "../support/fixtures.mjs";

/** Reads a fixture and points the URLs in it at the server under test. */
function readFixture(name, baseURL) {
  const text = readRepositoryFile(`tests/fixtures/compat/browser/${name}.json`);
  const { baseUrl: recordedUrl } = JSON.parse(text);
  return JSON.parse(recordedUrl ? text.replaceAll(recordedUrl, baseURL) : text);
}

const test = base.extend({
  /** Puts the browser into the recorded state, opens the app and returns the fixture. */
  restore: async ({ page, baseURL }, use) => {
    await use(async (name, url) => {
      const fixture = readFixture(name, baseURL);
      // Storage is filled from an empty page at the same URL, so that the app starts with a real reload.
      const body = '<link rel="icon" href="data:,">';
      await page.route("**", (route) => route.fulfill({ contentType: "text/html", body }), { times: 1 });
      await page.goto(url ?? fixture.url);
      await page.evaluate((fixture) => {
        Object.assign(localStorage, fixture.localStorage);
        Object.assign(sessionStorage, fixture.sessionStorage);
      }, fixture);
      await page.reload();
      await expect(page.getByTestId("run")).toBeVisible();
      return fixture;
    });
  },

  /** Follows a recorded link and returns the fixture. */
  followLink: async ({ page, baseURL }, use) => {
    await use(async (name) => {
      const fixture = readFixture(name, baseURL);
      await openApp(page, fixture.url);
      return fixture;
    });
  },
});

test.describe("local storage", () => {
  test("restores the language, theme and public address", async ({ page, restore }) => {
    await restore("storage-preferences", EXPLORE);
    await expectLanguage(page, "zh");
    await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
    expect(await shareLink(page)).toMatch(/^https:\/\/course\.example\/quorate\/.*#s=/);
  });

  test("restores the position in the course and the completed lessons", async ({ page, restore }) => {
    await restore("storage-course-progress", "./");
    await expectLessonStep(page, "even", 2);
    await page.getByTestId("library").click();
    await expect(page.locator(".lesson.done")).toHaveCount(2);
    await expect(page.getByTestId("lesson-copies")).toContainClass("done");
    await expect(page.getByTestId("lesson-split")).toContainClass("done");
  });

  test("restores a custom lecture with its notes", async ({ page, restore }) => {
    const { run } = await restore("storage-lectures", EXPLORE);
    await page.getByTestId("library").click();
    await page.getByTestId("user-lecture-1").click();
    await page.getByTestId("slide-1").click();
    for (const [testId, value] of Object.entries({
      "lecture-name": "Week 6: partitions",
      "lecture-closing": "Majorities intersect.",
      "slide-prompt": "Who notices?",
      "slide-option-1": "Node 1",
      "slide-option-2": "Nobody",
      "slide-notes": "Ask the last row. 问最后一排。",
      "slide-if-asked": "A timeout proves nothing.",
    })) {
      await expect(page.getByTestId(testId)).toHaveValue(value);
    }
    await page.getByTestId("lecture-present").click();
    await expectSlideQuestion(page, "Who notices?");
    await expectRun(page, run);
    await press(page, "2", "Enter");
    await expectSlideQuestion(page, "Which side can commit its write?");
  });

  test("restores programs and solved tasks", async ({ page, restore }) => {
    const { localStorage: stored } = await restore("storage-programs", EXPLORE);
    const editor = await openEditor(page);
    await expect(editor).toHaveValue(stored["quorate-program"]);
    const tasks = page.getByTestId("program-tasks");
    await expect(tasks.locator("option", { hasText: "✓" })).toHaveText([/Durability/]);
    await tasks.selectOption({ index: 1 });
    await expect(editor).toHaveValue(stored["quorate-program-nap"]);
    await tasks.selectOption({ index: 2 });
    await expect(editor).toHaveValue(stored["quorate-program-three-towers"]);
  });

  test("restores a counterexample, which can be played", async ({ page, restore }) => {
    await restore("storage-search-counterexample", EXPLORE);
    await openLibraryRun(page, "count-replies-only-leaderless");
    await pause(page);
    await page.getByTestId("search-open").click();
    const counterexample = page.locator("[data-testid=counterexample][data-property=survival]");
    await expectText(counterexample, "3 steps");
    await counterexample.getByTestId("search-replay").click();
    await expectVerdict(page, "broken");
  });

  test("restores the coverage of a finished search", async ({ page, restore }) => {
    await restore("storage-search-exhausted", SINGLE_WRITE);
    await page.getByTestId("search-open").click();
    await expectSearchStatus(page, "finished");
    await expectText(page.getByTestId("search-coverage"), /3,121 states, up to 14 steps.*3,121 states.*Restarts: 0/);
  });
});

test.describe("reload state", () => {
  test("restores branches, layout, speed and selection", async ({ page, restore }) => {
    const { run } = await restore("reload-explore");
    await expectRun(page, run);
    await expectNodeState(page, 5, "down");
    await expectCurrentBranch(page, 1);
    await expectPressed(page, "layout-chart");
    await expect(page.getByTestId("speed")).toHaveJSProperty("selectedIndex", 1);
    await expectText(page.getByTestId("inspector").locator("h2").first(), /node 5/i);
  });

  test("restores an answered lesson step", async ({ page, restore }) => {
    const { run } = await restore("reload-lesson");
    await expectRun(page, run);
    await expectLessonStep(page, "split", 2);
    await expectText(page.getByTestId("lesson-answer"), /^No/);
    await expectText(page.locator(".lesson-card .wrong-guess"), "Yes, no other node can disagree");
  });

  test("restores a lesson's challenge", async ({ page, restore }) => {
    const { run } = await restore("reload-challenge");
    await expectRun(page, run);
    await expectText(page.getByTestId("challenge"), readRepositoryJson("static/lessons/03-split.json").challenge.text.en);
    await expectNodeState(page, 1, "down");
  });

  test("restores the presentation of a custom lecture", async ({ page, restore }) => {
    const { run } = await restore("reload-lecture");
    await expectRun(page, run);
    await expectView(page, "present");
    await expectSlideQuestion(page, "Who notices?");
  });

  test("restores the answered question of a scenario file", async ({ page, restore }) => {
    const { run } = await restore("reload-scenario-question");
    await expectRun(page, run);
    await expectText(page.getByTestId("lesson-title"), "One of five is gone");
    await expectText(page.getByTestId("lesson-answer"), /Yes\s*Correct/);
  });

  test("restores a built-in task with its hint and draft", async ({ page, restore }) => {
    const { run } = await restore("reload-task-draft");
    await expectRun(page, run);
    await expectText(page.getByTestId("program-task"), "Durability");
    await expectText(page.getByTestId("program-hint"), "runs whenever the node starts");
    await expect(page.getByTestId("program")).toHaveValue("class Node:\n    def write(self, key, value");
  });

  test("restores a task from a file with its hint", async ({ page, restore }) => {
    const { run } = await restore("reload-task-custom");
    await expectRun(page, run);
    await expectText(page.getByTestId("program-task"), "Week 3: durability");
    await expectText(page.getByTestId("program-hint"), "runs whenever the node starts");
  });
});

test.describe("a link", () => {
  test("with `say` shows the title and captions", async ({ page, followLink }) => {
    const { run } = await followLink("link-say-captions");
    await expectRun(page, run);
    await expectText(page.getByTestId("run-title"), "One of five is gone");
    await expectText(page.getByTestId("caption"), "Node 5 goes down.");
  });

  test("with `say` asks the question of its file", async ({ page, followLink }) => {
    const { run } = await followLink("link-say-question");
    await skipAnimation(page);
    await expectRun(page, run);
    await expectText(page.getByTestId("lesson-title"), "One of five is gone");
    await expectText(page.getByTestId("lesson-question"), "Is x = 7 written?");
    await page.getByTestId("option-1").click();
    await skipAnimation(page);
    await expectText(page.getByTestId("lesson-answer"), /Yes\s*Correct/);
    await expectText(page.getByTestId("card"), "Three of five are enough.");
  });

  test("with `ask` opens the lesson step", async ({ page, followLink }) => {
    const { run } = await followLink("link-ask");
    await expectLessonStep(page, "split", 2);
    await skipAnimation(page);
    await expectRun(page, run);
    await expectVerdict(page, "quiz");
  });

  test("with `task` opens a built-in task and the shared program", async ({ page, followLink }) => {
    const { run } = await followLink("link-task-built-in");
    await expectRun(page, run);
    await expectText(page.getByTestId("program-task"), "Durability");
    await expect(page.getByTestId("program")).toHaveValue(/self\.disk\[key\] = value.*return self\.disk\.get\(key\)$/s);
  });

  // The program in this link is the task's starting point, so the task starts from the beginning.
  test("with `task` opens the task that it contains", async ({ page, followLink }) => {
    await followLink("link-task-custom");
    await expectText(page.getByTestId("program-task"), /Week 3: durability.*Make sure that it still reads 4/);
    await expect(page.getByTestId("program")).toHaveValue(/self\.pier = value/);
  });

  test("with `vs` opens both sides of a comparison", async ({ page, followLink }) => {
    const { run } = await followLink("link-comparison");
    await expectRun(page, run);
    await expectText(page.getByTestId("side-first"), "PreVote off");
    await expectText(page.getByTestId("side-second"), "PreVote on");
  });
});
