// Service worker for offline use. `cargo xtask build` fills in VERSION and FILES. With the
// placeholder values, as in development, nothing is cached.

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

// The old cache stays intact until the page accepts the update. A browser may keep the old worker
// running for minutes, but it then serves the new files because only the new cache remains.
// The message text must not change: pages of earlier versions send it too.
self.addEventListener("message", (event) => {
  if (event.data !== "take over") return;
  self.skipWaiting();
  event.waitUntil(deleteOldCaches().then(() => event.source.postMessage("taken over")));
});

// Other pages may share this scope, so handle only the URLs in FILES.
const scopePath = new URL(self.registration.scope).pathname;

self.addEventListener("fetch", (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (request.method !== "GET" || origin !== self.location.origin || !pathname.startsWith(scopePath)) return;
  const file = pathname.slice(scopePath.length) || "index.html";
  if (!FILES.includes(file)) return;
  event.respondWith(findCached(file).then((cached) => cached ?? fetch(request)));
});
