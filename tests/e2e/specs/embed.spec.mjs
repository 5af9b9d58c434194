// The app in an iframe on another origin, and its postMessage API (see docs/embedding.md).

import { fileURLToPath } from "node:url";
import { expectAccessible } from "../support/accessibility.mjs";
import {
  chooseProtocol,
  clickTool,
  delayFiles,
  EMBEDDED_WRITE,
  EXPLORE,
  expectLanguage,
  expectNodeState,
  expectPartitions,
  expectPaused,
  expectRun,
  expectText,
  FAST_POLL,
  openApp,
  openExample,
  openScenario,
  openShareDialog,
  pause,
  press,
  readRun,
  readText,
  repeat,
  shareLink,
  waitForAllContent,
  waitForFrames,
} from "../support/app.mjs";
import { PHONE, QUIZ_SCENARIO, readLessons } from "../support/data.mjs";
import { test as base, expect, SOAK } from "../support/fixtures.mjs";
import { expectNoHorizontalScroll } from "../support/layout.mjs";
import { startServer } from "../support/server.mjs";

const REVEAL_JS = fileURLToPath(new URL("../node_modules/reveal.js/dist/", import.meta.url));

const fragmentOf = (link) => new URL(link).hash.slice(1);

/** A third-party page that embeds the app and records the messages it receives. */
class HostPage {
  constructor(page, site, appUrl) {
    this.page = page;
    this.site = site;
    this.appUrl = appUrl;
    this.frame = page.frameLocator("iframe");
    /** The query that allows this page to control the frame. */
    this.trustedQuery = `?embed=${encodeURIComponent(new URL(site.url).origin)}`;
  }

  async show(body) {
    const head = '<!doctype html><html lang="en"><title>A course</title><link rel="icon" href="data:,">';
    this.site.overrides.set("index.html", head + body);
    await this.page.goto(this.site.url);
  }

  iframeHtml(query) {
    return `<iframe title="Quorate" src="${this.appUrl}${query.replaceAll("&", "&amp;")}" width="720" height="480" loading="lazy"></iframe>`;
  }

  /** Shows a reveal.js deck in which the slide with this index has a run. */
  async showDeck(runSlide, code = this.iframeHtml("?embed&keys")) {
    await this.show(`<link rel="stylesheet" href="reveal.css">
      <div class="reveal"><div class="slides">
        ${"<section>Before</section>".repeat(runSlide)}
        <section>${code}</section><section>After</section>
      </div></div>
      <script type="module">
        import Reveal from "./reveal.mjs";
        Reveal.initialize({ transition: "none" }).then(() => (window.Reveal = Reveal));
      </script>`);
    await this.page.waitForFunction(() => globalThis.Reveal);
  }

  /** Embeds the app, and waits until it has downloaded all its content. */
  async embed(query = this.trustedQuery) {
    await this.startEmbedding(query);
    await waitForAllContent(this.frame);
  }

  async startEmbedding(query) {
    await this.show(`<script>
        received = [];
        addEventListener("message", (event) => received.push({ origin: event.origin, ...event.data }));
      </script>
      <main><h1>A course</h1>${this.iframeHtml(query)}</main>`);
    await expect(this.frame.getByTestId("run")).toBeVisible();
  }

  send(command) {
    const message = { quorate: 2, ...command };
    return this.page.evaluate(
      (message) => document.querySelector("iframe").contentWindow.postMessage(message, "*"),
      message,
    );
  }

  received() {
    return this.page.evaluate(() => globalThis.received);
  }

  /** Waits for a message of the type `event` that satisfies `predicate`, and discards it and all earlier ones. */
  async receive(event, predicate = () => true) {
    let messages;
    let index;
    await expect(async () => {
      messages = await this.received();
      index = messages.findIndex((message) => message.event === event && predicate(message));
      expect(index, `"${event}" with ${predicate}; last received: ${JSON.stringify(messages.slice(-5))}`).not.toBe(-1);
    }).toPass(FAST_POLL);
    await this.page.evaluate((count) => globalThis.received.splice(0, count), index + 1);
    return messages[index];
  }
}

