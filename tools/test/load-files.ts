// Loads the test files that follow "--" on the command line of run-files.ts. Each becomes a suite,
// so top-level hooks such as `before` apply only to the tests of their own file, and any files can
// share a process.
import { createRequire, flushCompileCache } from "node:module";
import { resolve } from "node:path";
import { before, suite } from "node:test";
import { recordStart } from "./results.ts";

const indexAfter = (flag: string) => process.argv.indexOf(flag) + 1;
/** The timeout of each file, which its tests inherit. */
const timeout = Number(process.argv[indexAfter("--timeout")]) * 1000;
// The runner assigns a test to a suite only while the suite's function runs. `import` would finish
// later, so this uses `require`.
const load = createRequire(import.meta.url);
for (const file of process.argv.slice(indexAfter("--"))) {
  suite(file, { timeout }, () => {
    before(() => recordStart(file));
    load(resolve(file));
  });
}
// Node only writes its compile cache on exit, but the test processes that start before then can use
// it too.
flushCompileCache();
