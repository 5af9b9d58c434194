// Visits the screens that the app's own lists lead to: drills, exam figures, exercises, experiments, the cards of
// the examples, and the runs of real systems and articles.
//
// A screen is `{ name, url, visit }`. `visit(page, inspect)` opens it from the page at `url`, and calls
// `inspect(state, parts)` at each resting frame: at its start, and after an answer or at the end of its run.
// `parts` has the selectors of the frame's `question`, and of the button or buttons that `submit`.

import {
  EXPLORE,
  expect,
  openApp,
  pause,
  press,
  repeat,
  SLIDE_LINKS,
  scheduleActions,
  skipUntil,
  waitForFrames,
  waitForStableLayout,
} from "./app.mjs";
import { readLessons, readRepositoryJson } from "./data.mjs";
import { readTasks } from "./homework.mjs";
import { findStageDefects } from "./layout.mjs";

/** The rounds of "Be a node" to play. A test in classroom/src/practice/plan.rs checks that they have every drill. */
const ROUNDS = [394226, 1, 2, 4, 5];
/** A run that has not ended after this long at the highest speed is stopped. */
const MAX_RUN_MS = 10_000;
/** Nodes may pass over each other for this long. */
const MAX_TRANSITION_MS = 3_000;

const PRACTICE = "?page=practice";
const EXAMPLES = "?page=examples";

const byId = (testId) => `[data-testid=${testId}]`;
const has = (page, testId) => page.getByTestId(testId).first().isVisible();

/** Clicks without scrolling, even within a folded list. Whether a button is in view is up to `inspect`. */
const activate = (page, testId) => page.getByTestId(testId).first().dispatchEvent("click");

/** Returns the test ids of the buttons on the page at `url` that start with `prefix`. */
async function listButtons(page, url, prefix) {
  await openApp(page, url);
  const buttons = page.getByTestId("page").locator(`button[data-testid^=${prefix}]`);
  await buttons.first().waitFor({ state: "attached" });
  return buttons.evaluateAll((all) => all.map(({ dataset }) => dataset.testid));
}

/** Returns a screen that a button opens, and that `visit` then goes through. */
const behindButton = (url, testId, visit) => ({
  name: testId,
  url,
  visit: async (page, inspect) => {
    await activate(page, testId);
    await expect(page.getByTestId("page")).toHaveCount(0);
    await visit(page, inspect);
  },
});

const listScreens = async (page, url, prefix, visit) =>
  (await listButtons(page, url, prefix)).map((testId) => behindButton(url, testId, visit));

// ---- Runs ----

/** Selects the highest speed with the keyboard, since not every screen has the control. */
const speedUp = (page) => press(page, ...repeat("]", 5));

