// The sandbox: the top bar's controls and the buttons on clients, by touch and by keyboard.

import {
  chooseProtocol,
  expectNodeState,
  expectPartitions,
  expectProtocol,
  expectText,
  expectVerdict,
  openApp,
  openSettings,
  press,
  tabTo,
} from "../support/app.mjs";
import { LAPTOP, PHONE } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";

test.describe("on a phone", () => {
  test.use({ viewport: PHONE, hasTouch: true, isMobile: true });

  for (const protocol of ["vote", "raft", "paxos", "register"]) {
    test(`only the majority side commits: ${protocol}`, SOAK, async ({ page }) => {
      const tap = async (...testIds) => {
        for (const testId of testIds) await page.getByTestId(testId).tap();
      };
      await openApp(page, "./");
      if (protocol !== "vote") await chooseProtocol(page, protocol);
      for (const node of [6, 7]) {
        await page.locator("[data-testid=cluster-nodes] ~ button").tap();
        await expectNodeState(page, node, "up");
      }
      if (protocol !== "register") await expect(page.getByTestId("cluster-quorum")).toHaveText("quorum: 4");
      expect((await page.getByTestId("write-A").boundingBox()).height).toBeGreaterThanOrEqual(44);
      await tap("write-A");
      await expectVerdict(page, "committed");

      await tap("tool-partition", "node-5", "node-6", "node-7", "partition-confirm");
      await expectPartitions(page, "1 2 3 4|5 6 7");
      await tap("write-A", "write-B", "hold-time-out");
      await tap("panel-open", "tab-check");
      const operations = (status) => page.locator(`[data-testid=history-row][data-status=${status}]`);
      await expect(operations(protocol === "vote" ? "failed" : "indeterminate")).toHaveCount(1);
      await expect(operations("committed")).toHaveCount(2);

      await tap("heal");
      await expectPartitions(page, "1 2 3 4 5 6 7");
    });
  }
});

test("the top bar switches between the modes of the majority vote", async ({ page }) => {
  await openApp(page, "?view=explore");
  await openSettings(page);
  for (const [choice, mode] of [
    ["vote-peer", "peer"],
    ["vote-coordinator", "coordinator"],
    ["vote", "leaderless"],
  ]) {
    await chooseProtocol(page, choice);
    await expect(page.getByTestId("param-mode")).toHaveValue(mode);
    await expectProtocol(page, choice);
  }
});

// Each protocol's id, and the first letters of its name, which select it in the list.
for (const protocol of ["vote", "raft", "paxos", "register"]) {
  test(`the partition demo works by keyboard alone: ${protocol}`, SOAK, async ({ page }) => {
    const activate = async (target) => {
      await tabTo(page, target);
      await press(page, "Enter");
    };
    const write = async (client, outcome) => {
      await activate(page.getByTestId(`write-${client}`));
      await expectText(page.getByTestId(`client-${client}`), outcome);
    };
    await page.setViewportSize(LAPTOP);
    await openApp(page, "./");
    await activate(page.getByTestId("cluster-protocol"));
    await activate(page.getByTestId(`protocol-${protocol}`));
    await expectProtocol(page, protocol);
    const nodeCount = page.getByTestId("cluster-nodes");
    await tabTo(page, nodeCount);
    for (let count = Number(await nodeCount.inputValue()) + 1; count <= 7; count++) {
      await press(page, "ArrowUp");
      await expectNodeState(page, count, "up");
    }
    await write("A", /x\s=\s1.*ok/);

    await activate(page.getByTestId("tool-partition"));
    await press(page, "5", "6", "7", "Enter");
    await expectPartitions(page, "1 2 3 4|5 6 7");
    await write("A", /x\s=\s2.*ok/);
    await write("B", /waiting/);
    await activate(page.getByTestId("hold-time-out"));
    await expectText(page.getByTestId("client-B"), protocol === "vote" ? /failed/ : /unknown/);

    await activate(page.getByTestId("heal"));
    const values = async () => {
      const labels = await page
        .locator("[data-testid^=node-][aria-label]")
        .evaluateAll((nodes) => nodes.map((node) => node.ariaLabel));
      return labels.map((label) => label.match(/x\s=\s(\d)/)?.[1]).join("");
    };
    // A write whose outcome is unknown may have taken effect, but a failed one has not.
    await expect.poll(values).toMatch(protocol === "vote" ? /^2{7}$/ : /^(2{7}|3{7})$/);
  });
}
