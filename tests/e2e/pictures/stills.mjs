// The still pictures. Each scene follows the steps of the guide that shows its picture, and runs once in each language.

import {
  expect,
  expectSearchStatus,
  openApp,
  openFigure8,
  openModelChecker,
  openSettings,
  press,
  skipToQuestion,
  submitField,
  waitForStableLayout,
} from "../support/app.mjs";
import { checkProgram, chooseFiles, readTasks } from "../support/homework.mjs";
import {
  atRest,
  capture,
  chooseCluster,
  click,
  openSandbox,
  outline,
  playUntil,
  playUntilSettled,
  SETTLE_MS,
  verdict,
} from "./camera.mjs";

/** A window with room for the side panel. GitHub shows it at about three quarters of its size. */
const STANDARD = { width: 1200, height: 700 };
/** A window for pages that would be half empty in a taller one. */
const SHORT = { width: 1200, height: 540 };

/** Opens a page whose clock runs, but whose playback jumps from one stop to the next. */
async function openPage(page, url, viewport) {
  await page.setViewportSize(viewport);
  await page.emulateMedia({ reducedMotion: "reduce" });
  await openApp(page, url);
  await waitForStableLayout(page);
}

const captureWorkspace = (page) => capture(page, page.locator(".workspace"), page.getByTestId("status-line"));

const captureStage = (page) => capture(page, page.getByTestId("stage"));

const captureDialog = (page) => capture(page, page.locator("dialog[open]"));

// ---- The lecturers' guide ----

async function writeOnce(page) {
  await click(page, "write-A");
  await playUntilSettled(page, verdict(page, "committed"));
}

async function writeOnBothSides(page) {
  await click(page, "tool-partition", "node-4", "node-5", "partition-confirm");
  await writeOnce(page);
  await click(page, "write-B");
  await playUntil(page, page.getByTestId("hold"));
}

async function screenParts(page, language) {
  await openSandbox(page, STANDARD);
  await click(page, "panel-open");
  await writeOnce(page);
  for (const [selector, name, offsets] of [
    [".top-bar", { en: "Top bar", zh: "顶栏" }, "top: 5px; left: 0"],
    [".sentence-area", { en: "↑ Sentence", zh: "↑ 状态行" }, "top: 100%; right: 4px"],
    [".stage", { en: "Stage", zh: "舞台" }, "bottom: 16px; left: 16px"],
    [".side-panel", { en: "Details", zh: "详情" }, "top: 320px; right: 24px"],
    [".control-bar", { en: "Toolbar", zh: "工具栏" }, "top: 10px; left: 690px"],
  ]) {
    await outline(page, page.locator(selector), { text: name[language], offsets });
  }
  return capture(page);
}

async function builtInSlide(page) {
  await openPage(page, "?lecture=quorums&step=2", STANDARD);
  while (!(await page.getByTestId("slide-question").isVisible())) {
    await press(page, "PageDown");
    await waitForStableLayout(page);
  }
  return capture(page);
}

async function partition(page) {
  await openSandbox(page, STANDARD);
  await writeOnce(page);
  await writeOnBothSides(page);
  return captureWorkspace(page);
}

async function lectureEditor(page, language) {
  await openSandbox(page, STANDARD);
  await writeOnce(page);
  await press(page, "Home", "w");
  await click(page, "reset");
  await writeOnBothSides(page);
  await press(page, "Home", "ArrowRight", "ArrowRight", "ArrowRight", "w");
  await page.clock.resume();
  await page.getByTestId("learn").click();
  await page.getByTestId("lesson-even-cluster-sizes").click();
  await page.getByTestId("card").waitFor();
  await press(page, "w", "Shift+W");

  const fill = async (testId, text) => {
    await page.getByTestId(testId).fill(text[language]);
    await press(page, "Tab");
  };
  await fill("lecture-name", { en: "Majorities", zh: "多数派" });
  await page.getByTestId("slide-1").click();
  await fill("slide-card", { en: "A write needs three of five votes", zh: "一次写入需要五票中的三票" });
  await page.getByTestId("slide-2").click();
  await fill("slide-prompt", { en: "Which side can commit?", zh: "哪一边能提交？" });
  await fill("slide-option-1", { en: "Nodes 1, 2 and 3", zh: "节点 1、2、3" });
  await fill("slide-option-2", { en: "Nodes 4 and 5", zh: "节点 4、5" });
  await page.getByTestId("slide-correct-1").click();
  return captureDialog(page);
}

async function proposeAt(page, node) {
  await click(page, `node-${node}`, "write-A");
  await playUntilSettled(page, atRest(page));
}

/** Delivers the newest waiting message from one node to another, and then the reply. */
async function exchange(page, first, second) {
  for (const route of [`${first}-${second}`, `${second}-${first}`]) {
    await page.locator(`[data-testid^=deliver-${route}-]`).first().click();
    await page.clock.runFor(SETTLE_MS);
  }
}

async function startPaxos(page) {
  await openSandbox(page, STANDARD);
  await click(page, "more-tools", "manual");
  await chooseCluster(page, "paxos-single-decree", 3);
  await click(page, "layout-ring");
  await proposeAt(page, 1);
}