const test = base.extend({
  host: async ({ page, baseURL }, use) => {
    const site = await startServer({ root: REVEAL_JS, plain: true });
    await use(new HostPage(page, site, baseURL));
    await site.stop();
  },
});

test("a clicker steps through a reveal.js deck and the run that it loads on the way", async ({
  page,
  host,
  server,
  pageErrors,
}) => {
  const runSlide = 6;
  await host.showDeck(runSlide);
  const currentSlide = () => page.evaluate(() => globalThis.Reveal?.getIndices().h);
  await expect.poll(currentSlide).toBe(0);
  await waitForFrames(page, 30);
  expect(server.requestedPaths, "a distant slide loads nothing").toEqual([]);

  await press(page, ...repeat("PageDown", runSlide - 1));
  await expect(host.frame.getByTestId("run")).toBeAttached();
  await press(page, "PageDown");
  await expect.poll(currentSlide).toBe(runSlide);
  await expect(page.locator("iframe")).toBeFocused();
  let presses = 0;
  for (; presses < 30 && (await currentSlide()) === runSlide; presses += 1) {
    await press(page, "PageDown");
    // Lets the frame pass the key on to the deck.
    await waitForFrames(page, 10);
  }
  expect(presses, "presses consumed by the stops of the run").toBeGreaterThan(2);
  expect(await currentSlide()).toBe(runSlide + 1);
  await expect(page.locator("iframe")).not.toBeFocused();
  await press(page, "PageUp");
  await expect.poll(currentSlide).toBe(runSlide);

  // Without an origin in its query, the frame addresses its own origin, and the browser drops those messages.
  expect(pageErrors.splice(0).filter((error) => !error.includes("target origin"))).toEqual([]);
});

/** Follows "Run a live demo" and "Use your existing slides" in the guide for lecturers, and returns the embed code. */
async function embedLiveDemo(author) {
  const sentence = author.getByTestId("status-line");
  await author.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await openApp(author, "./");
  await author.getByTestId("explore").click();
  await clickTool(author, "reset");
  await author.getByTestId("write-A").click();
  await expectText(author.getByTestId("stage"), "voted late");
  await author.getByTestId("tool-partition").click();
  for (const node of [4, 5]) await author.getByTestId(`node-${node}`).click();
  await author.getByTestId("partition-confirm").click();
  await author.getByTestId("write-A").click();
  await expectText(author.getByTestId("tally"), /x = 2 is committed/);
  await author.getByTestId("write-B").click();
  await author.getByTestId("hold-time-out").click();
  await expectText(sentence, /fail/i);
  await author.getByTestId("heal").click();
  await expectText(sentence, /All 5 nodes have x = 2/);
  await author.getByTestId("read-B").click();
  await expectText(sentence, /read.*x = 2/i);
  await openShareDialog(author);
  await author.getByTestId("share-embed").click();
  await expectText(author.getByTestId("share-status"), "Copied.");
  return author.evaluate(() => navigator.clipboard.readText());
}

