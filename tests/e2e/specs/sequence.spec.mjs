// The live sequence diagram: growing, following, folding, seeking and copying.

import { expectAccessible } from "../support/accessibility.mjs";
import {
  openApp,
  openScenario,
  openTab,
  pause,
  readRun,
  setMaxSpeed,
  slowDownRendering,
  waitForFrames,
  waitForRun,
} from "../support/app.mjs";
import { CLIPBOARD_PERMISSIONS } from "../support/data.mjs";
import { expect, test } from "../support/fixtures.mjs";

test.use({ permissions: CLIPBOARD_PERMISSIONS });

const write = (value) => ({ request: { client: "A", node: 1, command: { write: { key: "x", value } } } });

/** Two of five nodes crash, and then there are three writes. */
const SCENARIO = {
  version: 2,
  protocol: "vote",
  plan: [
    { at: 1_000, action: { kill: 4 } },
    { at: 1_000, action: { kill: 5 } },
    ...[1, 2, 3].map((value) => ({ at: 2_000, action: write(value) })),
  ],
};

/** Plays `SCENARIO` until its last write is committed. Every message is shown, in more rows than fit. */
async function playScenario(page) {
  await openApp(page);
  await openScenario(page, SCENARIO);
  await openTab(page, "sequence");
  await page.getByTestId("sequence-every-message").click();
  await setMaxSpeed(page);
  await expect(page.getByRole("option", { name: "3 of 5: committed (x = 3)" })).toBeAttached();
  await pause(page);
}

async function scrollToTop(page) {
  const list = page.getByTestId("sequence-list");
  await list.hover();
  await page.mouse.wheel(0, -100_000);
  await expect(list).toHaveJSProperty("scrollTop", 0);
}

async function expectFollowing(page) {
  // Let pending scroll events and the renders that they cause complete.
  await waitForFrames(page, 30);
  await expect(page.getByTestId("sequence-follow")).toBeHidden();
  const distanceToEnd = (list) => list.scrollHeight - list.clientHeight - list.scrollTop;
  await expect.poll(() => page.getByTestId("sequence-list").evaluate(distanceToEnd)).toBeLessThan(1);
}

test("the sequence diagram follows the run, seeks and copies itself as Mermaid", async ({ page }) => {
  const list = page.getByTestId("sequence-list");
  const rows = page.getByTestId("sequence-row");
  const decision = (value) => list.getByRole("option", { name: `3 of 5: committed (x = ${value})` });
  await playScenario(page);
  await expect(rows.last()).toBeInViewport();
  await expectAccessible(page);

  await scrollToTop(page);
  await expect(list.getByRole("option", { name: /^Nodes 4 and 5 crash/ })).toBeInViewport();
  await expect(list.locator('[data-lost="2"]').first()).toBeInViewport();
  await page.getByTestId("sequence-follow").click();
  await expect(rows.last()).toBeInViewport();
  await expect(page.getByTestId("sequence-follow")).toBeHidden();

  await page.getByTestId("copy-mermaid").click();
  await page.getByTestId("sequence-copy").click();
  await expect
    .poll(() => page.evaluate(() => navigator.clipboard.readText()))
    .toContain("Note over n4,n5: Nodes 4 and 5 crash");

  const end = await readRun(page);
  await scrollToTop(page);
  await decision(1).click();
  const afterClick = await waitForRun(page, ({ step }) => step < end.step);
  await expect(decision(2)).toHaveCount(0);

  await page.getByTestId("sequence-every-message").click();
  await expect(rows.first()).toHaveAccessibleName(/^Nodes 4 and 5 crash/);
  await list.focus();
  // Both keys arrive before the next frame is rendered.
  await list.evaluate((list) => {
    for (const key of ["Home", "Enter"])
      list.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
  });
  await waitForRun(page, ({ step }) => step < afterClick.step);
  await expect(rows).toHaveCount(1);
});

