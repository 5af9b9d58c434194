// Records the pictures of the guides and the README. Usage: `node pictures.mjs DIRECTORY [FILE…]`, for example
// with the files `lesson.png demo.gif`.

import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { withBrowser } from "./pictures/camera.mjs";
import { recordDemo } from "./pictures/demo.mjs";
import { reduceColors } from "./pictures/png.mjs";
import { STILLS } from "./pictures/stills.mjs";

/** The scenes by file name. A scene takes an empty page, and returns the content of its file. */
const SCENES = { ...STILLS, "demo.gif": recordDemo };

const [outputDirectory, ...requestedFiles] = process.argv.slice(2);
if (!outputDirectory) throw new Error("the output directory is missing");
const files = requestedFiles.length > 0 ? requestedFiles : Object.keys(SCENES);
for (const file of files) {
  if (!Object.hasOwn(SCENES, file)) throw new Error(`${file} is not one of ${Object.keys(SCENES).join(", ")}`);
}

await mkdir(outputDirectory, { recursive: true });
await withBrowser(async (newPage) => {
  for (const file of files) {
    const page = await newPage();
    const recorded = await SCENES[file](page);
    await page.close();
    const content = file.endsWith(".png") ? reduceColors(recorded) : recorded;
    await writeFile(join(outputDirectory, file), content);
    console.log(`${file}: ${Math.round(content.length / 1000)} kB`);
  }
});