test("the guide's live demo tells its whole story in a reveal.js deck", async ({
  page,
  host,
  newUserPage,
  pageErrors,
}) => {
  const { frame } = host;
  const code = await embedLiveDemo(await newUserPage());
  await page.emulateMedia({ colorScheme: "dark" });
  await host.showDeck(1, code);
  await press(page, "PageDown");
  await waitForAllContent(frame);
  await expect(page.locator("iframe")).toBeFocused();
  await expect(frame.locator("html"), "the theme is the author's").toHaveAttribute("data-theme", "light");
  const currentSlide = () => page.evaluate(() => globalThis.Reveal.getIndices().h);
  const readFrame = async () => {
    await waitForFrames(page, 10);
    await expectPaused(frame);
    const sides = await frame.getByTestId("stage").getAttribute("data-components");
    return `${sides}: ${await readText(frame.getByTestId("status-line"))}`;
  };

  await test.step("a kill is a what-if, which Backspace or a change of slides ends", async () => {
    const leaveAndReturn = () => page.evaluate(() => [0, 1].map((slide) => globalThis.Reveal.slide(slide)));
    for (const goBack of [() => press(page, "Backspace"), leaveAndReturn]) {
      await frame.getByTestId("stage").focus();
      await press(page, "2", "k");
      await expectText(frame.getByTestId("what-if-title"), "node 2 crashed");
      await goBack();
      await expectNodeState(frame, 2, "up");
    }
    await expectPartitions(frame, "1 2 3 4 5");
  });

  await test.step("B and the period blank the deck", async () => {
    for (const [key, isBlank] of [
      ["b", true],
      [".", false],
    ]) {
      await press(page, key);
      await expect.poll(() => page.evaluate(() => globalThis.Reveal.isPaused())).toBe(isBlank);
    }
  });

  await test.step("the clicker ends a blank screen, and does not move the run behind it", async () => {
    const run = frame.getByTestId("run");
    const step = await run.getAttribute("data-step");
    for (const [key, isBlank] of [
      ["b", true],
      ["PageUp", false],
    ]) {
      await press(page, key);
      await expect.poll(() => page.evaluate(() => globalThis.Reveal.isPaused())).toBe(isBlank);
    }
    await expect(run).toHaveAttribute("data-step", step);
  });

  await test.step("Escape opens and closes the deck's overview", async () => {
    for (const isOverview of [true, false]) {
      await press(page, "Escape");
      await expect.poll(() => page.evaluate(() => globalThis.Reveal.isOverview())).toBe(isOverview);
    }
    await expect(page.locator("iframe")).toBeFocused();
  });

  const seen = [await readFrame()];
  for (;;) {
    await press(page, "PageDown");
    await waitForFrames(page, 10);
    if ((await currentSlide()) !== 1) break;
    const text = await readFrame();
    expect(text, "each press changes something").not.toBe(seen.at(-1));
    seen.push(text);
  }
  const story = [
    /^1 2 3\|4 5: (?!.*x = 2)/,
    /\|.*committed.*x = 2|\|.*x = 2.*commit/i,
    /\|.*x = 3 is blocked/,
    /^1 2 3 4 5: .*All 5 nodes have x = 2/,
  ];
  const indices = story.map((pattern) => seen.findIndex((text) => pattern.test(text)));
  expect(indices, seen.join("\n")).toEqual(indices.filter((index) => index >= 0).toSorted((a, b) => a - b));

  await page.setViewportSize(PHONE);
  await host.show(`<meta name="viewport" content="width=device-width">${code}`);
  await waitForAllContent(frame);
  await expectNoHorizontalScroll(page);
  // The frame goes on posting messages, which the browser drops and reports.
  await page.goto("about:blank");
  expect(pageErrors.splice(0).filter((error) => !error.includes("target origin"))).toEqual([]);
});

/** Returns what a frame that shows a question cuts off, or makes too small. */
function findHiddenParts() {
  const box = (testId) => document.querySelector(`[data-testid=${testId}]`).getBoundingClientRect();
  const isInView = (element) => {
    const { x, y, right, bottom } = element.getBoundingClientRect();
    const middle = (x + right) / 2;
    return [y + 2, bottom - 2].every((edge) => element.contains(document.elementFromPoint(middle, edge)));
  };
  const parts = document.querySelectorAll("[data-testid=slide-text], [data-testid=slide-question], .option, .stage");
  const hidden = [...parts].filter((part) => !isInView(part)).map((part) => part.dataset.testid);
  const { width, height } = box("stage");
  return width >= 300 && height >= 230 ? hidden : [...hidden, `a stage of ${width} × ${height}`];
}

