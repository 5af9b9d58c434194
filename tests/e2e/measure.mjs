// Benchmarks the built page in Chromium and prints `name value` lines for `cargo xtask bench`.
// Usage: `node measure.mjs [hunt] [frames] [crowd] [diagram] [memory]`.

import { chromium } from "@playwright/test";
import { openApp, openLibraryRun, openSettings, pause, readRun, setMaxSpeed, submitField } from "./support/app.mjs";
import { chromiumOptions } from "./support/browsers.mjs";
import { startServer } from "./support/server.mjs";

const SAMPLE_DURATION_MS = 5_000;
const SAMPLE_COUNT = 3;

const report = (name, value) => console.log(`${name} ${Number(value.toFixed(2))}`);
const median = (values) => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)];

function reportMedians(samples, metrics, nameOf) {
  for (const metric of metrics) report(nameOf(metric), median(samples.map((sample) => sample[metric])));
}

/** Waits until a numeric field of the run reaches `minimum`. Polls in the page, to disturb it little. */
const waitForRunField = (page, field, minimum, timeout) =>
  page.waitForFunction(
    ([field, minimum]) => Number(document.querySelector("[data-testid=run]").dataset[field]) >= minimum,
    [field, minimum],
    { polling: 50, timeout },
  );

/** Enters settings by test id. For a select element, a number is the index of an option. */
async function applySettings(page, settings) {
  await openSettings(page);
  await page.evaluate(() => {
    for (const details of document.querySelectorAll("details")) details.open = true;
  });
  for (const [testId, value] of Object.entries(settings)) {
    const field = page.getByTestId(testId);
    if (await field.evaluate((element) => element.tagName === "SELECT")) {
      await field.selectOption(typeof value === "number" ? { index: value } : value);
    } else {
      await submitField(page, testId, String(value));
    }
  }
}

/** Returns a function that samples the frame rate and the main thread's milliseconds per frame. */
async function createFrameSampler(page) {
  const session = await page.context().newCDPSession(page);
  // Thread time is less sensitive to other load on the machine than wall-clock time.
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const readMetrics = async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return Object.fromEntries(metrics.map(({ name, value }) => [name, value]));
  };
  return async () => {
    const before = await readMetrics();
    const { frames, elapsedMs } = await page.evaluate(async (durationMs) => {
      const start = await new Promise(requestAnimationFrame);
      const result = { frames: 0, elapsedMs: 0 };
      while (result.elapsedMs < durationMs) {
        result.elapsedMs = (await new Promise(requestAnimationFrame)) - start;
        result.frames += 1;
      }
      return result;
    }, SAMPLE_DURATION_MS);
    const after = await readMetrics();
    const perFrame = (name) => ((after[name] - before[name]) * 1_000) / frames;
    return {
      task: perFrame("TaskDuration"),
      script: perFrame("ScriptDuration"),
      layout: perFrame("LayoutDuration") + perFrame("RecalcStyleDuration"),
      fps: (frames / elapsedMs) * 1_000,
    };
  };
}

/** Frame times of a busy cluster at the default speed. */
async function measureFrames(page) {
  const sampleFrames = await createFrameSampler(page);
  for (const nodes of [5, 15, 31]) {
    await applySettings(page, { "param-nodes": nodes, busy: 100 });
    await page.waitForTimeout(1_000);
    const samples = [];
    while (samples.length < SAMPLE_COUNT) samples.push(await sampleFrames());
    reportMedians(samples, ["task", "script", "layout", "fps"], (metric) => `frame_${metric}_${nodes}`);
  }
}

/** Frame times with thousands of messages in flight. */
async function measureManyMessages(page) {
  const sampleFrames = await createFrameSampler(page);
  const speed = page.getByTestId("speed");
  const longDelays = { "delay-distribution": 0, delay: 10_000, patience: 60_000, "param-timeout_ms": 10_000 };
  for (const [messages, nodes] of [[1_000, 33], [5_000, 73]]) {
    await applySettings(page, { ...longDelays, "param-nodes": nodes, "param-mode": "peer", clients: 2, busy: 10 });
    // Automatic pacing would skip ahead to the deliveries.
    if ((await speed.getAttribute("data-auto-speed")) === "true") await page.keyboard.press("a");
    await setMaxSpeed(page);
    await waitForRunField(page, "inFlight", messages, 120_000);
    await speed.selectOption({ index: 2 });
    await page.waitForTimeout(300);
    const samples = [];
    const inFlight = [(await readRun(page)).inFlight];
    while (samples.length < SAMPLE_COUNT) {
      samples.push(await sampleFrames());
      inFlight.push((await readRun(page)).inFlight);
    }
    report(`crowd_messages_${messages}`, Math.min(...inFlight));
    reportMedians(samples, ["fps", "task", "script"], (metric) => `crowd_${metric}_${messages}`);
  }
}

