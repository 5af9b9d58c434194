// Service worker for offline use. `cargo xtask build` fills in VERSION and FILES. With the
// placeholder values, as in development, nothing is cached.
//
// Each version has its own cache, and the oldest cache that has a page is the one in use. An update
// deletes only the old pages: other tabs may still run an old version, whose files the host no longer has.
// The old worker stays in control until its last tab closes, and the old caches are deleted then. Do not
// call `skipWaiting()`: in Chromium, a reload that overlaps the change of workers can hang.

const VERSION = "none";
const FILES = [];

const PAGE = "index.html";

const cachePrefix = `quorate ${self.registration.scope} `;
const cacheName = cachePrefix + VERSION;

// Some hosts redirect `index.html` to its directory. A browser refuses to navigate to a response that
// was redirected, so return a copy, which is not marked as such.
async function fetchPage() {
  const response = await fetch(PAGE, { cache: "reload" });
  if (!response.ok) throw new Error(`HTTP ${response.status} for ${response.url}`);
  return new Response(await response.blob(), response);
}

async function fillCache() {
  const cache = await caches.open(cacheName);
  // Assets have content hashes in their names, so the HTTP cache can supply them.
  const assets = FILES.filter((file) => file !== PAGE);
  await cache.addAll(assets.map((file) => new Request(file, { cache: "force-cache" })));
  // Last, so that an incomplete cache is never used.
  if (FILES.includes(PAGE)) await cache.put(PAGE, await fetchPage());
}

self.addEventListener("install", (event) => event.waitUntil(fillCache()));

// Other apps on this origin have caches too. The oldest version comes first.
const ownCacheNames = async () => (await caches.keys()).filter((name) => name.startsWith(cachePrefix));
const oldCacheNames = async () => (await ownCacheNames()).filter((name) => name !== cacheName);

async function findCached(file, cacheNames) {
  for (const name of cacheNames) {
    const response = await caches.match(file, { cacheName: name, ignoreSearch: true });
    if (response) return response;
  }
}

async function activate() {
  for (const name of await oldCacheNames()) await caches.delete(name);
  await self.clients.claim();
}

self.addEventListener("activate", (event) => event.waitUntil(activate()));

async function offerUpdate(tab) {
  if (await findCached(PAGE, await oldCacheNames())) tab.postMessage("update ready");
}

async function takeOver(tab) {
  for (const name of await oldCacheNames()) await (await caches.open(name)).delete(PAGE);
  tab.postMessage("taken over");
}

// Pages send these to the waiting worker. They are of an earlier version, so the texts of the
// messages and replies must not change.
self.addEventListener("message", (event) => {
  if (event.data === "check update") event.waitUntil(offerUpdate(event.source));
  if (event.data === "take over") event.waitUntil(takeOver(event.source));
});

// Other pages may share this scope, so handle only the names that a build can have. FILES would not
// do, because it lacks the files of later versions.
const HASHED_NAME = /^[^/]+-[0-9a-f]{8,16}(_bg)?\.[^/]+$/;
const scopePath = new URL(self.registration.scope).pathname;

self.addEventListener("fetch", (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (request.method !== "GET" || origin !== self.location.origin || !pathname.startsWith(scopePath)) return;
  const file = pathname.slice(scopePath.length) || PAGE;
  if (file !== PAGE && !HASHED_NAME.test(file)) return;
  const respond = async () => (await findCached(file, await ownCacheNames())) ?? fetch(request);
  event.respondWith(respond());
});
