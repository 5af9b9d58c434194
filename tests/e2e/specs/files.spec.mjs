// Opening and saving scenario files by button, shortcut, drop and URL, and rejecting invalid ones.

import {
  chooseFile,
  clickMenuItem,
  closeDialog,
  download,
  expectLessonStep,
  expectNodeState,
  expectPressed,
  expectRun,
  expectText,
  expectVerdict,
  openApp,
  openPaused,
  openScenario,
  pause,
  press,
  readRun,
  repeat,
  setMaxSpeed,
  switchLanguage,
  waitForRun,
} from "../support/app.mjs";
import { readRepositoryFile, readRepositoryJson } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";

const SCENARIO = {
  version: 2,
  title: { en: "Seven nodes, one falls", zh: "七个节点，停一个" },
  description: { en: "Six nodes are still a majority." },
  layout: "chart",
  protocol: "vote",
  params: { mode: "coordinator", nodes: 7 },
  plan: [
    { at: 60000, action: { request: { client: "A", command: { write: { key: "x", value: 3 } } } } },
    { at: 90000, action: { kill: 7 } },
  ],
  captions: [
    { at: 0, en: "All seven are up.", zh: "七个都在。" },
    { at: 90000, en: "Node 7 <b>falls</b>.", zh: "节点 7 停机。" },
  ],
};

const openWithButton = (page, text) => chooseFile(page, () => page.getByTestId("open-file").click(), text);

/** Dispatches synthetic drag events that carry a file. */
async function dragFile(page, text, eventTypes = ["dragenter", "dragover", "drop"]) {
  const dataTransfer = await page.evaluateHandle((text) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([text], "scenario.json", { type: "application/json" }));
    return transfer;
  }, text);
  for (const type of eventTypes) await page.dispatchEvent("body", type, { dataTransfer });
}

/** Returns the invalid files of the native tests, each with a string that its error message must contain. */
function readInvalidFiles() {
  // A file is a string or a list of parts, where a part is a string or `[string, repetitions]`.
  const expand = (part) => (Array.isArray(part) ? part[0].repeat(part[1]) : part);
  const lines = readRepositoryFile("crates/test-support/fixtures/malformed_files.jsonl").trim().split("\n");
  return lines
    .map((line) => JSON.parse(line))
    .map(({ file, error }) => ({ text: Array.isArray(file) ? file.map(expand).join("") : file, error }));
}

test("an opened file plays with its captions, and opening it can be undone", async ({ page }) => {
  await openApp(page);
  await setMaxSpeed(page);
  await expectVerdict(page, "committed");
  await pause(page);
  const { hash, step } = await readRun(page);

  const caption = page.getByTestId("caption");
  await openScenario(page, SCENARIO);
  await expectNodeState(page, 7, "down");
  await expectPressed(page, "layout-chart");
  await expect(caption, "markup is shown as text").toHaveText("Node 7 <b>falls</b>.");
  await expect(page.getByTestId("about-title")).toHaveText(SCENARIO.title.en);
  await expectText(page.getByTestId("about"), SCENARIO.description.en);
  await switchLanguage(page);
  await expectText(caption, "节点 7 停机。");
  await switchLanguage(page);
  await press(page, "Home");
  await expectText(caption, "All seven are up.");

  await clickMenuItem(page, "undo");
  await expectRun(page, { hash, step });
  await expect(caption).toHaveCount(0);
});

test("a saved file reopens and is checked against its expectations", async ({ page }) => {
  await openPaused(page);
  await setMaxSpeed(page);
  await press(page, ...repeat("ArrowRight", 20), "2", "k", "r", ...repeat("ArrowRight", 20), "e");
  const file = await download(page, () => page.getByTestId("save-export").click());
  expect(file.name).toBe("quorate-vote.json");
  const saved = JSON.parse(file.text);
  expect(saved.plan.map(({ action }) => action)).toContainEqual({ kill: 2 });
  expect(saved).toMatchObject({ layout: "ring", expect: { properties: { agreement: "holds" } } });

  await openWithButton(page, file.text);
  await waitForRun(page, ({ at }) => at > saved.expect.until);
  await expectNodeState(page, 2, "down");
  await expect(page.locator("[data-testid=assertion-results][data-passed=true]")).toBeVisible();

  saved.expect.properties.agreement = "violated";
  saved.expect.answered = 99;
  await dragFile(page, JSON.stringify(saved));
  const unmet = page.locator("[data-testid=assertion-results][data-passed=false]");
  await expectText(unmet, /agreement: expected violated, found holds.*completed, expected 99/);
});

