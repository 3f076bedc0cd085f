import { once } from "node:events";
import { homedir } from "node:os";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { EXIT_CODES, escapeUnprintable } from "@flotilla/chaos-runner";
import type { CheckCluster, CheckOptions } from "@flotilla/cluster-client/check-options.ts";
import { nodeEnvironment } from "@flotilla/cluster-tools/kubectl/environment.ts";
import { systemClock, systemRandom } from "@flotilla/process";
import { createTerminalLogger, exitOnUncaughtError } from "@flotilla/process/terminal.ts";
import { checkApplication } from "./app.ts";

// The CLI starts this program, and has validated the options.
const options: CheckOptions = JSON.parse(process.argv[2] ?? "");
const printErr = (text: string) => void process.stderr.write(escapeUnprintable(text));

const interrupted = new AbortController();
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
  process.on(name, () => {
    // The leading newline terminates the line on which the terminal echoed ^C.
    if (!interrupted.signal.aborted) printErr("\nInterrupted: cleaning up before exiting.\n");
    interrupted.abort();
  });
}
// The CLI has ended, and its cluster with it.
process.on("disconnect", () => process.exit(EXIT_CODES.aborted));
// The report is still written if the terminal or the pipe has been closed.
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", () => interrupted.abort());
}

// Node's own exit code would read as a finding.
exitOnUncaughtError(EXIT_CODES.aborted);

const base = { clock: systemClock, random: systemRandom, signal: interrupted.signal };
const code = await checkApplication(options, {
  ...base,
  log: createTerminalLogger(printErr),
  print: (text) => void process.stdout.write(escapeUnprintable(text)),
  printErr,
  async requestCluster(request) {
    process.send?.(request);
    const [cluster] = await once(process, "message", { signal: interrupted.signal });
    return cluster as CheckCluster;
  },
  kubectl: nodeEnvironment({ ...base, home: homedir(), kubeconfig: undefined, editor: "" }),
  install: {
    node: process.execPath,
    dist: dirname(fileURLToPath(import.meta.url)),
    path: process.env["PATH"] ?? "",
  },
});
process.stdout.write("", () => process.exit(code));