// The copied size, the least size in docs/embedding.md, and the size that earlier versions have copied.
for (const [viewport, ...tags] of [
  [{ width: 900, height: 600 }],
  [{ width: 320, height: 600 }],
  [{ width: 720, height: 480 }, SOAK],
]) {
  test(
    `each question shows its premise and its stage at ${viewport.width}x${viewport.height}`,
    ...tags,
    async ({ page }) => {
      await page.setViewportSize(viewport);
      await openApp(page, EMBEDDED_WRITE);
      await waitForAllContent(page);
      // A link opens its question with the current run, whichever it has itself.
      const run = fragmentOf(page.url()).split("&")[0];
      const defects = [];
      for (const { id, steps } of readLessons()) {
        for (const [index, { card, question }] of steps.entries()) {
          if (!question.prompt) continue;
          const name = `${id}/${index + 1}`;
          await page.evaluate((fragment) => (location.hash = fragment), `${run}&question=${name}`);
          await expectText(page.getByTestId("slide-text"), card.en.replaceAll(/\*\*|`/g, ""));
          await expectText(page.getByTestId("slide-question"), question.prompt.en);
          defects.push(...(await page.evaluate(findHiddenParts)).map((part) => `${name}: ${part}`));
        }
      }
      expect(defects).toEqual([]);
    },
  );
}

test("a run takes the clicker even if it loads only after a jump to its slide", async ({ page, host, pageErrors }) => {
  await host.showDeck(6);
  await page.evaluate(() => globalThis.Reveal.slide(6));
  await waitForAllContent(host.frame);
  await expect(page.locator("iframe")).toBeFocused();
  expect(pageErrors.splice(0).filter((error) => !error.includes("target origin"))).toEqual([]);
});

test("the trusted origin receives events and controls playback", async ({ host, baseURL }) => {
  await host.embed();
  expect(await host.receive("ready")).toMatchObject({ quorate: 2, origin: new URL(baseURL).origin });
  await host.send({ command: "setSpeed", speed: 3 });
  await host.send({ command: "play" });
  const started = await host.receive("position", ({ position, playing }) => playing && position.ms > 0);
  expect(started.end.ms).toBeGreaterThanOrEqual(started.position.ms);
  const status = await host.receive("status", ({ kind }) => kind === "committed");
  expect(status).toMatchObject({ text: expect.stringMatching(/\w/), properties: { agreement: "holds" } });

  // Playback does not stop where the lesson would ask its question.
  await host.send({ command: "setSpeed", speed: 5 });
  await host.receive("position", ({ position }) => position.ms > 700);
  await host.send({ command: "goTo", ms: 128.5 });
  const rewound = await host.receive("position", ({ position, playing }) => !playing && position.ms === 128.5);
  expect(rewound.end.ms).toBeGreaterThanOrEqual(rewound.position.ms);
  await host.send({ command: "goTo", step: 3 });
  await host.receive("position", ({ position }) => position.step === 3);
  await host.send({ command: "stepForward" });
  await host.receive("position", ({ position }) => position.step === 4);

  await host.send({ command: "setLanguage", lang: "zh" });
  await expectLanguage(host.frame, "zh");
  expect(await host.frame.locator("html").evaluate(() => localStorage.getItem("quorate-lang"))).toBeNull();
});

test("a plain run plays from the main module, and the open command waits for the rest", async ({
  page,
  host,
  newUserPage,
}) => {
  const author = await newUserPage();
  await openApp(author, EXPLORE);
  await chooseProtocol(author, "pbft");
  const link = await shareLink(author);

  // The service worker would fetch the files by itself.
  await page.addInitScript(() => delete Navigator.prototype.serviceWorker);
  const finishDownload = await delayFiles(page, "deferred-");
  await host.startEmbedding(`${host.trustedQuery}&keys`);
  await host.receive("ready");
  await host.send({ command: "next" });
  await host.receive("position", ({ position }) => position.ms > 0);

  await host.send({ command: "open", run: fragmentOf(link) });
  await host.send({ command: "goTo", ms: 123.5 });
  await waitForFrames(page, 10);
  finishDownload();
  await host.receive("position", ({ position }) => position.ms === 123.5);
  await expect(host.frame.getByTestId("embed-title")).toContainText("PBFT");
  await expectRun(host.frame, { at: 123_500 });
});

test("invalid commands are rejected with a reason", SOAK, async ({ host }) => {
  await host.embed();
  await host.receive("ready");
  for (const [command, reason] of [
    [{ quorate: 1, command: "play" }, /version 2/],
    [{ command: "explode" }, /Unknown command/],
    [{}, /Unknown command/],
    [{ command: "goTo", ms: -1 }, /^ms:/],
    [{ command: "goTo", ms: NaN }, /^ms:/],
    [{ command: "goTo", step: "<b>" }, /^ms:/],
    [{ command: "goTo", step: 2 ** 60 }, /^step:/],
    [{ command: "open", run: "s=" }, /^run:/],
    [{ command: "open", run: "s=BQAA" }, /corrupted/],
  ]) {
    await host.send(command);
    expect((await host.receive("error")).message, JSON.stringify(command)).toMatch(reason);
  }
});

test(
  "the open command loads a run, which links to the full app and plays to its end",
  SOAK,
  async ({ host, baseURL, newUserPage }) => {
    const author = await newUserPage();
    await openApp(author);
    await openExample(author, "paxos-backoff");
    await pause(author);
    await press(author, ...repeat("ArrowRight", 12));
    const link = await shareLink(author);
    const { hash } = await readRun(author);

    await host.embed();
    await host.receive("ready");
    await host.send({ command: "open", run: fragmentOf(link) });
    await expectRun(host.frame, { hash });
    await host.receive("status");
    const fullAppLink = await host.frame.getByTestId("embed-open").getAttribute("href");
    expect(fullAppLink.split("#")[0]).toBe(baseURL);
    await author.goto("about:blank");
    await openApp(author, `${EXPLORE}#${fragmentOf(fullAppLink)}`);
    await expectRun(author, { hash });

    await host.send({ command: "setSpeed", speed: 5 });
    await host.send({ command: "play" });
    expect((await host.receive("ended")).position.step).toBeGreaterThan(10);
  },
);

test("a frame handles playback keys and ignores other shortcuts and dropped files", async ({ page, host }) => {
  const { frame } = host;
  await host.embed(`${host.trustedQuery}&keys`);
  await host.receive("ready");
  await host.send({ command: "pause" });
  await expectPaused(frame);
  // The click moves the focus into the frame.
  await frame.getByTestId("step-forward").click();
  await host.receive("position", ({ position }) => position.ms > 0);
  await press(page, "Home");
  await host.receive("position", ({ position }) => position.ms === 0);

  // Characters are shortcuts only on the stage.
  await press(page, "1", "k");
  await host.receive("key", ({ key }) => key === "k");
  await expect(frame.getByTestId("node-1")).toHaveAttribute("data-status", "up");
  await frame.getByTestId("stage").focus();
  await press(page, "1");
  await expect(frame.getByTestId("node-1")).toHaveAttribute("aria-pressed", "true");

  await press(page, ..."bcdefsvwlt/?", "ArrowRight");
  await host.receive("position", ({ position }) => position.ms > 0);
  await expect(
    frame.locator("dialog[open], [data-testid=panel], .compared-runs, [data-testid=partition-prompt], [data-view]"),
  ).toHaveCount(0);
  await expect(frame.locator("html")).toHaveAttribute("lang", "en");
  const storedKeys = await frame.locator("html").evaluate(() => Object.keys(localStorage));
  expect(storedKeys.filter((key) => /lang|theme|lectures/.test(key))).toEqual([]);

  const outcome = await frame.locator("body").evaluate((body) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["{}"], "scenario.json", { type: "application/json" }));
    const init = { bubbles: true, cancelable: true };
    const events = [
      ...["dragenter", "dragover", "drop"].map((type) => new DragEvent(type, { dataTransfer, ...init })),
      ...["s", "o"].map((key) => new KeyboardEvent("keydown", { key, ctrlKey: true, ...init })),
    ];
    // Outside a frame, this saves the state for a reload.
    document.dispatchEvent(new Event("visibilitychange"));
    const canceledEvents = events.filter((event) => !body.dispatchEvent(event)).map(({ type }) => type);
    return { canceledEvents, sessionKeys: Object.keys(sessionStorage) };
  });
  expect(outcome).toEqual({ canceledEvents: [], sessionKeys: [] });
});

test("clicker keys are forwarded to the host, which steps from caption to caption", SOAK, async ({ page, host }) => {
  const { frame } = host;
  await openApp(page);
  await pause(page);
  await openScenario(page, { ...QUIZ_SCENARIO, question: undefined });
  await host.embed(`${host.trustedQuery}#${fragmentOf(await shareLink(page))}`);
  await host.receive("ready");
  await expect(frame.getByTestId("embed-title")).toHaveText(QUIZ_SCENARIO.title.en);
  await host.send({ command: "toStart" });
  await expect(frame.getByText("Five are there.")).toBeVisible();

  await frame.getByTestId("caption").click();
  await press(page, "PageDown");
  await host.receive("key", ({ key }) => key === "PageDown");
  await expectRun(frame, { at: 0 });

  await host.send({ command: "setSpeed", speed: 4 });
  await host.send({ command: "next" });
  await host.receive("position", ({ position, hasNext, playing }) => position.ms === 300 && hasNext && !playing);
  await expect(frame.getByText("Node 5 goes down.")).toBeVisible();
  // After the last caption, one more `next` command plays to the end of the run.
  await host.send({ command: "next" });
  await host.receive("position", ({ hasNext, playing }) => !hasNext && !playing);
  await host.send({ command: "previous" });
  await host.send({ command: "previous" });
  await host.receive("position", ({ position, hasNext }) => position.ms === 0 && hasNext);
});

test("an embedded run asks its question", SOAK, async ({ page }) => {
  await page.setViewportSize({ width: 720, height: 480 });
  await openApp(page);
  await pause(page);
  await openScenario(page, QUIZ_SCENARIO);
  await openApp(page, `?embed#${fragmentOf(await shareLink(page))}`);
  await expectText(page.getByTestId("slide-text"), QUIZ_SCENARIO.description.en);
  await expectText(page.getByTestId("slide-question"), QUIZ_SCENARIO.question.prompt.en);
  await expectNoHorizontalScroll(page);
  await expectAccessible(page);
  await page.getByTestId("option-2").click();
  await expectText(page.getByTestId("lesson-answer"), "Yes");
  await expectText(page.getByTestId("slide-text"), QUIZ_SCENARIO.question.outcome.en);
  await expectText(page.getByTestId("slide-reason"), QUIZ_SCENARIO.question.explanation.en);
  await expectNoHorizontalScroll(page);
});

test("an untrusted origin receives no events and cannot control playback", async ({ page, host, pageErrors }) => {
  for (const query of ["?embed=https://course.example", "?embed=*"]) {
    await host.embed(query);
    await host.frame.getByTestId("play").click();
    await pause(host.frame);
    // This listener runs after the app's, so the app has seen the command once it fires.
    await host.frame
      .locator("html")
      .evaluate((html) => addEventListener("message", () => (html.dataset.delivered = "yes")));
    await host.send({ command: "play" });
    await expect(host.frame.locator("html")).toHaveAttribute("data-delivered", "yes");
    await waitForFrames(page, 5);
    expect(await host.frame.getByTestId("run").getAttribute("data-playing")).toBe("false");
    expect(await host.received()).toEqual([]);
  }
  // The browser reports each message that it drops because of its target origin.
  await page.goto("about:blank");
  expect(pageErrors.splice(0).filter((error) => !error.includes("postMessage"))).toEqual([]);
});

for (const viewport of [
  { width: 320, height: 260 },
  { width: 720, height: 480 },
]) {
  test(
    `the stage, status line and controls fit a frame of ${viewport.width}x${viewport.height}`,
    SOAK,
    async ({ page }) => {
      await page.setViewportSize(viewport);
      await openApp(page, "?embed");
      await page.getByTestId("play").click();
      for (const testId of ["play", "node-1", "node-3", "node-4", "client-A", "status-body", "embed-open"]) {
        const { x, y, width, height } = await page.getByTestId(testId).boundingBox();
        expect(Math.min(x, y), `top left corner of ${testId}`).toBeGreaterThanOrEqual(0);
        expect(x + width, `right edge of ${testId}`).toBeLessThanOrEqual(viewport.width + 1);
        expect(y + height, `bottom edge of ${testId}`).toBeLessThanOrEqual(viewport.height + 1);
        expect(height, `height of ${testId}`).toBeGreaterThan(10);
      }
      const ring = page.getByTestId("node-1").locator(".ring");
      // A repaint can replace the element between its lookup and the measurement.
      await expect.poll(() => ring.evaluate((ring) => ring.getBoundingClientRect().width)).toBeGreaterThanOrEqual(20);
      await expectNoHorizontalScroll(page);
      await expectAccessible(page);
    },
  );
}
