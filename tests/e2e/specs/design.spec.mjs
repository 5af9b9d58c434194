// Designing a quorum system: typing in its fields, the layout of the page, and running the design.

import { expectAccessible } from "../support/accessibility.mjs";
import { expectText, openApp, openSettings, waitForStableLayout } from "../support/app.mjs";
import { LAPTOP, PHONE } from "../support/data.mjs";
import { expect, test } from "../support/fixtures.mjs";
import { expectNoHorizontalScroll } from "../support/layout.mjs";

const PRESETS = ["majority", "sizes", "weighted", "grid", "row-and-column", "zones", "list"];

async function openDesign(page) {
  await openApp(page, "?page=learn");
  await page.getByTestId("design-open").click();
}

/** Returns the classes of the page's parts that have more content than room. */
const findScrollingParts = (page) =>
  page
    .locator(".intersection, .intersection-card, .design-facts")
    .evaluateAll((parts) => parts.filter((it) => it.scrollHeight > it.clientHeight + 1).map((it) => it.className));

test("a typed design keeps its last result while it is invalid, survives a reload, and runs", async ({ page }) => {
  await openDesign(page);
  const [field, facts] = [page.getByTestId("design-write_quorums"), page.getByTestId("design-facts")];
  await field.clear();
  await field.pressSequentially("1 and 2 or 3 and");
  await expectText(facts, "Last valid result");
  await expectText(page.locator("#design-write_quorums-error"), "Column 17");
  await field.pressSequentially(" 4");
  await expectText(facts, "A read can miss a write");
  await expectAccessible(page);

  await page.reload();
  await expect(field).toHaveValue("1 and 2 or 3 and 4");
  await page.getByTestId("design-run").click();
  await page.getByTestId("write-A").click();
  await expectText(page.getByTestId("status-body"), "form a write quorum");
  await openSettings(page);
  await expect(page.getByTestId("param-write_quorums")).toHaveValue("1 and 2 or 3 and 4");
});

for (const locale of ["en-GB", "zh-CN"]) {
  test(`every preset fits a laptop, and the width of a phone, in ${locale}`, async ({ newUserPage }) => {
    const page = await newUserPage({ locale, viewport: LAPTOP });
    await openDesign(page);
    for (const preset of PRESETS) {
      await page.getByTestId(`design-${preset}`).click();
      await waitForStableLayout(page);
      expect(await findScrollingParts(page), preset).toEqual([]);
    }
    await page.setViewportSize(PHONE);
    await page.getByTestId("design-run").scrollIntoViewIfNeeded();
    await expect(page.getByTestId("design-run")).toBeInViewport();
    await expectNoHorizontalScroll(page);
  });
}
