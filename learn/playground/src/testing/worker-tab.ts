import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildForBrowser } from "@flotilla/testing/programs.ts";
import { serveDirectory } from "./serve.ts";
import { type BrowserName, openTab } from "./tab.ts";

const PAGE = `<!doctype html><script type="module">
const worker = new Worker("worker.js", { type: "module" });
worker.onerror = ({ message }) => document.body.append(message);
window.request = (message) => new Promise((resolve) => {
  worker.onmessage = ({ data }) => resolve(data);
  worker.postMessage(message);
});
</script>`;

export interface WorkerTab {
  /** Sends a message to the worker, and resolves to its response. */
  request(message: string): Promise<string>;
  close(): Promise<void>;
}

/**
 * Opens a real browser that runs a script in a Web Worker.
 * @param entryPoint the path of the script's source
 * @param files the files that the script can fetch, by name
 */
export async function openWorkerTab(
  browser: BrowserName,
  entryPoint: string,
  files: Record<string, string> = {},
): Promise<WorkerTab> {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-worker-tab-"));
  buildForBrowser(entryPoint, join(dir, "worker.js"));
  for (const [name, text] of Object.entries({ ...files, "index.html": PAGE })) {
    writeFileSync(join(dir, name), text);
  }
  const server = await serveDirectory(dir);
  const tab = await openTab(browser);
  await tab.open(server.address);
  return {
    request: (message) => tab.evaluate(`window.request(${JSON.stringify(message)})`),
    async close() {
      await tab.close();
      server.close();
      rmSync(dir, { recursive: true, force: true });
    },
  };
}
