// Runs test files in this process: node tools/test/run-files.ts --results FILE --timeout SECONDS --
// FILES...
// It prints the results, and writes them to a file for the parent process (see results.ts).
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "node:test";
import { spec as SpecReporter } from "node:test/reporters";
import { parseArgs } from "node:util";
import { exitWithUsage } from "../lib/command.ts";
import { COMPLETE, jsonReporter } from "./results.ts";

/** How long a process may take to exit after its last test, or to load the next one. */
const GRACE_PERIOD_MS = 60_000;
/** How long it may take to exit if a test has failed. */
const FAILED_GRACE_PERIOD_MS = 3000;

const { values, positionals: files } = parseArgs({
  options: {
    results: { type: "string" },
    timeout: { type: "string" },
    "fail-fast": { type: "boolean" },
  },
  allowPositionals: true,
});
if (!values.results || !values.timeout) exitWithUsage("--results and --timeout are required");

const resultsFile = values.results;
const timeoutMs = Number(values.timeout) * 1000;
const events = run({
  files: [join(import.meta.dirname, "load-files.ts")],
  isolation: "none",
  timeout: timeoutMs,
});
// A leaked socket or timer would keep this process alive forever.
const watchdog = setTimeout(() => {
  console.error(`✖ tests leaked resources: ${process.getActiveResourcesInfo().join(", ")}`);
  process.exit(1);
}, timeoutMs + GRACE_PERIOD_MS).unref();
events.on("test:summary", ({ success }) => {
  if (!success) process.exitCode = 1;
});

// A test that has failed often leaves a server open. That leak isn't worth waiting for.
let finishedCount = 0;
let hasFailed = false;
function exitSoonIfFailed({ nesting }: { nesting: number }): void {
  if (nesting > 0 || ++finishedCount < files.length || !hasFailed) return;
  setTimeout(() => {
    appendFileSync(resultsFile, COMPLETE);
    process.exit(1);
  }, FAILED_GRACE_PERIOD_MS).unref();
}
events.on("test:pass", exitSoonIfFailed);
events.on("test:fail", (event) => {
  hasFailed = true;
  exitSoonIfFailed(event);
});

events.compose(new SpecReporter()).pipe(process.stdout);
// Each line is written synchronously, so that it survives a test that exits the process.
for await (const line of events.compose(jsonReporter)) {
  appendFileSync(resultsFile, line);
  watchdog.refresh();
}
appendFileSync(resultsFile, COMPLETE);