/** Memory use in megabytes over one simulated hour. */
async function measureMemory(page) {
  const session = await page.context().newCDPSession(page);
  await applySettings(page, { busy: 100 });
  await setMaxSpeed(page);
  const start = Date.now();
  const totals = new Map();
  for (const minutes of [10, 20, 30, 40, 50, 60]) {
    await waitForRunField(page, "timeUs", minutes * 60e6, 300_000);
    await session.send("HeapProfiler.collectGarbage");
    const js = (await session.send("Runtime.getHeapUsage")).usedSize / 1e6;
    const wasm = (await page.evaluate(() => globalThis.wasmMemory.buffer.byteLength)) / 1e6;
    report(`memory_js_${minutes}`, js);
    report(`memory_wasm_${minutes}`, wasm);
    totals.set(minutes, js + wasm);
  }
  report("memory_growth", totals.get(60) / totals.get(30));
  report("memory_events", (await readRun(page)).end);
  report("memory_seconds", (Date.now() - start) / 1_000);
}

/** Frame times while a space-time diagram of 10,000 events is dragged back and forth. */
async function measureDiagram(page) {
  const sampleFrames = await createFrameSampler(page);
  await applySettings(page, { clients: 6, busy: 10 });
  await setMaxSpeed(page);
  await waitForRunField(page, "step", 10_000, 300_000);
  await pause(page);
  await page.keyboard.press("d");
  await page.getByTestId("diagram-fit").click();
  await page.waitForTimeout(500);
  const axis = page.getByTestId("diagram-axis");
  const box = await axis.boundingBox();
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  const samples = [];
  while (samples.length < SAMPLE_COUNT) {
    await page.mouse.move(x, y);
    await page.mouse.down();
    let sampling = true;
    const drag = async () => {
      for (let step = 0; sampling; step += 1) {
        await page.mouse.move(x + 60 * Math.sin(step / 8), y);
        await page.waitForTimeout(8);
      }
    };
    const dragging = drag();
    samples.push(await sampleFrames());
    sampling = false;
    await dragging;
    await page.mouse.up();
  }
  report("diagram_events", (await readRun(page)).step);
  report("diagram_messages", Number(await axis.getAttribute("data-arrows")));
  reportMedians(samples, ["fps", "task", "script"], (metric) => `diagram_${metric}`);
}

/** States per second of a counterexample search, over all its passes and including worker start-up. */
async function measureSearch(page) {
  await openLibraryRun(page, "paxos-flexible");
  await pause(page);
  await page.keyboard.press("Home");
  const rates = [];
  while (rates.length < SAMPLE_COUNT) {
    await page.getByTestId("search-open").click();
    const start = Date.now();
    await page.getByTestId(rates.length === 0 ? "search-start" : "search-retry").click();
    await page.locator("[data-testid=search][data-status=searching]").waitFor();
    await page.locator("[data-testid=search][data-status=finished]").waitFor({ timeout: 120_000 });
    const seconds = (Date.now() - start) / 1_000;
    const coverage = await page.getByTestId("search-coverage").innerText();
    const states = [...coverage.matchAll(/([\d,]+) states/g)].map(([, count]) => Number(count.replaceAll(",", "")));
    rates.push(states.reduce((sum, count) => sum + count) / seconds);
    await page.keyboard.press("Escape");
  }
  report("search_states_per_second", Math.round(median(rates)));
}

/** Runs in the page and exposes the module's linear memory as `wasmMemory`. */
function exposeWasmMemory() {
  for (const name of ["instantiate", "instantiateStreaming"]) {
    const original = WebAssembly[name];
    WebAssembly[name] = async (...args) => {
      const result = await original.apply(WebAssembly, args);
      globalThis.wasmMemory = (result.instance ?? result).exports.memory;
      return result;
    };
  }
}

const BENCHMARKS = {
  hunt: measureSearch,
  frames: measureFrames,
  crowd: measureManyMessages,
  diagram: measureDiagram,
  memory: measureMemory,
};

const selected = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(BENCHMARKS);
const server = await startServer();
const browser = await chromium.launch(chromiumOptions());
try {
  for (const name of selected) {
    const page = await browser.newPage({ baseURL: server.url, locale: "en-GB", viewport: { width: 1280, height: 720 } });
    await page.addInitScript(exposeWasmMemory);
    await openApp(page);
    await BENCHMARKS[name](page);
    await page.close();
  }
} finally {
  await browser.close();
  await server.stop();
}
