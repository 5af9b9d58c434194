// Helpers for programming tasks, and for comparing the page with the command line.

import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect } from "./app.mjs";
import { readRepositoryJson } from "./data.mjs";

const repositoryPath = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));

/** The labelled submissions of the grader's regression tests, in one folder per task. */
export const SUBMISSIONS = repositoryPath("classroom/grader/tests/fixtures/submissions");

/** Returns the built-in tasks in course order, with their reference solutions as text. */
export function readTasks() {
  const tasks = readdirSync(repositoryPath("static/tasks"))
    .sort()
    .map((name) => readRepositoryJson(`static/tasks/${name}`));
  return tasks.map((task) => ({ ...task, solution: `${task.solution.join("\n")}\n` }));
}

/** Runs the native `quorate grade`, which `cargo test --workspace` builds, and returns its standard output. */
export function gradeNatively(...args) {
  const cli = process.env.QUORATE_CLI ?? repositoryPath("target/debug/quorate");
  const { stdout, error } = spawnSync(cli, ["grade", "--lang", "en", ...args], { encoding: "utf8" });
  if (error) throw error;
  return stdout;
}

/** Runs `trigger` and answers the file chooser that it opens with `files`: paths, or names with buffers. */
export async function chooseFiles(page, trigger, files) {
  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), trigger()]);
  await chooser.setFiles(files);
}

/** Checks the program in the editor, and returns the outcome, such as "passed", "wrong" or "unsupported". */
export async function checkProgram(page) {
  await page.getByTestId("program-verify").click();
  const results = page.locator("[data-testid=check-results]:not([data-outcome=running])");
  await expect(results).toBeVisible();
  return results.getAttribute("data-outcome");
}
