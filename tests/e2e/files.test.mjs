// Scenario files: saved, opened by button, key and drop, played with their captions, and refused by
// name without losing what is on the stage.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { pageTest } from "./support/browser.mjs";
import { condition, menu, open, openPaused, pause, press, run, sprint, state, verdict, words } from "./support/page.mjs";

const file = (text, name = "scenario.json") => ({ name, mimeType: "application/json", buffer: Buffer.from(text) });

/** Chooses a file in the browser's list, shown by `show`. */
async function choose(page, show, text) {
  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), show()]);
  await chooser.setFiles(file(text));
}

/** Drops a file on the page, as far as a page can do that to itself. */
async function drop(page, text, upTo = ["dragenter", "dragover", "drop"]) {
  for (const name of upTo) {
    await page.evaluate(
      ([name, text]) => {
        const held = new DataTransfer();
        held.items.add(new File([text], "scenario.json", { type: "application/json" }));
        document.body.dispatchEvent(new DragEvent(name, { dataTransfer: held, bubbles: true, cancelable: true }));
      },
      [name, text],
    );
  }
}

const story = JSON.stringify({
  version: 1,
  title: { en: "Seven nodes, one falls", zh: "七个节点，停一个" },
  about: { en: "Watch who is still enough." },
  layout: "chart",
  protocol: "vote",
  params: { mode: "coordinator", nodes: 7 },
  plan: [
    { at: 60000, action: { request: { client: "A", command: { write: { key: "x", value: 3 } } } } },
    { at: 90000, action: { kill: 7 } },
  ],
  captions: [
    { at: 0, en: "All seven are there.", zh: "七个都在。" },
    { at: 90000, en: "Node 7 <b>falls</b>.", zh: "节点 7 停机。" },
  ],
});

pageTest("a file is opened, told, played and taken back", {}, async ({ page, address }) => {
  await open(page, address);
  await sprint(page);
  await verdict(page, "committed");
  await pause(page);
  const before = await run(page);
  await menu(page, "files");
  await choose(page, () => page.getByTestId("open-file").click(), story);
  await page.getByTestId("files-sheet").waitFor({ state: "hidden" });
  await condition(page, 7, "down");
  assert.equal(await page.getByTestId("layout-chart").getAttribute("aria-pressed"), "true");
  // Words of a file are words, whatever is in them.
  assert.equal(await words(page, "caption"), "Node 7 <b>falls</b>.");
  assert.equal(await words(page, "about-title"), "Seven nodes, one falls");
  assert.match(await words(page, "about"), /Watch who is still enough/);
  await press(page, "l");
  await page.getByText("节点 7 停机。").waitFor();
  await press(page, "l", "Home");
  await page.getByText("All seven are there.").waitFor();

  await page.getByTestId("notice-action").click();
  await state(page, { hash: before.hash, step: before.step });
  assert.equal(await page.getByTestId("caption").count(), 0);
});

pageTest("what is saved opens again, and is its own test", {}, async ({ page, address }) => {
  await openPaused(page, address);
  await sprint(page);
  await press(page, ...Array(20).fill("ArrowRight"), "2", "k", "r", ...Array(20).fill("ArrowRight"), "e");
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("save-export").click()]);
  assert.equal(download.suggestedFilename(), "quorate-vote.json");
  const text = await readFile(await download.path(), "utf8");
  const saved = JSON.parse(text);
  assert.ok(saved.plan.some(({ action }) => action.kill === 2), "what was done by hand is in the plan");
  assert.equal(saved.expect.promises.agreement, "holds");
  assert.equal(saved.layout, "ring");
  await choose(page, () => page.getByTestId("open-file").click(), text);
  await state(page, { at: (at) => at > saved.expect.until });
  await condition(page, 2, "down");
  await page.locator('[data-testid=as-expected][data-met="yes"]').waitFor();

  saved.expect.promises.agreement = "broken";
  saved.expect.answered = 99;
  await drop(page, JSON.stringify(saved));
  await page.locator('[data-testid=as-expected][data-met="no"]').waitFor();
  assert.match(await words(page, "as-expected"), /agreement: expected broken, found holds[^]*answered, not 99/);
});

