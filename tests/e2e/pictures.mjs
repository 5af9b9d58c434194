// Records the pictures of the guides and the README. Usage: `node pictures.mjs DIRECTORY [FILE…]`, for example
// with the files `lesson.png zh/lesson.png demo.gif`.

import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { withBrowser } from "./pictures/camera.mjs";
import { recordDemo } from "./pictures/demo.mjs";
import { reduceColors } from "./pictures/png.mjs";
import { STILLS } from "./pictures/stills.mjs";

/** The scene and the language of each file. A scene takes an empty page and the language, and returns the file's content. */
const PICTURES = {};
for (const [file, scene] of Object.entries({ ...STILLS, "demo.gif": recordDemo })) {
  PICTURES[file] = { scene, language: "en" };
  PICTURES[`zh/${file}`] = { scene, language: "zh" };
}

const [outputDirectory, ...requestedFiles] = process.argv.slice(2);
if (!outputDirectory) throw new Error("the output directory is missing");
const files = requestedFiles.length > 0 ? requestedFiles : Object.keys(PICTURES);
for (const file of files) {
  if (!Object.hasOwn(PICTURES, file)) throw new Error(`${file} is not one of ${Object.keys(PICTURES).join(", ")}`);
}

await withBrowser(async (newPage) => {
  for (const file of files) {
    const { scene, language } = PICTURES[file];
    const page = await newPage(language);
    const recorded = await scene(page, language);
    await page.close();
    const content = file.endsWith(".png") ? reduceColors(recorded) : recorded;
    const path = join(outputDirectory, file);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, content);
    console.log(`${file}: ${Math.round(content.length / 1000)} kB`);
  }
});