/** Plays on through every pause, until an element matches `end` or the time is up. */
async function playUntil(page, end) {
  await speedUp(page);
  await page.evaluate(
    async ([end, limitMs]) => {
      const deadline = performance.now() + limitMs;
      while (!document.querySelector(end) && performance.now() < deadline) {
        document.querySelector("[data-playing=false] [data-testid=play]")?.click();
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
    },
    [end, MAX_RUN_MS],
  );
  await pause(page);
}

async function visitRun(page, inspect) {
  if (await has(page, "card")) return visitStep(page, inspect);
  if (await has(page, "figure")) return visitFigure(page, inspect);
  const parts = {};
  if (await has(page, "experiment-picker")) parts.question = byId("experiment-picker");
  if (await has(page, "experiment-start")) parts.submit = byId("experiment-start");
  const isTour = (await page.getByTestId("tour-replay").count()) > 0;
  if (isTour) parts.submit = byId("tour-replay");
  await pause(page);
  await inspect("the start", parts);
  await playUntil(page, isTour ? `${byId("tour-state")} > *` : "[data-playing=true] [data-is-moving=false]");
  await inspect("the end", parts);
}

/** Some systems and articles lead to the step of a lesson. */
async function visitStep(page, inspect) {
  await skipUntil(page, "learn-reveal");
  await inspect("the question", { question: byId("lesson-question"), submit: ".lesson-card button.option" });
  await activate(page, "option-1");
  await skipUntil(page, "lesson-answer");
  await inspect("the answer", { submit: ".lesson-card button.large" });
}

// ---- Practice ----

/** Always says yes, which is a mistake with a consequence in about half of the decisions. */
async function visitRound(page, inspect) {
  const card = page.getByTestId("practice");
  await card.waitFor();
  await speedUp(page);
  for (let number = 1; ; number++) {
    await expect(card).toHaveAttribute("data-phase", /asking|summary/);
    if (await has(page, "practice-score")) break;
    await inspect(`decision ${number}`, { question: byId("practice-question"), submit: "[data-testid^=choice-]" });
    await activate(page, "choice-1");
    await page.waitForFunction(() => {
      document.querySelector("[data-testid=practice-skip]")?.click();
      return document.querySelector("[data-testid=practice][data-phase=answered]");
    });
    await inspect(`answer ${number}`, { question: byId("verdict"), submit: byId("practice-next") });
    await activate(page, "practice-next");
    await expect(page.getByTestId("verdict")).toHaveCount(0);
  }
  await inspect("the results", { question: byId("practice-score"), submit: byId("practice-again") });
}

async function listRounds(page) {
  const screens = [];
  for (const testId of await listButtons(page, PRACTICE, "practice-")) {
    await activate(page, testId);
    await expect(page).toHaveURL(/round=/);
    const { search } = new URL(page.url());
    for (const round of ROUNDS) {
      screens.push({
        name: `${testId} ${round}`,
        url: search.replace(/round=\d+/, `round=${round}`),
        visit: visitRound,
      });
    }
    await activate(page, "practice-section");
  }
  return screens;
}

async function visitFigure(page, inspect) {
  // A figure that an article opens shows its answers.
  if (await has(page, "figure-ask")) await activate(page, "figure-ask");
  await inspect("the question", { question: ".sentence p", submit: byId("figure-check") });
  await activate(page, "figure-check");
  await inspect("the answer", { question: byId("figure-result"), submit: byId("figure-exercise") });
}

async function visitChallenges(page, inspect, first) {
  for (let [challenge, number] = [first, 1]; challenge; [challenge, number] = [challenge.then, number + 1]) {
    await inspect(`task ${number}`, { question: byId("challenge"), submit: byId("play") });
    // The last one may be impossible.
    if (!challenge.solution) return;
    await scheduleActions(page, challenge.solution);
    await playUntil(page, ".challenge-banner.done");
    const submit = challenge.then ? "challenge-next" : "challenge-leave";
    await inspect(`solution ${number}`, { question: `.done ${byId("challenge-feedback")}`, submit: byId(submit) });
    await activate(page, submit);
  }
}

async function visitExercise(page, inspect, { challenge, parameter_exercise, classify_exercise }) {
  if (challenge) return visitChallenges(page, inspect, challenge);
  if (parameter_exercise) {
    const { settings, best } = parameter_exercise;
    await inspect("the task", { question: ".exercise > .passage", submit: byId("exercise-check") });
    for (const [index, { param }] of settings.entries()) await activate(page, `${param}-${best[index]}`);
    await activate(page, "exercise-check");
  } else {
    await inspect("the task", { question: byId("classify-item"), submit: "[data-testid^=category-]" });
    for (const { kind } of classify_exercise.items) await activate(page, `category-${kind}`);
  }
  await inspect("the solution", { question: byId("exercise-feedback"), submit: byId("learn-next") });
}

async function listExercises(page) {
  const lessons = readLessons();
  return (await listButtons(page, PRACTICE, "exercise-")).map((testId) => {
    const lesson = lessons.find(({ id }) => testId === `exercise-${id}`);
    return behindButton(PRACTICE, testId, (page, inspect) => visitExercise(page, inspect, lesson));
  });
}

// ---- The other lists ----

async function listExperiments(page) {
  const url = "?page=learn";
  await openApp(page, url);
  await activate(page, "experiments-open");
  await page.getByTestId("experiment-picker").waitFor();
  const questions = await page.getByTestId("experiment-picker").locator("option").allTextContents();
  return questions.map((name, index) => ({
    ...behindButton(url, "experiments-open", async (page, inspect) => {
      // Its run starts by itself, and a frame at rest would skip a transition that never ends.
      await page.emulateMedia({ reducedMotion: "no-preference" });
      await page.getByTestId("experiment-picker").selectOption({ index });
      await waitForFrames(page, 10);
      await expect.poll(() => findStageDefects(page), { timeout: MAX_TRANSITION_MS }).toEqual([]);
      await page.emulateMedia({ reducedMotion: "reduce" });
      await visitRun(page, inspect);
    }),
    name,
  }));
}

/** Many rows of the articles share a run, which is visited once. */
function listArticleRuns() {
  const runs = readRepositoryJson("static/library/articles.json").flatMap(({ number, sections }) =>
    sections
      .flatMap(({ rows }) => rows)
      .flatMap(({ id, runs = [] }) =>
        runs.map(({ open }, index) => ({
          target: JSON.stringify(open),
          screen: behindButton(`?page=article-${number}`, `run-${id}-${index + 1}`, visitRun),
        })),
      ),
  );
  return [...Map.groupBy(runs, ({ target }) => target).values()].map(([{ screen }]) => screen);
}

/** For each kind of screen, a function that takes a page and returns the screens. */
export const LISTS = {
  drills: listRounds,
  figures: (page) => listScreens(page, PRACTICE, "figures-", visitFigure),
  exercises: listExercises,
  experiments: listExperiments,
  examples: (page) => listScreens(page, EXAMPLES, "featured-", visitRun),
  systems: (page) => listScreens(page, EXAMPLES, "system-", visitRun),
  articles: listArticleRuns,
};

// ---- Screens that no list leads to ----

/** Returns a screen with a frame after each step, which presses keys or clicks test ids. */
const withSteps = (name, url, steps) => ({
  name,
  url,
  visit: async (page, inspect) => {
    for (const [state, { keys = [], clicks = [] }] of Object.entries(steps)) {
      await press(page, ...keys);
      for (const testId of clicks) await activate(page, testId);
      await inspect(state, {});
    }
  },
});

export const OTHER_SCREENS = [
  { name: "a lesson with a history", url: "?lesson=linearizability", visit: visitStep },
  withSteps("the sandbox", EXPLORE, {
    "a blocked write": { keys: ["3", "k", "4", "k", "5", "k", "Escape", "r"] },
    "a notice": { keys: ["Shift+Z"] },
    "a partition being chosen": { keys: ["s"] },
  }),
  withSteps("a slide", "?lecture=quorums&step=6", {
    "a caption": {},
    "the question": { keys: ["PageDown", "PageDown"] },
    "the answer": { keys: ["PageDown"] },
    "the list of slides": { keys: ["g"] },
  }),
  { name: "a lesson with a plot", url: "?lesson=performance&step=2", visit: visitStep },
  withSteps("Details", EXPLORE, {
    Sequence: { keys: ["r", "d"] },
    Inspect: { keys: ["3"], clicks: ["tab-inspect"] },
    Settings: { clicks: ["tab-settings"] },
    Check: { clicks: ["tab-check"] },
    "the model checker": { clicks: ["search-open"] },
  }),
  withSteps("the dialogs", EXPLORE, {
    Share: { keys: ["q"] },
    Files: { keys: ["Escape", "e"] },
    Help: { keys: ["Escape", "?"] },
    Search: { keys: ["Escape", "/"] },
  }),
  withSteps("the tools", EXPLORE, {
    "a comparison": { keys: ["c"] },
    "manual mode": { keys: ["c", "Shift+A", "r", "1"] },
    "the proof of overlap": { keys: ["o"] },
    "the lecture editor": { keys: ["Escape", "w", "Shift+W"] },
  }),
  withSteps("the pages", EXAMPLES, {
    Examples: {},
    Learn: { clicks: ["learn"] },
    Practice: { clicks: ["practice-section"] },
    Teach: { clicks: ["teach"] },
    Grading: { clicks: ["grading"] },
  }),
  withSteps("an article", "?page=article-1", { "the guide": {} }),
  withSteps("a programming task", `?task=${readTasks()[0].id}`, { "the editor": {} }),
  withSteps("an embedded frame", `?embed${SLIDE_LINKS.question}`, { "the question": {} }),
];

/**
 * Visits `screens`, and returns every defect that `check(page, parts, frame)` finds in their resting frames. A screen
 * that cannot be visited to its end is a defect too.
 */
export async function crawl(page, screens, check) {
  // What one screen has saved, such as a missed rule, would change the next.
  await page.addInitScript(() => {
    if (location.protocol === "about:" || window.name !== "next screen") return;
    window.name = "";
    localStorage.clear();
    sessionStorage.clear();
  });
  const defects = [];
  for (const { name, url, visit } of screens) {
    const inspect = async (state, parts) => {
      const frame = `${name}, ${state}`;
      await expect(page.locator(".app.replaying, .stage[data-fading]")).toHaveCount(0);
      // The stage is laid out again after it has asked for another height.
      await waitForStableLayout(page);
      await waitForStableLayout(page);
      defects.push(...(await check(page, parts, frame)).map((defect) => `${frame}: ${defect}`));
    };
    try {
      // A window keeps its name across loads, and a reload within a screen must keep the storage.
      await page.evaluate(() => {
        window.name = "next screen";
      });
      await openApp(page, url);
      await visit(page, inspect);
    } catch (error) {
      defects.push(`${name}: ${error.message}`);
    }
  }
  return defects;
}
