// Loads the test files that follow "--" on the command line of run-files.ts. Each becomes a suite,
// so top-level hooks such as `before` apply only to the tests of their own file, and any files can
// share a process.
import { subscribe } from "node:diagnostics_channel";
import { createRequire, flushCompileCache } from "node:module";
import { resolve } from "node:path";
import { after, before, beforeEach, suite } from "node:test";
import { clearInterval, setInterval } from "node:timers";
import { setFailFast } from "@flotilla/testing";
import { recordStart } from "./results.ts";

const indexAfter = (flag: string) => process.argv.indexOf(flag) + 1;
/** The timeout of each file, which its tests inherit. */
const timeout = Number(process.argv[indexAfter("--timeout")]) * 1000;
// The runner assigns a test to a suite only while the suite's function runs. `import` would finish
// later, so this uses `require`.
const load = createRequire(import.meta.url);

// A busy host can delay another process or thread for minutes, so a file that starts one, while it
// loads or later, keeps the long timeout.
let startedCount = 0;
let hangTimer: NodeJS.Timeout | undefined;
for (const channel of ["child_process", "worker_threads"]) {
  subscribe(channel, () => {
    startedCount++;
    setFailFast(false);
    clearInterval(hangTimer);
  });
}

/** Longer than `until` waits, whose error says more. */
const HANG_TIMEOUT_MS = 15_000;

/** Ends the process if a test waits for what never happens. Time spent computing doesn't count. */
function exitIfHanging(testName: string): void {
  const start = performance.eventLoopUtilization();
  const check = () => {
    if (performance.eventLoopUtilization(start).idle < HANG_TIMEOUT_MS) return;
    console.error(`✖ "${testName}" has been waiting for ${HANG_TIMEOUT_MS / 1000} s`);
    process.exit(1);
  };

  clearInterval(hangTimer);
  hangTimer = setInterval(check, 1000).unref();
}

for (const file of process.argv.slice(indexAfter("--"))) {
  suite(file, { timeout }, () => {
    let failFast = process.argv.includes("--fail-fast");
    let countAtStart = 0;
    before(() => {
      countAtStart = startedCount;
      recordStart(file);
      setFailFast(failFast);
    });
    beforeEach(({ name }) => {
      if (failFast && startedCount === countAtStart) exitIfHanging(name);
    });
    after(() => clearInterval(hangTimer));

    const countBefore = startedCount;
    load(resolve(file));
    failFast &&= startedCount === countBefore;
  });
}
// Node only writes its compile cache on exit, but the test processes that start before then can use
// it too.
flushCompileCache();