pageTest("a file is opened and saved with the browser's own keys, or dropped anywhere", {}, async ({ page, address }) => {
  // Heard from the beginning: a key is quicker than asking the browser for its list.
  page.on("filechooser", () => {});
  await open(page, address);
  await pause(page);
  await choose(page, () => press(page, "Control+o"), story);
  await page.getByTestId("node-7").waitFor();
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Control+s")]);
  const saved = JSON.parse(await readFile(await download.path(), "utf8"));
  assert.equal(saved.title.en, "Seven nodes, one falls");
  assert.equal(saved.captions.length, 2);

  const smaller = story.replace('"nodes":7', '"nodes":3').replace('"kill":7', '"kill":3');
  await drop(page, smaller, ["dragenter", "dragover"]);
  await page.getByTestId("drop-here").waitFor();
  await drop(page, smaller, ["dragleave"]);
  await page.getByTestId("drop-here").waitFor({ state: "hidden" });
  await drop(page, smaller);
  await page.getByTestId("node-7").waitFor({ state: "detached" });
  await page.getByTestId("drop-here").waitFor({ state: "hidden" });
});

// A piece that is there many times is written once, with how often.
const pieces = (file) => (Array.isArray(file) ? file : [file]).map((piece) => (Array.isArray(piece) ? piece[0].repeat(piece[1]) : piece));
const hostile = (await readFile(new URL("../fixtures/malformed_files.jsonl", import.meta.url), "utf8"))
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line))
  .map(({ file, names }) => ({
    names,
    text: pieces(file).join(""),
  }));

// All of them are read without a browser; here a few stand for the others.
const few = hostile.filter((_, at) => at % 12 === 0);

pageTest("a hostile file is refused by name, and nothing is lost", {}, async ({ page, address }) => {
  await openPaused(page, address);
  await press(page, ...Array(20).fill("ArrowRight"));
  await menu(page, "files");
  const before = await run(page);
  assert.ok(few.length > 7);
  const refused = page.getByTestId("file-refused");
  const tooLarge = { text: " ".repeat((4 << 20) + 1), names: "4 MB" };
  for (const { text, names } of [...few, tooLarge]) {
    await choose(page, () => page.getByTestId("open-file").click(), text);
    await page.waitForFunction(
      ([names]) => document.querySelector("[data-testid=file-refused]")?.textContent.includes(names),
      [names],
    );
    assert.equal(await refused.locator("*").count(), 0, "no markup");
  }
  await press(page, "Escape");
  await drop(page, "{");
  await page.getByTestId("notice").filter({ hasText: /line 1, column 1/ }).waitFor();
  assert.deepEqual(await run(page), before);
});

const kept = (name) => readFile(new URL(`../../static/${name}`, import.meta.url), "utf8");
const beside = {
  "week6.json": (await kept("lessons/04-even.json")).replace(/"title": .*/, '"title": {"en": "Week 6", "zh": "第六周"},'),
  "runs/stale.json": await kept("scenarios/register-stale-read.json"),
};
const change = (path) => beside[path] && { body: beside[path] };

pageTest("files that lie with the page open by address", { change }, async ({ page, address, problems }) => {
  await page.goto(`${address}?lesson=week6.json&beat=2`);
  await page.getByTestId("lesson-title").filter({ hasText: "Week 6" }).waitFor();
  await page.locator('[data-testid=card][data-beat="2"]').waitFor();
  await page.reload();
  await page.getByTestId("lesson-title").filter({ hasText: "Week 6" }).waitFor();

  await page.goto(`${address}?open=runs/stale.json`);
  await page.getByTestId("about-title").filter({ hasText: JSON.parse(beside["runs/stale.json"]).title.en }).waitFor();

  await page.goto(`${address}?open=missing.json`);
  await page.getByTestId("file-refused").filter({ hasText: "no file" }).waitFor();
  problems.splice(0);
  await page.goto(`${address}?lesson=split&beat=3`);
  await page.locator('[data-testid=card][data-lesson=split][data-beat="3"]').waitFor();
});