test("an older request unfolds by click and by keyboard", async ({ page }) => {
  const list = page.getByTestId("sequence-list");
  const [first, proposal] = [list.locator("[data-fold]").first(), list.getByRole("option", { name: "Propose x = 1" })];
  await playScenario(page);
  await page.getByTestId("sequence-every-message").click();
  await expect(first).toHaveAccessibleName(/^3 of 5: committed \(x = 1\).*Folded/);
  await expect(proposal).toHaveCount(0);
  const before = await readRun(page);

  await first.click();
  await expect(first).toHaveAttribute("data-fold", "open");
  await expect(proposal).toBeInViewport();
  await list.press("Enter");
  await expect(proposal).toHaveCount(0);
  expect((await readRun(page)).step).toBe(before.step);
});

test("a scroll event that arrives after rows were added does not stop the following", async ({ page }) => {
  await playScenario(page);
  await page.getByTestId("sequence-list").evaluate((list) => {
    // On a slow machine, Yew yields to the browser between rendering the rows and the effect that
    // scrolls to them. It does so with a timeout, once its clock has advanced by 16 ms.
    let now = Date.now();
    Date.now = () => (now += 20);
    const { setTimeout } = globalThis;
    globalThis.setTimeout = (callback, delay) =>
      delay ? setTimeout(callback, delay) : requestAnimationFrame(() => setTimeout(callback));
    // The event for the app's previous scrolling can arrive in that gap.
    new MutationObserver(() => list.dispatchEvent(new Event("scroll"))).observe(list.firstChild, {
      attributeFilter: ["height"],
    });
  });
  await page.getByTestId("write-A").click();
  await expect(page.getByRole("option", { name: "3 of 5: committed (x = 4)" })).toBeAttached();
  await pause(page);
  await expectFollowing(page);
});

test("a scroll event that arrives after a resize does not stop the following", async ({ page }) => {
  await playScenario(page);
  await expectFollowing(page);
  await page.getByTestId("sequence-list").evaluate((list) => {
    // The browser scrolls a list that has grown, and reports that only after it has shrunk again.
    list.style.marginTop = "-40px";
    list.getBoundingClientRect();
    list.style.marginTop = "40px";
  });
  await expectFollowing(page);
});

test.describe("with a touch screen", () => {
  test.use({ hasTouch: true });

  test("the wheel, a swipe, the scrollbar and the keys each stop the following", async ({ page }) => {
    const [list, follow] = [page.getByTestId("sequence-list"), page.getByTestId("sequence-follow")];
    await playScenario(page);
    const { x, y } = await list.boundingBox();
    const devTools = await page.context().newCDPSession(page);
    const touch = (type, ...touchPoints) => devTools.send("Input.dispatchTouchEvent", { type, touchPoints });
    const swipe = async (distance) => {
      await touch("touchStart", { x: x + 50, y: y + 150 });
      for (const fraction of [0.5, 1]) await touch("touchMove", { x: x + 50, y: y + 150 + fraction * distance });
      // A finger that rests before it lifts leaves no momentum.
      await waitForFrames(page, 20);
      await touch("touchEnd");
    };
    const inputs = [
      () => scrollToTop(page),
      () => swipe(100),
      // Playwright hides scrollbars. A press on one targets the list itself.
      () => list.dispatchEvent("pointerdown"),
      () => list.press("Home"),
    ];
    for (const input of inputs) {
      await input();
      await follow.click();
      await expectFollowing(page);
    }

    // Scrolling to the end resumes the following, and input in that direction never stops it.
    await scrollToTop(page);
    await page.mouse.wheel(0, 100_000);
    await expectFollowing(page);
    await page.mouse.wheel(0, 100);
    await swipe(-100);
    await expectFollowing(page);
  });
});

test("the diagram keeps up on a machine so slow that every frame renders late", async ({ page }) => {
  await openApp(page);
  await openScenario(page, {
    version: 2,
    protocol: "vote",
    params: { nodes: 31 },
    clients: { count: 8, request_interval: "10ms" },
  });
  await openTab(page, "sequence");
  await page.getByTestId("sequence-every-message").click();
  await page.getByTestId("speed").selectOption("4×");
  await waitForRun(page, ({ at }) => at > 300_000);
  await slowDownRendering(page);
  const { at } = await readRun(page);
  const newestRow = () => page.getByTestId("sequence-list").getByRole("option").last().getAttribute("id");
  await waitForRun(page, (run) => run.at > at + 100_000);
  const before = await newestRow();
  await expect.poll(newestRow).not.toBe(before);
});
