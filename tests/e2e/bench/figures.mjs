// The time from an edit of a figure to its answers on screen.

import { openApp, openFigure8 } from "../support/app.mjs";
import { report, withNewPage } from "./common.mjs";

/** Figure 7, and the slowest of several thousand random grids of seven logs. */
const GRIDS = ["1114455666,111445566,1114,11144556666,111445566677,1114444,11122233333", "888,3,?,399,11,555,-"];

/** Runs in the page. Enters a grid, and resolves with the milliseconds until the changed answers are painted. */
function timeEdit(cell, grid) {
  return new Promise((resolve) => {
    const startMs = performance.now();
    const observer = new MutationObserver(() => {
      observer.disconnect();
      requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - startMs)));
    });
    observer.observe(document.querySelector("[data-testid=stage] svg"), {
      characterData: true,
      childList: true,
      subtree: true,
    });
    cell.value = grid;
    cell.dispatchEvent(new InputEvent("input", { bubbles: true }));
  });
}

export async function measureFigures(browser, baseURL) {
  const slowestMs = await withNewPage(browser, { baseURL }, async (page) => {
    await openApp(page, "?view=explore");
    await openFigure8(page);
    let slowestMs = 0;
    for (const grid of GRIDS) {
      const editMs = await page.getByTestId("cell-1-1").evaluate(timeEdit, grid);
      console.error(`Answers for ${grid}: ${Math.round(editMs)} ms`);
      slowestMs = Math.max(slowestMs, editMs);
    }
    return slowestMs;
  });
  report("edit_to_answers", slowestMs);
}
