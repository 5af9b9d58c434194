// Visits that the service worker serves.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { DIST } from "./server.mjs";

/** Waits until the service worker has cached all files and controls the page. */
export const waitForServiceWorker = (page) => page.waitForFunction(() => navigator.serviceWorker.controller !== null);

export async function clearHttpCache(page) {
  const session = await page.context().newCDPSession(page);
  await session.send("Network.clearBrowserCache");
}

/**
 * Leaves the service worker's caches as the only source of the app: the HTTP cache is empty, the workers are
 * stopped and `server` never answers. Being offline would not do, because requests then fail at once.
 */
export async function stallNetwork(page, server) {
  await clearHttpCache(page);
  const session = await page.context().newCDPSession(page);
  await session.send("ServiceWorker.enable");
  await session.send("ServiceWorker.stopAllWorkers");
  server.stall();
}

/** Ends the visit in `page` and returns a new tab, for which only the service worker has the app. */
export async function prepareSecondVisit(page, server) {
  await waitForServiceWorker(page);
  await stallNetwork(page, server);
  await page.close();
  return page.context().newPage();
}

/**
 * Publishes a version whose boot script has a new name and sets `data-version` on the root element, and
 * makes `page` install it. `version` stands for a content hash. The first boot script is no longer served.
 */
export async function publishVersion(page, server, version) {
  const read = (name) => readFile(join(DIST, name), "utf8");
  const [index, worker] = await Promise.all([read("index.html"), read("sw.js")]);
  const [oldBootName] = index.match(/boot-\w+\.js/);
  const bootName = `boot-${version}.js`;
  // A new URL is fetched at once. For a known one, Chromium delays the update check by up to a minute.
  const workerUrl = `sw.js?${version}`;
  const boot = (await read(oldBootName)).replace("sw.js", workerUrl);

  server.overrides.set(oldBootName, null);
  server.overrides.set(bootName, `document.documentElement.dataset.version = "${version}";\n${boot}`);
  server.overrides.set("index.html", index.replaceAll(oldBootName, bootName).replaceAll(/ integrity=[^ >]+/g, ""));
  server.overrides.set(
    "sw.js",
    worker.replace(oldBootName, bootName).replace(/VERSION = "\w+"/, `VERSION = "${version}"`),
  );
  await page.evaluate((url) => navigator.serviceWorker.register(url), workerUrl);
}
