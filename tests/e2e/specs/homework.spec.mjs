// Programming tasks: checking, handing in, and working in two tabs.

import { expectAccessible } from "../support/accessibility.mjs";
import { clickMenuItem, download, EXPLORE, expectText, openApp, press } from "../support/app.mjs";
import { PHONE } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";
import { checkProgram, chooseFiles, readTasks } from "../support/homework.mjs";
import { expectNoHorizontalScroll } from "../support/layout.mjs";

const [TASK] = readTasks();
const TASK_URL = `?task=${TASK.id}`;

test("on a phone, a failed check keeps the editor and offers its counterexample", async ({ page }) => {
  await page.setViewportSize(PHONE);
  await openApp(page, EXPLORE);
  await page.getByTestId("practice-section").click();
  await page.getByTestId(`task-${TASK.id}`).click();
  const [editor, stage] = [page.getByTestId("program"), page.getByTestId("stage")];

  expect(await checkProgram(page)).toBe("wrong");
  await expect(editor).toBeInViewport();
  await expectNoHorizontalScroll(page);

  await page.getByTestId("check-watch").first().click();
  await expect(stage).toBeVisible();
  await expectText(page.getByTestId("check-caption"), "Counterexample");
  await page.getByTestId("check-back").click();
  await expect(editor).toBeInViewport();

  await editor.fill(TASK.solution.replace("def write", "async def write"));
  await expect(page.getByTestId("check-results")).toHaveCount(0);
  expect(await checkProgram(page)).toBe("unsupported");

  await editor.fill(TASK.solution);
  expect(await checkProgram(page)).toBe("passed");
  await expectText(page.getByTestId("check-detail"), /\d+ runs/);
});

test("on a laptop, the editor keeps 20 lines beside the statement and the results", async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await openApp(page, TASK_URL);
  expect(await checkProgram(page)).toBe("wrong");
  const lines = await page
    .locator(".code")
    .evaluate((code) => code.clientHeight / parseFloat(getComputedStyle(code).lineHeight));
  expect(lines).toBeGreaterThanOrEqual(20);
  for (const id of ["program-task", "check-results"])
    await expect(page.getByTestId(id)).toBeInViewport({ ratio: 0.99 });
  await page.getByTestId("check-watch").first().click();
  await expect(page.getByTestId("stage")).toBeVisible();

  for (const { id } of readTasks()) {
    await openApp(page, `?task=${id}`);
    await expect(page.getByTestId("program-task").getByRole("listitem").last(), id).toBeInViewport({ ratio: 0.99 });
  }
});

test("a check can be stopped, and repeated after its workers have failed", SOAK, async ({ page, pageErrors }) => {
  // Workers that receive no job, so that the check stays in progress.
  await page.addInitScript(() => {
    globalThis.stalledWorkers = [];
    globalThis.Worker = class extends Worker {
      postMessage(message) {
        if (globalThis.stalledWorkers) globalThis.stalledWorkers.push(this);
        else super.postMessage(message);
      }
    };
  });
  await openApp(page, TASK_URL);
  await page.getByTestId("program").fill(TASK.solution);
  const [button, results] = [page.getByTestId("program-verify"), page.getByTestId("check-results")];
  await button.click();
  await expect(results.getByRole("progressbar")).toBeVisible();
  await expectAccessible(page);
  await button.click();
  await expect(results).toHaveAttribute("data-outcome", "incomplete");

  await page.evaluate(() => (globalThis.stalledWorkers = []));
  await button.click();
  await page.waitForFunction(() => globalThis.stalledWorkers.length > 0);
  await page.evaluate(() => {
    for (const worker of globalThis.stalledWorkers)
      worker.dispatchEvent(new ErrorEvent("error", { message: "out of memory" }));
    globalThis.stalledWorkers = undefined;
  });
  await expectText(results, "couldn't run this check");
  expect(pageErrors.splice(0)).toContain("console error: out of memory");
  await expect(page.getByTestId("program")).toHaveValue(TASK.solution);
  await expect(results).toHaveAttribute("data-outcome", "incomplete");
  expect(await checkProgram(page)).toBe("passed");
  await expectAccessible(page);
});

