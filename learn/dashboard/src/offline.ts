// The site's service worker. It keeps all files of the site in the browser, so that the site opens without a network. After the site
// has changed, it gets all new files, which are used as soon as no page of the old ones is open any more.

// The build puts both there: a name that changes with the files, and their paths.
declare const VERSION: string;
declare const FILES: readonly string[];

/** What this program uses of a service worker's global object. */
interface ServiceWorkerScope {
  addEventListener(type: "install" | "activate", listener: (event: { waitUntil(work: Promise<unknown>): void }) => void): void;
  addEventListener(type: "fetch", listener: (event: { request: Request; respondWith(answer: Promise<Response>): void }) => void): void;
  registration: { scope: string };
}
// The types of a page, which the rest of this room has, don't include it.
const scope = globalThis as unknown as ServiceWorkerScope;

/** Other sites on the same server may have caches, too. */
const NAME = `flotilla ${scope.registration.scope} `;

scope.addEventListener("install", (event) => {
  event.waitUntil(caches.open(NAME + VERSION).then((cache) => cache.addAll([...FILES])));
});

scope.addEventListener("activate", (event) => {
  const old = async () => {
    const names = (await caches.keys()).filter((name) => name.startsWith(NAME) && name !== NAME + VERSION);
    await Promise.all(names.map((name) => caches.delete(name)));
  };
  event.waitUntil(old());
});

scope.addEventListener("fetch", (event) => {
  if (event.request.method !== "GET") return;
  const answer = async () => {
    const cache = await caches.open(NAME + VERSION);
    return (await cache.match(event.request, { ignoreSearch: true })) ?? fetch(event.request);
  };
  event.respondWith(answer());
});
