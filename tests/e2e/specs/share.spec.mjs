// Shared links and their QR codes.

import { expectAccessible } from "../support/accessibility.mjs";
import {
  closeDialog,
  expectCurrentBranch,
  expectLanguage,
  expectLessonStep,
  expectNodeState,
  expectPaused,
  expectPressed,
  expectRun,
  expectText,
  expectVerdict,
  findSandbox,
  openApp,
  openPaused,
  openScenario,
  pause,
  press,
  readRun,
  repeat,
  setMaxSpeed,
  shareLink,
  slowDownRendering,
  switchBranch,
  waitForFrames,
  waitForRun,
} from "../support/app.mjs";
import { CHINESE_PHONE, CLIPBOARD_PERMISSIONS, PHONE, QUIZ_SCENARIO } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { expectNoHorizontalScroll } from "../support/layout.mjs";
import { scanQrCode } from "../support/qr.mjs";

const displayedLink = (page) => page.getByTestId("share-link").inputValue();

/** Opens the default run and adds two branches by killing nodes in the past. */
async function openWithBranches(page) {
  await openPaused(page);
  await setMaxSpeed(page);
  await page.getByTestId("play").click();
  await expectVerdict(page, "committed");
  await pause(page);
  for (const [steps, node] of [
    [6, "2"],
    [9, "4"],
  ]) {
    await press(page, "Home", ...repeat("ArrowRight", steps), node, "k");
    await expectNodeState(page, node, "down");
    await press(page, ...repeat("ArrowRight", 12), "Escape");
  }
  await expectCurrentBranch(page, 2);
}

test("a copied link opens the same run at the same position", async ({ page, context, newUserPage }) => {
  await context.grantPermissions(CLIPBOARD_PERMISSIONS);
  await openApp(page);
  await setMaxSpeed(page);
  await expectVerdict(page, "committed");
  await press(page, "2", "k", "r");
  await expectNodeState(page, 2, "down");
  const killed = await readRun(page);
  await waitForRun(page, ({ step }) => step > Math.max(60, killed.step + 3));
  await pause(page);
  await press(page, ...repeat("ArrowLeft", 3));
  const { step, at, hash } = await readRun(page);
  const link = await shareLink(page);
  await page.getByTestId("share-copy").click();
  await expectText(page.getByTestId("share-status"), "Copied");
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(link);
  await expect(page).toHaveURL(link);
  expect(await scanQrCode(page)).toBe(link);
  await closeDialog(page);

  const recipient = await newUserPage({ locale: "zh-CN", viewport: PHONE });
  await openApp(recipient, link);
  await expectLanguage(recipient, "en");
  await expectRun(recipient, { step, at, hash });
  await expectPaused(recipient);
  await expectNodeState(recipient, 2, "down");

  // The run also continues identically.
  await press(page, ...repeat("ArrowRight", 5));
  await press(recipient, ...repeat("ArrowRight", 5));
  const continued = await expectRun(page, { step: step + 5 });
  await expectRun(recipient, { step: step + 5, hash: continued.hash });

  // The link's language applies to that visit only.
  await openApp(recipient);
  await expectLanguage(recipient, "zh");
});

test("a link contains all branches or only the current one", SOAK, async ({ page, newUserPage }) => {
  await openWithBranches(page);
  await page.getByTestId("layout-chart").click();
  const fullLink = await shareLink(page);
  await page.getByTestId("share-branches").uncheck();
  const singleBranchLink = await displayedLink(page);
  expect(singleBranchLink.length).toBeLessThan(fullLink.length);
  await closeDialog(page);
  const shared = await readRun(page);

  const recipient = await newUserPage();
  await openApp(recipient, fullLink);
  await expectPressed(recipient, "layout-chart");
  await expectCurrentBranch(recipient, 2);
  await expectRun(recipient, shared);
  for (const branch of [0, 1]) {
    for (const tab of [page, recipient]) {
      await switchBranch(tab, branch);
      await press(tab, "End");
    }
    await expectRun(recipient, await readRun(page));
  }

  await recipient.goto("about:blank");
  await openApp(recipient, singleBranchLink);
  await expectRun(recipient, { hash: shared.hash });
  await expect(recipient.getByTestId("branches")).toHaveCount(0);

  // Returning from another run restores the branches too.
  await findSandbox(page, "peer", "Peers");
  await page.getByTestId("notice-action").click();
  await expectCurrentBranch(page, 1);
});

