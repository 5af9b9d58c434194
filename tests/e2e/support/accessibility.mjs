// Accessibility checks with axe-core.

import AxeBuilder from "@axe-core/playwright";
import { expect, waitForStableLayout } from "./app.mjs";

const LABEL_IN_NAME = "label-content-name-mismatch";
const AXE_OPTIONS = {
  runOnly: { type: "tag", values: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"] },
  // Voice control users address a control by its visible label.
  rules: { [LABEL_IN_NAME]: { enabled: true } },
};

/**
 * Returns whether an element is a node or a client whose accessible name opens with its drawn name.
 *
 * axe takes all text in a button for its label, which here would include the value and the notes.
 */
function isEndpointWithItsName(element) {
  if (!element.matches("[data-endpoint]")) return false;
  const firstClause = (text) => text.split(/[,:·，：]/)[0].trim();
  // A crashed node has its status in the line of its name.
  const drawn = firstClause(element.querySelector("text").textContent).replace(/ (is down|已宕机|磁盘损坏)$/, "");
  return ` ${firstClause(element.ariaLabel)}`.endsWith(` ${drawn}`);
}

/** Asserts that the page violates no WCAG 2 A or AA rule. */
export async function expectAccessible(page) {
  // Contrast is wrong while an element fades in.
  await waitForStableLayout(page);
  // Outside its legacy mode, axe opens another page to merge the results of frames.
  const axe = new AxeBuilder({ page }).setLegacyMode(page.frames().length === 1);
  const { violations } = await axe.options(AXE_OPTIONS).analyze();
  const descriptions = [];
  for (const { id, help, nodes } of violations) {
    for (const { target } of nodes) {
      const selector = target.join(" ");
      if (id === LABEL_IN_NAME && (await page.locator(selector).evaluate(isEndpointWithItsName))) continue;
      descriptions.push(`${id}: ${help} (${selector})`);
    }
  }
  expect(descriptions, "accessibility violations").toEqual([]);
}
