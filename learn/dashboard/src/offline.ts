// The playground's service worker. It caches all files for offline use. After a new release it
// fetches the new files, which take effect once all tabs with the old ones are closed.

// Defined by the build: a version that changes with the files, and their paths.
declare const VERSION: string;
declare const FILES: readonly string[];

/** The subset of ServiceWorkerGlobalScope that is used here. */
interface ServiceWorkerScope {
  addEventListener(
    type: "install" | "activate",
    listener: (event: { waitUntil(work: Promise<unknown>): void }) => void,
  ): void;
  addEventListener(
    type: "fetch",
    listener: (event: { request: Request; respondWith(respond: Promise<Response>): void }) => void,
  ): void;
  registration: { scope: string };
}
// This workspace is compiled with the DOM types, which don't include it.
const scope = globalThis as unknown as ServiceWorkerScope;

/** Prefix for cache names, since other apps on the same origin share the cache storage. */
const NAME = `flotilla ${scope.registration.scope} `;

scope.addEventListener("install", (event) => {
  event.waitUntil(caches.open(NAME + VERSION).then((cache) => cache.addAll([...FILES])));
});

scope.addEventListener("activate", (event) => {
  const deleteOldCaches = async () => {
    const names = (await caches.keys()).filter(
      (name) => name.startsWith(NAME) && name !== NAME + VERSION,
    );
    await Promise.all(names.map((name) => caches.delete(name)));
  };
  event.waitUntil(deleteOldCaches());
});

scope.addEventListener("fetch", (event) => {
  if (event.request.method !== "GET") return;
  const respond = async () => {
    const cache = await caches.open(NAME + VERSION);
    return (await cache.match(event.request, { ignoreSearch: true })) ?? fetch(event.request);
  };
  event.respondWith(respond());
});
