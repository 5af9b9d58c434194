// Every export format is checked with an independent reader: Mermaid, an XML parser or an image
// decoder.

import { createRequire } from "node:module";
import { expectAccessible } from "../support/accessibility.mjs";
import {
  closeDialog,
  continueLesson,
  download,
  openApp,
  openExample,
  openPaused,
  openScenario,
  openShareDialog,
  openTab,
  press,
  readRun,
  repeat,
  setMaxSpeed,
  switchLanguage,
  waitForRun,
} from "../support/app.mjs";
import { CHINESE_PHONE, CHINESE_TEXT, CLIPBOARD_PERMISSIONS, LAPTOP } from "../support/data.mjs";
import { expect, SOAK, test } from "../support/fixtures.mjs";

const MERMAID_JS = createRequire(import.meta.url).resolve("@mermaid-js/tiny/dist/mermaid.tiny.js");

/** Mermaid's diagram type for each export format. */
const MERMAID_TYPES = { sequence: "sequence", flowchart: "flowchart-v2" };
const MERMAID_KEYWORDS = { sequence: /^sequenceDiagram/, flowchart: /^graph / };

const save = (page, button = "save-export") => download(page, () => page.getByTestId(button).click());

async function setOption(page, name, value) {
  await page.locator(`#export-${name}`).fill(value);
  await page.locator(`#export-${name}`).blur();
}

/** Steps the default run past its first commit and selects an export format. */
async function openExportDialog(page, format) {
  await openPaused(page);
  await press(page, ...repeat("ArrowRight", 20), "e");
  await page.getByTestId(`export-${format}`).check();
}

async function loadMermaid(page) {
  await page.addScriptTag({ path: MERMAID_JS });
  await page.evaluate(() => globalThis.mermaid.initialize({ startOnLoad: false }));
  return page;
}

test("Mermaid renders a saved sequence diagram", async ({ page, newUserPage }) => {
  await openExportDialog(page, "sequence");
  const file = await save(page);
  expect(file.name).toBe("quorate-vote-sequence.mmd");
  const viewer = await loadMermaid(await newUserPage());
  const svg = await viewer.evaluate(async (text) => (await globalThis.mermaid.render("diagram", text)).svg, file.text);
  for (const label of ["Client A", "Node 5", "Propose x = 7"]) expect(svg).toContain(label);
});

test.describe("the copied flowchart", () => {
  test.use({ permissions: CLIPBOARD_PERMISSIONS });

  /** Returns the flowchart of a vote in which the last two nodes are cut off from a write. */
  async function copyFlowchart(page, nodes, lang) {
    const write = { request: { client: "A", node: 1, command: { write: { key: "x", value: 7 } } } };
    const plan = [
      { at: 0, action: { partition: [nodes - 1, nodes] } },
      { at: 1000, action: write },
    ];
    // In a narrower window, the button gives way to the tools.
    await page.setViewportSize(LAPTOP);
    await openApp(page, "?view=explore");
    await setMaxSpeed(page);
    await openScenario(page, {
      version: 2,
      protocol: "vote",
      params: { mode: "leaderless", nodes },
      layout: "chart",
      plan,
    });
    await expect(page.locator(".quorum")).toBeVisible();
    if (lang === "zh") {
      await switchLanguage(page);
      await expect(page.locator(".quorum")).toContainText(CHINESE_TEXT);
    }
    await openTab(page, "sequence");
    await page.getByTestId("copy-mermaid").click();
    await page.getByTestId("flow-copy").click();
    await expect(page.getByTestId("copy-mermaid")).not.toContainText("Mermaid");
    return page.evaluate(() => navigator.clipboard.readText());
  }

  const CASES = [
    { nodes: 5, lang: "zh", labels: ["协调者：节点 1", "另有 2 个节点失联"], result: "x = 7 已提交" },
    {
      nodes: 101,
      lang: "en",
      labels: ["Node 101", "51 of 101 votes, needed 51"],
      result: "x = 7 is committed",
    },
  ];
  for (const { nodes, lang, labels, result } of CASES) {
    test(`is rendered by Mermaid with ${nodes} nodes in ${lang}`, async ({ page, newUserPage }) => {
      const text = await copyFlowchart(page, nodes, lang);
      const viewer = await loadMermaid(await newUserPage());
      await viewer.evaluate(async (text) => {
        document.body.innerHTML = (await globalThis.mermaid.render("diagram", text)).svg;
      }, text);
      // Each side also has a hexagon.
      await expect(viewer.locator(".node polygon")).toHaveCount(nodes + 2);
      for (const label of labels) await expect(viewer.locator("svg")).toContainText(label);
      await expect(viewer.locator(".node", { hasText: result }).locator("polygon")).toHaveCSS(
        "fill",
        "rgb(8, 112, 79)",
      );
      await expect(viewer.locator("path[marker-end*=cross]")).toHaveCount(2);
    });
  }
});