test("a link optionally contains the title, captions and question of a file", SOAK, async ({ page, newUserPage }) => {
  await openPaused(page);
  await openScenario(page, QUIZ_SCENARIO);
  await expectText(page.getByTestId("lesson-question"), QUIZ_SCENARIO.question.prompt.en);
  const link = await shareLink(page);
  await page.getByTestId("share-narration").uncheck();
  const linkWithoutText = await displayedLink(page);

  const recipient = await newUserPage({ locale: "zh-CN" });
  await openApp(recipient, link.replace(/&lang=../, ""));
  await expectText(recipient.getByTestId("lesson-question"), QUIZ_SCENARIO.question.prompt.zh);
  await expect(recipient.getByTestId("lesson-title")).toHaveText(QUIZ_SCENARIO.title.zh);
  await expectText(recipient.getByTestId("caption"), "Node 5 goes down.");
  await recipient.getByTestId("option-1").click();
  await expectText(recipient.getByTestId("lesson-answer"), "能");
  await recipient.reload();
  await expectText(recipient.getByTestId("lesson-answer"), "能");
  await expect(recipient.getByTestId("lesson-title")).toHaveText(QUIZ_SCENARIO.title.zh);

  await recipient.goto("about:blank");
  await openApp(recipient, linkWithoutText);
  await expect(recipient.getByTestId("lesson-question")).toHaveCount(0);
});

test("a link from a lesson opens the same step", SOAK, async ({ page, newUserPage }) => {
  await page.goto("?lesson=partitions&step=2");
  await expectLessonStep(page, "partitions", 2);
  const { hash: fragment } = new URL(await shareLink(page));
  const recipient = await newUserPage();
  await openApp(recipient, `./${fragment}`);
  await expectLessonStep(recipient, "partitions", 2);
});

test("a link that is too long for a QR code offers a shorter one", SOAK, async ({ page }) => {
  await openWithBranches(page);
  // Fills one branch with requests, then starts another.
  await press(page, ...repeat("r", 260), "Home", "ArrowRight", "3", "k");
  await expectNodeState(page, 3, "down");
  await shareLink(page);
  await expectText(page.getByTestId("share-too-long"), /QR code .+ holds at most/);
  await page.getByTestId("share-omit-branches").click();
  expect(await scanQrCode(page)).toBe(await displayedLink(page));
});

test.describe("on a phone in Chinese", () => {
  test.use({ ...CHINESE_PHONE, colorScheme: "dark" });

  test("the dialog fits and works without clipboard access", SOAK, async ({ page }) => {
    await page.addInitScript(() => Object.defineProperty(globalThis, "isSecureContext", { value: false }));
    await openPaused(page);
    const link = await shareLink(page);
    await expect(page).toHaveURL(link);
    await page.getByTestId("share-copy").tap();
    await expectText(page.getByTestId("share-status"), "复制");
    await expectNoHorizontalScroll(page);
    await expectAccessible(page);
    await page.getByTestId("share-large").tap();
    await expectNoHorizontalScroll(page);
    expect(await scanQrCode(page)).toBe(link);
    await page.getByTestId("close-dialog").filter({ visible: true }).tap();
    await expect(page.getByTestId("share-link")).toBeHidden();
  });
});

test("a dialog that is closed and opened again before the next render is shown", async ({ page }) => {
  await openPaused(page);
  await slowDownRendering(page);
  await press(page, "e");
  const format = page.getByTestId("export-sequence");
  for (let round = 0; round < 3; round += 1) {
    await expect(format).toBeVisible();
    await press(page, "Escape", "e");
    await waitForFrames(page, 15);
  }
  await expect(format).toBeVisible();
});