async function paxosPrepare(page) {
  await startPaxos(page);
  return captureWorkspace(page);
}

async function paxosSecondProposer(page) {
  await startPaxos(page);
  await exchange(page, 1, 2);
  await exchange(page, 1, 2);
  await proposeAt(page, 3);
  await exchange(page, 3, 2);
  return captureWorkspace(page);
}

async function readTwoReplicas(page) {
  await openSandbox(page, STANDARD);
  await chooseCluster(page, "register-textbook", 3);
  await writeOnce(page);
  await click(page, "write-to-A", "node-2", "node-3", "replicas-send");
  await playUntilSettled(page, atRest(page));
  await click(page, "read-from-A", "node-1", "node-2", "replicas-send");
  await playUntilSettled(page, atRest(page));
}

async function textbookRead(page) {
  await readTwoReplicas(page);
  return captureStage(page);
}

async function twoQuorums(page) {
  await readTwoReplicas(page);
  await click(page, "layout-ring");
  return captureStage(page);
}

async function raftLogs(page, language) {
  const role = { en: /\bfollower\b/, zh: /跟随者/ }[language];
  await openSandbox(page, STANDARD);
  await chooseCluster(page, "raft", 3);
  await click(page, "layout-logs");
  await playUntilSettled(page, page.getByTestId("status-line").getByText({ en: "Ready", zh: "就绪" }[language]));
  await writeOnce(page);
  const followers = await page.locator(".node").and(page.getByLabel(role)).all();
  const testIds = await Promise.all(followers.map((node) => node.getAttribute("data-testid")));
  await click(page, "tool-kill", ...testIds, "tool-cancel", "write-A");
  await playUntil(page, page.getByTestId("hold"));
  return captureWorkspace(page);
}

async function designer(page) {
  await openPage(page, "?page=learn", STANDARD);
  await page.getByTestId("design-open").click();
  await page.getByTestId("design-grid").click();
  await waitForStableLayout(page);
  return capture(page, page.getByTestId("intersection"));
}

async function grading(page) {
  const [task] = readTasks();
  const file = (student, program) => ({
    name: `${student}_${task.id}.py`,
    mimeType: "text/x-python",
    buffer: Buffer.from(program),
  });
  await openPage(page, "?page=teach", STANDARD);
  await page.getByTestId("grading").click();
  await submitField(page, "grading-seed", "2718");
  await chooseFiles(page, () => page.getByTestId("grading-choose-files").click(), [
    file("ann", task.solution),
    file("bob", task.starter.program.join("\n")),
  ]);
  await expect(page.getByTestId("grading-download")).toBeEnabled();
  return captureDialog(page);
}

// ---- The students' guide ----

async function lesson(page) {
  await openPage(page, "?lesson=partitions", STANDARD);
  await skipToQuestion(page);
  await waitForStableLayout(page);
  return capture(page, page.locator(".workspace"));
}

async function blockedWrite(page) {
  await openSandbox(page, STANDARD);
  await writeOnce(page);
  await click(page, "tool-kill", "node-3", "node-4", "node-5", "tool-cancel", "write-A");
  await playUntil(page, page.getByTestId("hold"));
  return captureWorkspace(page);
}

async function beANode(page) {
  await openPage(page, "?practice=raft&round=42", SHORT);
  await page.locator("[data-testid=practice][data-phase=asking]").waitFor();
  await waitForStableLayout(page);
  return capture(page, page.getByTestId("practice"));
}

async function figure8(page, language) {
  await openPage(page, "?page=practice", STANDARD);
  await openFigure8(page);
  await expect(page.getByTestId("question-safe_prefix")).toContainText({ en: "Only index 1", zh: "只有" }[language]);
  await waitForStableLayout(page);
  return capture(page, page.locator(".workspace"));
}

async function counterexample(page, language) {
  await openPage(page, "?view=explore", STANDARD);
  await openSettings(page);
  await page.getByText({ en: "Forget votes on restart", zh: "重启后忘记投过的票" }[language]).click();
  await openModelChecker(page);
  await page.getByTestId("search-start").click();
  await expectSearchStatus(page, "found");
  await page.getByTestId("counterexample").locator("summary").first().click();
  return capture(page, page.getByTestId("counterexample"));
}

async function programmingTask(page) {
  await openPage(page, "?task=durability", SHORT);
  await checkProgram(page);
  await waitForStableLayout(page);
  return capture(page, page.locator(".workspace"));
}

export const STILLS = {
  "screen.png": screenParts,
  "slide.png": builtInSlide,
  "partition.png": partition,
  "lecture-editor.png": lectureEditor,
  "paxos-prepare.png": paxosPrepare,
  "paxos-accept.png": paxosSecondProposer,
  "textbook-read.png": textbookRead,
  "two-quorums.png": twoQuorums,
  "raft-logs.png": raftLogs,
  "designer.png": designer,
  "grading.png": grading,
  "lesson.png": lesson,
  "blocked-write.png": blockedWrite,
  "be-a-node.png": beANode,
  "figure-8.png": figure8,
  "counterexample.png": counterexample,
  "task.png": programmingTask,
};
