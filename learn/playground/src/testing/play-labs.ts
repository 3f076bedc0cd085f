// Usage: npm test -- --labs --in-browser [--chromium | --firefox] [LAB …]. Runs lab solutions in
// the playground's cluster: in a real browser, or in this process, where it needs less CPU time.
import { join } from "node:path";
import { LabCluster } from "./lab-cluster.ts";
import { labFiles } from "./lab-files.ts";
import type { BrowserName } from "./tab.ts";
import { openWorkerTab } from "./worker-tab.ts";

const args = process.argv.slice(2);
const browser = args.find((arg) => arg.startsWith("--"))?.slice(2) as BrowserName | undefined;
const files = labFiles();
const cluster = await LabCluster.start(1, files);
const entryPoint = join(import.meta.dirname, "lab-worker.ts");
const tab =
  browser && (await openWorkerTab(browser, entryPoint, { "labs.json": JSON.stringify(files) }));
let failed = 0;
try {
  for (const dir of cluster.labs(args.filter((arg) => !arg.startsWith("--")))) {
    const problem = await (tab?.request(dir) ?? cluster.play(dir));
    if (problem) failed++;
    console.log(`${problem ? "✗" : "✓"} ${dir}${problem ? `: ${problem}` : ""}`);
  }
} finally {
  await tab?.close();
}
process.exit(failed > 0 ? 1 : 0);
