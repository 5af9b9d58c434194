// Installs Chrome for Testing and its driver. Arguments: the version, the directory, and the file for their paths.

import { writeFileSync } from "node:fs";
import { install } from "@puppeteer/browsers";

const [buildId, cacheDir, pathsFile] = process.argv.slice(2);
const baseUrl = process.env.QUORATE_CHROME_MIRROR || undefined;

try {
  const paths = {};
  for (const browser of ["chrome", "chromedriver"]) {
    const installed = await install({ browser, buildId, cacheDir, baseUrl, downloadProgressCallback: "default" });
    paths[browser] = installed.executablePath;
  }
  writeFileSync(pathsFile, JSON.stringify(paths));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