// One eventful scenario per protocol.
for (const scenario of [
  "raft-figure-8",
  "vote-forget-on-restart",
  "paxos-leader-crash",
  "register-sloppy-quorum",
  "kafka-unclean-election",
]) {
  test(`Mermaid parses both diagrams of ${scenario} in both languages`, SOAK, async ({ page, newUserPage }) => {
    const viewer = await loadMermaid(await newUserPage());
    await openApp(page);
    await setMaxSpeed(page);
    await openExample(page, scenario);
    await waitForRun(page, ({ at }) => at > 300_000);
    for (const lang of ["en", "zh"]) {
      await press(page, "e");
      for (const [format, type] of Object.entries(MERMAID_TYPES)) {
        await page.getByTestId(`export-${format}`).check();
        const preview = page.getByTestId("export-text");
        await expect(preview).toContainText(MERMAID_KEYWORDS[format]);
        const text = await preview.textContent();
        expect(await viewer.evaluate(async (text) => (await globalThis.mermaid.parse(text)).diagramType, text)).toBe(
          type,
        );
        if (lang === "zh") expect(text).toMatch(CHINESE_TEXT);
      }
      await closeDialog(page);
      await switchLanguage(page);
    }
  });
}

test("pictures are valid SVG and PNG in the system's color scheme", async ({ page }) => {
  await openExportDialog(page, "stage");
  const isPreviewLight = () =>
    page.getByTestId("export-picture").evaluate((canvas) => {
      const corner = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });
      corner.drawImage(canvas, -2, -2);
      return corner.getImageData(0, 0, 1, 1).data[0] > 128;
    });
  for (const [format, colorScheme] of [
    ["stage", "light"],
    ["diagram", "dark"],
  ]) {
    await page.emulateMedia({ colorScheme });
    await page.getByTestId(`export-${format}`).check();
    await expect.poll(isPreviewLight).toBe(colorScheme === "light");

    const svgFile = await save(page);
    expect(svgFile.name).toBe(`quorate-vote-${format}.svg`);
    const svg = await page.evaluate((text) => {
      const root = new DOMParser().parseFromString(text, "image/svg+xml").documentElement;
      return { root: root.nodeName, width: Number(root.getAttribute("width")), text: root.textContent };
    }, svgFile.text);
    expect(svg).toMatchObject({ root: "svg", text: expect.stringContaining("5") });

    const pngFile = await save(page, "save-png");
    expect(pngFile.name).toBe(`quorate-vote-${format}.png`);
    const png = await page.evaluate(async (base64) => {
      const bytes = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
      const image = await createImageBitmap(new Blob([bytes], { type: "image/png" }));
      const context = new OffscreenCanvas(image.width, image.height).getContext("2d");
      context.drawImage(image, 0, 0);
      const { data } = context.getImageData(0, 0, image.width, image.height);
      return { width: image.width, colors: new Set(new Uint32Array(data.buffer)).size, isLight: data[0] > 128 };
    }, pngFile.bytes.toString("base64"));
    expect(png).toMatchObject({ width: svg.width * 2, isLight: colorScheme === "light" });
    expect(png.colors).toBeGreaterThan(20);
  }
});

