// A smoke test in Firefox.

import { expectNodeState, expectVerdict, openApp, openEditor, press, waitForRun } from "../support/app.mjs";
import { END_OF_TEXT } from "../support/browsers.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";

test("Firefox plays a run, edits a program and finds a counterexample", SOAK, async ({ page }) => {
  await openApp(page);
  await waitForRun(page, ({ at }) => at > 0);
  await press(page, "5", "k");
  await expectNodeState(page, 5, "down");
  await expectVerdict(page, "committed");

  const editor = await openEditor(page);
  await editor.click();
  await press(page, END_OF_TEXT);
  await page.keyboard.type("\n    def count(self):\nreturn 1");
  await expect(editor).toHaveValue(/\n {4}def count\(self\):\n {8}return 1$/);
  await page.getByTestId("program-verify").click();
  await expect(page.getByTestId("search-caption")).toBeVisible();
});