test("programs and progress move to another device as files", SOAK, async ({ page, newUserPage }) => {
  await openApp(page, TASK_URL);
  const editor = page.getByTestId("program");
  await editor.fill(TASK.solution);
  const program = await download(page, () => page.getByTestId("program-download").click());
  expect(program.name).toBe(`${TASK.id}.py`);

  const commentInGbk = Buffer.from([0x23, 0xd6, 0xd0, 0x0d, 0x0a]);
  const file = { name: "edited.py", mimeType: "text/x-python", buffer: Buffer.concat([program.bytes, commentInGbk]) };
  await chooseFiles(page, () => page.getByTestId("program-open").click(), file);
  await expect(editor).toHaveValue(`${TASK.solution}#中\n`);
  await page.getByTestId("notice").getByRole("button", { name: "Undo" }).click();
  await expect(editor).toHaveValue(TASK.solution);

  await clickMenuItem(page, "progress");
  await page.getByTestId("progress-student").fill("Ann");
  const progress = await download(page, () => page.getByTestId("progress-download").click());
  expect(JSON.parse(progress.text).student).toBe("Ann");

  const phone = await newUserPage({ viewport: PHONE });
  await openApp(phone, new URL(TASK_URL, page.url()).href);
  await clickMenuItem(phone, "progress");
  const progressFile = { name: progress.name, mimeType: "application/json", buffer: progress.bytes };
  await chooseFiles(phone, () => phone.getByTestId("progress-open").click(), progressFile);
  await expect(phone.getByTestId("program")).toHaveValue(TASK.solution);
});

test("two tabs keep each other's program and lecture notes", SOAK, async ({ page, context }) => {
  const tabs = { first: page, second: await context.newPage() };
  const programOf = (name) => `# ${name}\n${TASK.solution}`;
  for (const tab of Object.values(tabs)) await openApp(tab, TASK_URL);
  for (const [name, tab] of Object.entries(tabs)) await tab.getByTestId("program").fill(programOf(name));
  for (const [name, tab] of Object.entries(tabs)) {
    await expectText(tab.getByTestId("program-versions"), "1 other version");
    await expect(tab.getByTestId("program")).toHaveValue(programOf(name));
  }

  await page.getByTestId("program").blur();
  await press(page, "w");
  for (const [name, tab] of Object.entries(tabs)) {
    await clickMenuItem(tab, "lectures");
    await tab.getByTestId("slide-notes").fill(`Notes of the ${name} tab`);
  }
  await page.getByTestId("slide-notes").blur();
  // A write to storage reaches another tab's process a moment later. A person cannot switch tabs that fast.
  await tabs.second.waitForFunction(() => localStorage.getItem("quorate-lectures").includes("Notes of the first tab"));
  await tabs.second.getByTestId("slide-notes").blur();
  await expectText(tabs.second.getByTestId("lecture-conflict"), "saved in a copy");

  // Both survive the end of the visit.
  await tabs.second.close();
  await openApp(page, EXPLORE);
  await openApp(page, TASK_URL);
  await expect(page.getByTestId("program")).toHaveValue(programOf("second"));
  await page.getByTestId("program-switch-version").click();
  await expect(page.getByTestId("program")).toHaveValue(programOf("first"));
  await clickMenuItem(page, "lectures");
  await expect(page.getByTestId("slide-notes")).toHaveValue("Notes of the second tab");
  await page.getByTestId("close-dialog").filter({ visible: true }).click();
  await page.getByTestId("teach").click();
  await page.getByTestId("user-lecture-2").click();
  await expect(page.getByTestId("slide-notes")).toHaveValue("Notes of the first tab");
});
