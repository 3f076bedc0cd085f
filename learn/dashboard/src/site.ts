// Starts the page of the site. Its cluster runs in a Web Worker of the reader's browser.
import { showPage } from "./app.tsx";
import { browser } from "./browser.ts";
import { firstFrame } from "./in-browser/first-frame.ts";
import { addressOf } from "./in-browser/scenario-address.ts";
import { workerPorts } from "./in-browser/worker-ports.ts";

/** By then, the cluster has usually started. */
const STARTED_MS = 5000;

// The build puts the cluster's program there.
const worker = new Worker(new URL(document.querySelector<HTMLLinkElement>("#cluster")!.href), { type: "module" });
const { scenario, ...address } = addressOf(location, (to) => history.replaceState(null, "", to));
const isPart = new URLSearchParams(location.search).has("part");
document.documentElement.toggleAttribute("data-part", isPart);

showPage(document.body, {
  ...browser,
  ...workerPorts({
    worker,
    real_ms: () => performance.now(),
    now: browser.now(),
    begin: { labs: new URL("labs.json", location.href).href, ...(scenario && { scenario }) },
    first: firstFrame(browser.now()),
    savedPage: async () => (await fetch("saved.html")).text(),
    address: location.origin + location.pathname,
  }),
  address,
  ...(isPart ? { wholePage: `${location.pathname}${location.hash}` } : { hasSite: true, hasGuide: scenario === undefined }),
  loadScreen: () => import("./terminal/screen.ts"),
});
// From the second visit on, the site also opens without a network. Its files are loaded when the cluster has started, which would
// otherwise take longer.
// If the browser refuses service workers, the site still works online.
if (!isPart) browser.after(STARTED_MS, () => void navigator.serviceWorker?.register("offline.js").catch(() => {}));
if (isPart)
  // Somebody may have many clusters on one page. Those that nobody sees wait.
  new IntersectionObserver(([seen]) => worker.postMessage({ kind: "visible", isVisible: seen!.isIntersecting })).observe(document.body);
