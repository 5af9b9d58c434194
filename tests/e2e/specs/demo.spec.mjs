// The core demo (seven nodes, a write, a 4|3 partition, a write on each side and a heal) takes few
// steps in Flow with any input device, and can be read on a projector.

import { pathToFileURL } from "node:url";
import { expectAccessible } from "../support/accessibility.mjs";
import {
  chooseProtocol,
  EXPLORE,
  expectNodeState,
  expectPartitions,
  expectSearchStatus,
  expectText,
  expectVerdict,
  openApp,
  openExample,
  openModelChecker,
  openTab,
  pause,
  press,
  setMaxSpeed,
  tabTo,
} from "../support/app.mjs";
import { LAPTOP, PHONE, PROJECTOR } from "../support/data.mjs";
import { expect, test } from "../support/fixtures.mjs";
import { findObscuredContent } from "../support/layout.mjs";
import { prepareSecondVisit } from "../support/offline.mjs";

const MAX_ACTIVATIONS = 11;

/** Returns the actions of a pointing device. `method` is "click" or "tap". */
const pointerInput = (method) => (page) => ({
  activate: (testId) => page.getByTestId(testId)[method](),
  addNode: () => page.locator("[data-testid=cluster-nodes] ~ button")[method](),
  selectNode: (node) => page.getByTestId(`node-${node}`)[method](),
});

const keyboardInput = (page) => {
  const pressOn = async (testId, key) => {
    await tabTo(page, page.getByTestId(testId));
    await press(page, key);
  };
  return {
    activate: (testId) => pressOn(testId, "Enter"),
    addNode: () => pressOn("cluster-nodes", "ArrowUp"),
    selectNode: (node) => press(page, `${node}`),
  };
};

/** Counts every click, tap and key press that the page receives, except Tab. */
function countActivations() {
  globalThis.activations = 0;
  addEventListener("pointerdown", () => (globalThis.activations += 1), true);
  addEventListener("keydown", ({ key }) => (globalThis.activations += key === "Tab" ? 0 : 1), true);
}

async function expectBothVerdicts(page) {
  for (const verdict of [/4 of 7.* is committed/, /3 of 7.*No majority/])
    await expectText(page.getByTestId("tally"), verdict);
  await expectText(page.getByTestId("status-body"), "4 of 7");
  await expectText(page.getByTestId("second-body"), "3 of 7");
  for (const testId of ["status-body", "second-body"])
    await expect(page.getByTestId(testId)).toBeInViewport({ ratio: 0.9 });
}

async function playDemo(page, { activate, addNode, selectNode }) {
  for (const node of [6, 7]) {
    await addNode();
    await expectNodeState(page, node, "up");
  }
  await activate("write-A");
  await expectVerdict(page, "committed");

  await activate("tool-partition");
  for (const node of [5, 6, 7]) await selectNode(node);
  await activate("partition-confirm");
  await expectPartitions(page, "1 2 3 4|5 6 7");
  await activate("write-A");
  await activate("write-B");
  await expectBothVerdicts(page);
  for (const testId of ["hold-time-out", "suggestion", "play", "timeline"]) {
    await expect(page.getByTestId(testId)).toBeInViewport({ ratio: 0.9 });
  }

  await activate("heal");
  await expectPartitions(page, "1 2 3 4 5 6 7");
}

for (const [device, options, createInput] of [
  ["a mouse", { viewport: LAPTOP }, pointerInput("click")],
  ["a touch screen", { viewport: PHONE, hasTouch: true, isMobile: true }, pointerInput("tap")],
  ["a keyboard", { viewport: LAPTOP }, keyboardInput],
]) {
  test.describe(`with ${device}`, () => {
    test.use(options);

    test(`the demo takes at most ${MAX_ACTIVATIONS} activations from a first visit`, async ({ page }) => {
      await page.addInitScript(countActivations);
      await openApp(page, "./");
      await playDemo(page, createInput(page));
      expect(await page.evaluate(() => globalThis.activations)).toBeLessThanOrEqual(MAX_ACTIVATIONS);
    });
  });
}

test("every control of the demo is wide enough for a finger", async ({ page }) => {
  await page.setViewportSize(PHONE);
  await openApp(page, EXPLORE);
  const narrow = await page
    .locator("button:visible")
    .evaluateAll((buttons) =>
      buttons.filter((button) => button.offsetWidth < 24).map((button) => button.ariaLabel ?? button.textContent),
    );
  expect(narrow).toEqual([]);
});

test("the demo works while the rest of the app is still downloading", async ({ page }) => {
  await page.setViewportSize(LAPTOP);
  await page.route(/\/(deferred|course|scenarios|chinese)-/, () => {});
  await page.goto("./");
  await playDemo(page, pointerInput("click")(page));
  await expect(page.getByTestId("run")).toHaveAttribute("data-has-all-content", "false");
});

test("the single file plays the demo offline", async ({ page, context }) => {
  test.skip(!process.env.ONE_FILE, "ONE_FILE is not set; `cargo xtask ci e2e` builds the file and sets it");
  const requests = [];
  context.on("request", (request) => requests.push(request.url()));
  await context.setOffline(true);
  await page.setViewportSize(LAPTOP);
  await openApp(page, pathToFileURL(process.env.ONE_FILE).href);
  await playDemo(page, pointerInput("click")(page));
  await expectVerdict(page, "committed");
  expect(requests.filter((url) => url.startsWith("http"))).toEqual([]);
});

