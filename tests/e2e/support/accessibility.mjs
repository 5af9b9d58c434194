// Accessibility checks: axe-core, and what a narrow screen or wider text spacing cuts off.

import AxeBuilder from "@axe-core/playwright";
import { expect, waitForStableLayout } from "./app.mjs";
import { findObscuredContent } from "./layout.mjs";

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

/** Returns whether a control is large enough once scrolling has brought it out from under a pinned row. */
function isLargeWhenScrolledTo(element) {
  const scrollers = [];
  for (let it = element.parentElement; it; it = it.parentElement) scrollers.push([it, it.scrollTop]);
  element.scrollIntoView({ block: "center", behavior: "instant" });
  const { x, y, width, height } = element.getBoundingClientRect();
  const isHit = (offset) => element.contains(document.elementFromPoint(x + width / 2, y + height / 2 + offset));
  const isLarge = Math.min(width, height) >= 24 && [-11, 11].every(isHit);
  for (const [scroller, top] of scrollers) scroller.scrollTop = top;
  return isLarge;
}

/** Finds violations of the rules of WCAG 2 at levels A and AA. */
export async function findViolations(page) {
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
      if (id === "target-size" && (await page.locator(selector).evaluate(isLargeWhenScrolledTo))) continue;
      descriptions.push(`${id}: ${help} (${selector})`);
    }
  }
  return descriptions;
}

export const expectAccessible = async (page) =>
  expect(await findViolations(page), "accessibility violations").toEqual([]);

/** The spacing that a reader must be able to choose, according to WCAG 1.4.12. */
const TEXT_SPACING = `
  * { line-height: 1.5 !important; letter-spacing: 0.12em !important; word-spacing: 0.16em !important; }
  p { margin-bottom: 2em !important; }`;

/** Gives every page that is opened from now on that spacing. */
export const widenTextSpacing = (page) =>
  page.addInitScript((rules) => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(rules);
    document.adoptedStyleSheets.push(sheet);
  }, TEXT_SPACING);

/** Fields, code, tables and diagrams, which WCAG 1.4.10 allows to scroll in both directions. */
const MAY_SCROLL_SIDEWAYS = "input, textarea, select, pre, .code, :has(> table), .history-lanes, .sequence *";

/** Finds text that is cut off, and parts of the page that are wider than their room. */
export async function findClippedText(page) {
  const obscured = await findObscuredContent(page);
  const tooWide = await page.evaluate(
    (exempt) =>
      [...document.querySelectorAll(`:not(${exempt}, svg, .sr-only, .sr-only *, .run-title, .timeline-axis)`)]
        .filter((it) => it === document.documentElement || getComputedStyle(it).overflowX !== "visible")
        .filter((it) => it.checkVisibility({ visibilityProperty: true }) && it.scrollWidth > it.clientWidth + 1)
        .map((it) => `${it.className || it.localName} is ${it.scrollWidth} px wide in ${it.clientWidth}`),
    MAY_SCROLL_SIDEWAYS,
  );
  return [...obscured.filter((defect) => /" is (clipped|truncated) in /.test(defect)), ...tooWide];
}
