// Entry point of the playground, whose cluster runs in a Web Worker.
import { computed, effect } from "@preact/signals";
import { renderDashboard } from "./app.tsx";
import { browser } from "./browser.ts";
import { firstFrame } from "./in-browser/first-frame.ts";
import { createScenarioAddress } from "./in-browser/scenario-address.ts";
import { workerDeps } from "./in-browser/worker-deps.ts";
import { LANGUAGES } from "./text/settings.ts";
import { Windows } from "./windows/windows.tsx";

/** The time after which the cluster has usually started. */
const STARTED_MS = 5000;

// The build sets this link to the worker's bundle.
const worker = new Worker(new URL(document.querySelector<HTMLLinkElement>("#cluster")!.href), {
  type: "module",
});
const { scenario, ...address } = createScenarioAddress(location, (to) =>
  history.replaceState(null, "", to),
);
const query = new URLSearchParams(location.search);
const isEmbedded = query.has("embed");
const hasDrill = query.has("drill");
const language = query.get("lang");
if (language && Object.hasOwn(LANGUAGES, language)) browser.storage.setItem("language", language);
const resolveUrl = (path: string) => new URL(path, location.href).href;
document.documentElement.toggleAttribute("data-embedded", isEmbedded);

const cluster = workerDeps({
  worker,
  realMs: () => performance.now(),
  now: browser.now(),
  begin: {
    labs: resolveUrl("labs.json"),
    drills: resolveUrl("drills.json"),
    jq: resolveUrl("jq.js"),
    // A scenario would be run again whenever the drill is resumed.
    ...(hasDrill ? { drill: location.search } : scenario && { scenario }),
  },
  first: firstFrame(browser.now()),
  savedPage: async () => (await fetch("saved.html")).text(),
  address: location.origin + location.pathname,
  onWindowRequest: (request) => windows.handle(request),
});
const windows: Windows = new Windows({
  ...cluster,
  after: browser.after,
  worker,
  loadEditor: () => import("./windows/code-editor.ts"),
});
// The page's URL links to the current drill, so that a reload resumes the drill.
const drillLink = computed(() => cluster.scenario.info.value.drill);
effect(() => {
  const link = drillLink.value;
  if (link !== undefined && !isEmbedded) {
    history.replaceState(null, "", `${location.pathname}${link && `?${link}`}${location.hash}`);
  }
});

renderDashboard(document.body, {
  ...browser,
  ...cluster,
  address,
  sourceUrl: document.querySelector<HTMLMetaElement>("meta[name=source]")?.content,
  ...(isEmbedded
    ? { standaloneUrl: `${location.pathname}${location.hash}` }
    : { hasNavigation: true, hasGuide: !scenario && !hasDrill }),
  loadScreen: () => import("./terminal/screen.ts"),
});
// Cache the playground for offline use, after the cluster has started so as not to slow it down. If
// service workers are unavailable, it still works online.
if (!isEmbedded) {
  browser.after(
    STARTED_MS,
    () => void navigator.serviceWorker?.register("offline.js").catch(() => {}),
  );
}
if (isEmbedded) {
  // A page may embed many clusters, so pause those that are off screen.
  new IntersectionObserver(
    ([entry]) => entry && worker.postMessage({ kind: "visible", isVisible: entry.isIntersecting }),
  ).observe(document.body);
}