test.describe("under a sub-path of a host that sends no headers", () => {
  test.use({ serverOptions: { plain: true }, viewport: LAPTOP });

  test("an injected inline script is blocked", async ({ page, pageErrors }) => {
    expect((await page.request.get("./")).headers()).not.toHaveProperty("content-security-policy");
    await openApp(page, "./");
    await page.evaluate(() => {
      document.body.append(
        Object.assign(document.createElement("script"), { textContent: "globalThis.hasRun = true" }),
      );
    });
    expect(await page.evaluate(() => globalThis.hasRun)).toBeUndefined();
    await expect.poll(() => pageErrors).toContain("CSP: script-src-elem blocked inline");
    pageErrors.splice(0);
  });

  test("the demo plays, and a second visit searches in a worker without the network", async ({ page, server }) => {
    await openApp(page, "./");
    await playDemo(page, pointerInput("click")(page));

    const tab = await prepareSecondVisit(page, server);
    await openApp(tab);
    await openExample(tab, "vote-count-replies-only-leaderless");
    await pause(tab);
    await press(tab, "Home");
    await openModelChecker(tab);
    await Promise.all([tab.waitForEvent("worker"), tab.getByTestId("search-start").click()]);
    await expectSearchStatus(tab, "found");
  });
});

/** Returns the visible text that is smaller than `minPx` on the screen. */
const findSmallText = (scope, minPx) =>
  scope.evaluate((root, minPx) => {
    const hasText = (element) =>
      [...element.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim());
    const isShown = (element) => element.checkVisibility({ visibilityProperty: true }) && !element.closest(".sr-only");
    const sizePx = (element) => parseFloat(getComputedStyle(element).fontSize) * (element.getScreenCTM?.().a ?? 1);
    const small = [...root.querySelectorAll("*")].filter(
      (element) => hasText(element) && isShown(element) && sizePx(element) < minPx,
    );
    return small.map((element) => `${element.textContent}: ${sizePx(element).toFixed(1)} px`);
  }, minPx);

test("a live presentation is large, shows its tools on demand and survives a refused full screen", async ({ page }) => {
  await page.addInitScript(
    () => (Element.prototype.requestFullscreen = () => Promise.reject(new TypeError("refused"))),
  );
  await page.setViewportSize(PROJECTOR);
  await openApp(page, EXPLORE);
  for (const node of [6, 7]) {
    await pointerInput("click")(page).addNode();
    await expectNodeState(page, node, "up");
  }
  await press(page, "f", "s", "5", "6", "7", "Enter");
  await page.getByTestId("write-A").click();
  await page.getByTestId("write-B").click();
  await expectBothVerdicts(page);
  await expect(page.getByTestId("hold")).toBeVisible();
  await expect(page.getByTestId("cluster-nodes").filter({ visible: true })).toHaveValue("7");

  const widthShare = async (testId) => (await page.getByTestId(testId).boundingBox()).width / PROJECTOR.width;
  expect(await widthShare("stage")).toBe(1);
  await press(page, "d");
  await expect(page.getByTestId("sequence")).toBeVisible();
  expect(await widthShare("sequence")).toBeGreaterThan(0.33);
  expect(await findSmallText(page.getByTestId("status-body"), 34)).toEqual([]);
  for (const testId of ["stage", "sequence"]) expect(await findSmallText(page.getByTestId(testId), 22)).toEqual([]);
  await expect(page.getByTestId("step-counter").or(page.getByTestId("caption"))).toHaveCount(0);

  const bar = page.getByTestId("presenter-bar");
  await expect(bar).toHaveCSS("opacity", "0");
  await page.mouse.move(300, 300);
  await expect(bar).toHaveCSS("opacity", "1");
  await press(page, "k");
  await expect(page.getByTestId("tool-prompt")).toBeVisible();
  expect(await findObscuredContent(page)).toEqual([]);
  await expectAccessible(page);
  await press(page, "Escape");
  await expect(bar).toHaveCSS("opacity", "0");
  await tabTo(page, page.getByTestId("heal"));
  await expect(bar).toHaveCSS("opacity", "1");
});

test("a presentation shows the longest lines of the status in full", async ({ page }) => {
  await openApp(page, EXPLORE);
  await chooseProtocol(page, "raft");
  await setMaxSpeed(page);
  await page.getByTestId("write-A").click();
  await expectVerdict(page, "committed");
  // Neither side has a majority, so both lines explain a failure.
  await press(page, "f", "1", "k", "Escape", "s", "4", "5", "Enter");
  await page.getByTestId("write-A").click();
  await page.getByTestId("write-B").click();
  await page.getByTestId("hold-time-out").click();
  await openTab(page, "check");
  await expectText(page.getByTestId("full-status"), /only 2 of 5.*no majority/);
  await expectAccessible(page);
  await page.getByTestId("panel-close").click();
  await expect(page.getByTestId("panel")).toBeHidden();
  for (const viewport of [PROJECTOR, LAPTOP, { width: 1024, height: 768 }]) {
    await page.setViewportSize(viewport);
    const defects = async () => (await findObscuredContent(page)).filter((defect) => /status|second/.test(defect));
    await expect.poll(defects).toEqual([]);
    await expect(page.getByTestId("second-body")).toBeInViewport({ ratio: 0.9 });
  }
});