// Regression test: this sequence used to panic with "RefCell already mutably borrowed".
test("a lesson's stage can be exported as a picture", async ({ page }) => {
  await openApp(page, "./");
  await continueLesson(page);
  await expect(page.getByTestId("lesson-title")).toBeVisible();
  await openShareDialog(page);
  await page.getByTestId("share-tab-files").click();
  await page.getByTestId("export-stage").check();
  const crashScreen = page.getByTestId("crash");
  await expect(page.getByTestId("export-picture").or(crashScreen)).toBeVisible();
  expect(await crashScreen.allInnerTexts()).toEqual([]);
  await expect(page.getByTestId("export-stage")).toBeChecked();
  expect((await save(page)).name).toMatch(/^quorate-.+-stage\.svg$/);
});

test("an animation is a GIF of the selected interval, and encoding can be canceled", SOAK, async ({ page }) => {
  await openExportDialog(page, "film");
  await page.getByTestId("export-range-between").click();
  await setOption(page, "from", "50");
  await setOption(page, "to", "250");
  const file = await save(page);
  expect(file.name).toBe("quorate-vote-film.gif");
  const gif = await page.evaluate(async (base64) => {
    const decoder = new ImageDecoder({
      data: Uint8Array.from(atob(base64), (char) => char.charCodeAt(0)),
      type: "image/gif",
    });
    await decoder.tracks.ready;
    const { frameCount } = decoder.tracks.selectedTrack;
    const decode = async (frameIndex) => {
      const { image } = await decoder.decode({ frameIndex });
      const context = new OffscreenCanvas(image.displayWidth, image.displayHeight).getContext("2d");
      context.drawImage(image, 0, 0);
      return context.getImageData(0, 0, image.displayWidth, image.displayHeight).data;
    };
    const [first, last] = [await decode(0), await decode(frameCount - 1)];
    let changedPixels = 0;
    for (let offset = 0; offset < first.length; offset += 4) changedPixels += Number(first[offset] !== last[offset]);
    return { frameCount, changedPixels, background: [...first.slice(0, 3)] };
  }, file.bytes.toString("base64"));
  // Four typical hops take four seconds, at 12.5 frames per second.
  expect(gif.frameCount).toBeGreaterThan(35);
  expect(gif.frameCount).toBeLessThan(60);
  expect(gif.background).toEqual([255, 255, 255]);
  expect(gif.changedPixels).toBeGreaterThan(1_000);

  await page.getByTestId("save-export").click();
  await expect(page.getByTestId("gif-progress")).toBeVisible();
  await page.getByTestId("gif-cancel").click();
  await expect(page.getByTestId("save-export")).toBeVisible();
});

test("data is exported as JSON or CSV, and text can be copied", SOAK, async ({ page, context }) => {
  await context.grantPermissions(CLIPBOARD_PERMISSIONS);
  await openExportDialog(page, "run");
  const full = JSON.parse((await save(page)).text);
  expect(full.events).toHaveLength((await readRun(page)).step);
  expect(full.messages.length).toBeGreaterThan(5);
  expect(full.properties.length).toBeGreaterThan(1);

  await page.getByTestId("export-range-last").click();
  await setOption(page, "last-count", "3");
  const { events } = JSON.parse((await save(page)).text);
  expect(events.length).toBeGreaterThanOrEqual(3);
  expect(events.length).toBeLessThan(full.events.length);
  expect(events).toEqual(full.events.slice(-events.length));

  await page.getByTestId("export-range-all").click();
  await page.getByTestId("export-history").check();
  const rows = (await save(page)).text
    .trim()
    .split("\r\n")
    .map((line) => line.split(","));
  expect(rows[0][0]).toBe("client");
  expect(rows[1][2]).toBe("x = 7");
  for (const row of rows) expect(row).toHaveLength(7);

  await page.getByTestId("export-flowchart").check();
  await page.getByTestId("copy-export").click();
  await expect(page.getByTestId("notice")).toBeVisible();
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toMatch(/^graph TB/);
});

test.describe("on a phone in Chinese", () => {
  test.use({ ...CHINESE_PHONE, colorScheme: "dark" });

  test("the dialog fits and is accessible", SOAK, async ({ page }) => {
    await openExportDialog(page, "sequence");
    await expectAccessible(page);
    await page.getByTestId("export-stage").check();
    await expectAccessible(page);
    expect(await page.getByTestId("share-dialog").evaluate((dialog) => dialog.scrollWidth - dialog.clientWidth)).toBe(
      0,
    );
  });
});
