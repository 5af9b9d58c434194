// Visits that the service worker serves.

/** Waits until the service worker has cached all files and controls the page. */
export const waitForServiceWorker = (page) => page.waitForFunction(() => navigator.serviceWorker.controller !== null);

/**
 * Ends the visit in `page` and returns a new tab, for which only the service worker has the app: the HTTP
 * cache is empty and `server` never answers. Being offline would not do, because requests then fail at once.
 */
export async function prepareSecondVisit(page, server) {
  const context = page.context();
  await waitForServiceWorker(page);
  const session = await context.newCDPSession(page);
  await session.send("Network.clearBrowserCache");
  await session.send("ServiceWorker.enable");
  await session.send("ServiceWorker.stopAllWorkers");
  await page.close();
  server.stall();
  return context.newPage();
}
