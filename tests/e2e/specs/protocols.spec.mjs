// Opening protocols from the examples, protocol-specific actions, and comparing two protocols.

import {
  chooseProtocol,
  expectNodeState,
  expectRun,
  expectText,
  findSandbox,
  openApp,
  openExample,
  openProperties,
  openSettings,
  pause,
  press,
  readRun,
  setMaxSpeed,
  shareLink,
  waitForRun,
} from "../support/app.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";

const historyRows = (page, outcome) => page.locator(`[data-testid=history-row][data-status="${outcome}"]`);

test("Raft handles a forced timeout, a leadership transfer and client requests", SOAK, async ({ page }) => {
  await openApp(page);
  await findSandbox(page, "raft");
  await pause(page);
  const selectedNodeRole = page.getByTestId("role");
  await press(page, "Home", "2");
  await page.getByTestId("fire-timer-0").first().click();
  await setMaxSpeed(page);
  await page.getByTestId("play").click();
  await expectText(selectedNodeRole, /leader/i);

  await pause(page);
  await page.getByTestId("admin-commands").locator("summary").click();
  await page
    .getByTestId("admin-commands")
    .getByRole("button", { name: /transfer leadership to node 3/i })
    .click();
  await page.getByTestId("play").click();
  await press(page, "3");
  await expectText(selectedNodeRole, /leader/i);

  await page.getByTestId("write-A").click();
  await page.getByTestId("client-A").click({ position: { x: 20, y: 20 } });
  await page.getByTestId("request-append").click();
  await openProperties(page);
  await expect(historyRows(page, "committed").nth(1)).toBeVisible();
  await page.getByTestId("read-A").click();
  await openProperties(page);
  // The value is the 1 that was written, with one digit appended.
  await expectText(historyRows(page, "answered"), /x = 1\d/);
  await expect(page.locator("[data-property=linearizable]")).toHaveAttribute("data-status", "holds");
});

test(
  "compared runs share faults and time, are labeled by their differences, and can be linked",
  SOAK,
  async ({ page }) => {
    await openApp(page);
    await openExample(page, "raft-disruptive-server");
    // Home must lead to an earlier time than that of the fault.
    await waitForRun(page, (run) => run.at > 0);
    await pause(page);
    await press(page, "c");
    const [first, second] = [page.getByTestId("side-first"), page.getByTestId("side-second")];
    const expectNode5OnBothSides = async (state) => {
      await expectNodeState(first, 5, state);
      await expectNodeState(second, 5, state);
    };
    await expect(second).toBeVisible();
    await openSettings(page);
    await page.getByTestId("param-pre_vote").check();
    await expectText(second.locator(".side-name"), "PreVote: on");
    await expectText(first.locator(".side-name"), "PreVote: off");
    await chooseProtocol(page, "paxos");
    await expectText(second.locator(".side-name"), "Paxos");

    await pause(page);
    await press(page, "End", "ArrowRight", "ArrowRight");
    await first.getByTestId("node-5").click();
    await press(page, "k");
    await expectNode5OnBothSides("down");
    await press(page, "Home");
    await expectRun(page, { at: 0 });
    await expectNode5OnBothSides("up");
    await press(page, "End");
    await expectNode5OnBothSides("down");

    const link = await shareLink(page);
    const { hash } = await readRun(page);
    await page.goto("about:blank");
    await page.goto(link);
    await expectNode5OnBothSides("down");
    await expectRun(page, { hash });
    await press(page, "c");
    await expect(second).toHaveCount(0);
    await expectNodeState(page, 5, "down");
  },
);
