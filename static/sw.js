// Service worker for offline use. `cargo xtask build` fills in VERSION and FILES. With the
// placeholder values, as in development, nothing is cached.
//
// Each version has its own cache, and the oldest cache is the one in use. An update deletes the old
// caches but leaves the old worker in control until its last page closes. Do not call `skipWaiting()`:
// in Chromium, a reload that overlaps the change of workers can hang.

const VERSION = "none";
const FILES = [];

const cachePrefix = `quorate ${self.registration.scope} `;
const cacheName = cachePrefix + VERSION;

self.addEventListener("install", (event) => {
  event.waitUntil(
    (async () => {
      const cache = await caches.open(cacheName);
      // Assets have content hashes in their names, so the HTTP cache can supply them. index.html
      // must come from the network.
      const cacheMode = (file) => (file === "index.html" ? "reload" : "force-cache");
      await cache.addAll(FILES.map((file) => new Request(file, { cache: cacheMode(file) })));
    })(),
  );
});

// Other apps on this origin have caches too. The oldest version comes first.
const ownCacheNames = async () => (await caches.keys()).filter((name) => name.startsWith(cachePrefix));

async function deleteOldCaches() {
  for (const name of await ownCacheNames()) {
    if (name !== cacheName) await caches.delete(name);
  }
}

async function findCached(file) {
  for (const name of await ownCacheNames()) {
    const response = await caches.match(file, { cacheName: name, ignoreSearch: true });
    if (response) return response;
  }
}

self.addEventListener("activate", (event) => {
  event.waitUntil(deleteOldCaches().then(() => self.clients.claim()));
});

async function offerUpdate(page) {
  const [cacheInUse] = await ownCacheNames();
  if (cacheInUse !== cacheName) page.postMessage("update ready");
}

async function takeOver(page) {
  await deleteOldCaches();
  page.postMessage("taken over");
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
  const file = pathname.slice(scopePath.length) || "index.html";
  if (file !== "index.html" && !HASHED_NAME.test(file)) return;
  event.respondWith(findCached(file).then((cached) => cached ?? fetch(request)));
});
