// Entry point of a saved playground cluster, which resumes from its saved state.
import { renderDashboard } from "./app.tsx";
import { browser } from "./browser.ts";
import { gunzipElement } from "./gunzip-element.ts";
import { workerDeps } from "./in-browser/worker-deps.ts";
import { openScreen } from "./terminal/screen.ts";
import { createEditor } from "./windows/code-editor.ts";
import { Windows } from "./windows/windows.tsx";

// Capture the document before the dashboard renders into it.
const html = `<!doctype html>\n${document.documentElement.outerHTML}`;
const saved = document.querySelector("#recording")!.textContent;
const workerUrl = URL.createObjectURL(
  new Blob([await gunzipElement("#program").arrayBuffer()], { type: "text/javascript" }),
);
// On file: URLs, Chromium rejects module workers and doesn't let workers fetch blob: URLs.
const worker = new Worker(workerUrl);
const labs = `data:application/json,${encodeURIComponent(await gunzipElement("#labs").text())}`;

const cluster = workerDeps({
  worker,
  realMs: () => performance.now(),
  now: browser.now(),
  begin: { saved, labs },
  savedPage: async () => html.replace(saved, "RECORDING"),
  onWindowRequest: (request) => windows.handle(request),
});
const windows: Windows = new Windows({
  ...cluster,
  after: browser.after,
  worker,
  loadEditor: async () => ({ createEditor }),
});

renderDashboard(document.body, {
  ...browser,
  ...cluster,
  lacksDrills: true,
  loadScreen: async () => ({ openScreen }),
});
