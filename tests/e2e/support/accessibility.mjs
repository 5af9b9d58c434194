// Accessibility checks with axe-core.

import AxeBuilder from "@axe-core/playwright";
import { expect, waitForStableLayout } from "./app.mjs";

const AXE_OPTIONS = {
  runOnly: { type: "tag", values: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"] },
  // Voice control users address a control by its visible label.
  rules: { "label-content-name-mismatch": { enabled: true } },
};

/** Asserts that the page violates no WCAG 2 A or AA rule. */
export async function expectAccessible(page) {
  // Contrast is wrong while an element fades in.
  await waitForStableLayout(page);
  const { violations } = await new AxeBuilder({ page }).options(AXE_OPTIONS).analyze();
  const descriptions = violations.map(
    ({ id, help, nodes }) => `${id}: ${help} (${nodes.map((node) => node.target.join(" ")).join(", ")})`,
  );
  expect(descriptions, "accessibility violations").toEqual([]);
}
