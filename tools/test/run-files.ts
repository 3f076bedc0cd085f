// Runs test files in this process: node tools/run-tests.mjs --results FILE --limit SECONDS -- FILES...
// It prints the results, and writes them to a file for tools/test.mjs, see results.mjs.
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import report, { COMPLETE } from "./results.mjs";

/** A process may take so long to end after its last test, or to load the next one. */
const SLOW_MS = 60_000;

const { values } = parseArgs({
  options: { results: { type: "string" }, limit: { type: "string" } },
  allowPositionals: true,
});

// Node's test runner follows every promise, to know to which test an unexpected error belongs. Tests that simulate clusters make millions
// of promises, and following them takes more than a tenth of their time. Here the runner follows everything but promises, and an error that
// leads to no test belongs to the test that began last. This must be changed before the runner is loaded.
const hooks = process.getBuiltinModule("async_hooks");
const { createHook, executionAsyncId } = hooks;
const tests = new Set();
let running;
hooks.createHook = ({ init, destroy }) => {
  const findTest = () => {
    if (getTestContext()) return;
    const id = executionAsyncId();
    init(id, "PROMISE", running, {});
    queueMicrotask(() => destroy(id)); // when the runner has handled the error
  };
  process.on("uncaughtException", findTest);
  process.on("unhandledRejection", findTest);
  return createHook({
    init(id, type, trigger, resource) {
      if (type === "Test") tests.add(id);
      init(id, type, trigger, resource);
    },
    before(id) {
      if (tests.has(id)) running = id;
    },
    destroy,
    trackPromises: false,
  });
};
const { getTestContext, run } = await import("node:test");
const { spec: Spec } = await import("node:test/reporters");

const limit_ms = Number(values.limit) * 1000;
const files = [join(import.meta.dirname, "test-files.mjs")]; // loads the files that the command line names
const events = run({ files, isolation: "none", timeout: limit_ms });
// A socket or timer that a test leaves open would keep this process for ever.
const stuck = setTimeout(() => {
  console.error(`✖ tests have left something open: ${process.getActiveResourcesInfo().join(", ")}`);
  process.exit(1);
}, limit_ms + SLOW_MS).unref();
events.on("test:summary", ({ success }) => {
  if (!success) process.exitCode = 1;
});
events.compose(new Spec()).pipe(process.stdout);
// Each line is written at once, so that it is there if a test ends the process.
for await (const line of events.compose(report)) {
  appendFileSync(values.results, line);
  stuck.refresh();
}
appendFileSync(values.results, COMPLETE);