test("Ctrl+O opens, Ctrl+S saves, and a file can be dropped anywhere", async ({ page }) => {
  // Intercept the file chooser in advance. Otherwise the key press could open it before the
  // interception starts.
  page.on("filechooser", () => {});
  await openApp(page);
  await pause(page);
  await chooseFile(page, () => press(page, "Control+o"), JSON.stringify(SCENARIO));
  await expect(page.getByTestId("node-7")).toBeVisible();
  const saved = JSON.parse((await download(page, () => press(page, "Control+s"))).text);
  expect(saved.title.en).toBe(SCENARIO.title.en);
  expect(saved.captions).toHaveLength(2);

  const threeNodes = JSON.stringify(SCENARIO).replace('"nodes":7', '"nodes":3').replace('"kill":7', '"kill":3');
  const dropHint = page.getByTestId("drop-overlay");
  await dragFile(page, threeNodes, ["dragenter", "dragover"]);
  await expect(dropHint).toBeVisible();
  await dragFile(page, threeNodes, ["dragleave"]);
  await expect(dropHint).toBeHidden();
  await dragFile(page, threeNodes);
  await expect(page.getByTestId("node-7")).toHaveCount(0);
  await expect(dropHint).toBeHidden();
});

test("an invalid file is rejected with a reason and leaves the run unchanged", SOAK, async ({ page }) => {
  // Test only a sample of the invalid files. The native tests cover all of them.
  const sample = readInvalidFiles().filter((_, index) => index % 12 === 0);
  expect(sample.length).toBeGreaterThan(7);
  const oversized = { text: " ".repeat(4 * 1024 * 1024 + 1), error: "4 MB" };

  await openPaused(page);
  await press(page, ...repeat("ArrowRight", 20));
  await clickMenuItem(page, "files");
  const before = await readRun(page);
  const message = page.getByTestId("file-error");
  for (const { text, error } of [...sample, oversized]) {
    await openWithButton(page, text);
    await expect(message).toContainText(error);
    await expect(message.locator("*"), "the message contains no markup").toHaveCount(0);
  }
  await closeDialog(page);
  await dragFile(page, "{");
  await expectText(page.getByTestId("notice"), "line 1, column 1");
  expect(await readRun(page)).toEqual(before);
});

test("lessons and scenarios hosted next to the app open by URL", SOAK, async ({ page, server, pageErrors }) => {
  const lesson = {
    ...readRepositoryJson("static/lessons/04-even-cluster-sizes.json"),
    title: { en: "Week 6", zh: "第六周" },
  };
  const scenario = readRepositoryJson("static/scenarios/register-stale-read.json");
  server.overrides.set("week6.json", JSON.stringify(lesson));
  server.overrides.set("runs/stale.json", JSON.stringify(scenario));

  await page.goto("?lesson=week6.json&step=2");
  await expectText(page.getByTestId("lesson-title"), "Week 6");
  await expect(page.getByTestId("card")).toHaveAttribute("data-step", "2");
  await page.reload();
  await expectText(page.getByTestId("lesson-title"), "Week 6");

  await page.goto("?open=runs/stale.json");
  await expectText(page.getByTestId("about-title"), scenario.title.en);

  await page.goto("?open=missing.json");
  await expectText(page.getByTestId("file-error"), "was not found");
  await page.goto("?lesson=partitions&step=3");
  await expectLessonStep(page, "partitions", 3);
  expect(pageErrors.splice(0).filter((error) => !error.includes("404"))).toEqual([]);
});
