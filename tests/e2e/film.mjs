// Records filmstrips of the animation, as files named SCENE-LAYOUT-SHEET.png.
// Usage: `node film.mjs [--layout flow|ring] [--interval SECONDS] [--stage-only] DIRECTORY [SCENE…]`.
// A scene can also be the id of an example. That is played to its end in its own layout, as ID-SHEET.png.

import { mkdir, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { LAYOUT_BUTTONS, Recorder } from "./film/recorder.mjs";
import { SCENES } from "./film/scenes.mjs";
import { composeSheets } from "./film/sheets.mjs";
import { withBrowser } from "./pictures/camera.mjs";
import { listExamples } from "./support/data.mjs";

const DEFAULT_INTERVAL_SECONDS = 0.5;

/** Returns the `requested` keys of `table` and `extraKeys`, or all keys of `table` if none is requested. */
function selectKeys(table, requested, extraKeys = []) {
  const known = Object.keys(table);
  for (const key of requested) {
    if (![...known, ...extraKeys].includes(key)) throw new Error(`${key} is not one of ${known.join(", ")}`);
  }
  return requested.length > 0 ? requested : known;
}

function parseCommandLine() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      layout: { type: "string", multiple: true },
      interval: { type: "string" },
      "stage-only": { type: "boolean" },
    },
  });
  const [directory, ...scenes] = positionals;
  if (!directory) throw new Error("the output directory is missing");
  const intervalSeconds = Number(values.interval ?? DEFAULT_INTERVAL_SECONDS);
  const intervalMs = Math.round(intervalSeconds * 1000);
  if (!Number.isFinite(intervalMs) || intervalMs <= 0 || intervalMs / 1000 !== intervalSeconds) {
    throw new Error(`the interval must be a positive multiple of 0.001 seconds, not ${values.interval}`);
  }
  return {
    directory,
    scenes: selectKeys(SCENES, scenes, listExamples()),
    layouts: selectKeys(LAYOUT_BUTTONS, values.layout ?? []),
    intervalMs,
    isStageOnly: values["stage-only"] ?? false,
  };
}

/** Replaces all sheets of a filmstrip, since an earlier recording may have had more. */
async function replaceSheets(directory, name, sheets) {
  const sheetPattern = new RegExp(`^${name}-\\d+\\.png$`);
  for (const file of await readdir(directory)) {
    if (sheetPattern.test(file)) await rm(join(directory, file));
  }
  for (const [index, sheet] of sheets.entries()) {
    await writeFile(join(directory, `${name}-${index + 1}.png`), sheet);
  }
}

const { directory, scenes, layouts, intervalMs, isStageOnly } = parseCommandLine();
await mkdir(directory, { recursive: true });
await withBrowser(async (newPage) => {
  for (const scene of scenes) {
    const isExample = !Object.hasOwn(SCENES, scene);
    for (const layout of isExample ? [undefined] : layouts) {
      const name = [scene, layout, isStageOnly && "stage"].filter(Boolean).join("-");
      const page = await newPage();
      const recorder = new Recorder(page, { layout, intervalMs, isStageOnly });
      try {
        await (isExample ? recorder.recordExample(scene) : SCENES[scene](recorder));
      } catch (error) {
        // The frames up to here show what went wrong, so they are still written.
        console.error(`${name} is incomplete: ${error.message}`);
        process.exitCode = 1;
      }
      await page.close();

      const sheetPage = await newPage();
      const sheets = await composeSheets(sheetPage, name, recorder.frames);
      await sheetPage.close();
      await replaceSheets(directory, name, sheets);
      console.log(`${name}: ${recorder.frames.length} frames`);
    }
  }
});
