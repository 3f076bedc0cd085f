// Starts the page in a file into which somebody has saved a cluster that runs in a browser. The cluster goes on from there.
import { showPage } from "./app.tsx";
import { browser } from "./browser.ts";
import { workerPorts } from "./in-browser/worker-ports.ts";
import { openScreen } from "./terminal/screen.ts";
import { unpacked } from "./unpacked.ts";

// This file must be read before the page is drawn into it.
const html = `<!doctype html>\n${document.documentElement.outerHTML}`;
const saved = document.querySelector("#recording")!.textContent!;
const program = URL.createObjectURL(new Blob([await unpacked("#program").arrayBuffer()], { type: "text/javascript" }));
// When the page was opened as a file, Chromium refuses workers that are modules, and lets workers read no address that begins with "blob:".
const worker = new Worker(program);
const labs = `data:application/json,${encodeURIComponent(await unpacked("#labs").text())}`;

showPage(document.body, {
  ...browser,
  ...workerPorts({
    worker,
    real_ms: () => performance.now(),
    now: browser.now(),
    begin: { saved, labs },
    savedPage: async () => html.replace(saved, "RECORDING"),
  }),
  loadScreen: async () => ({ openScreen }),
});
