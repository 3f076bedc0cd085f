// Loads the test files that stand behind "--" on the command line, see run-tests.mjs. Each becomes a group of its own. So hooks outside of
// all groups, such as `before`, only act on the tests of their file, and any files can share a process.
import { createRequire, flushCompileCache } from "node:module";
import { resolve } from "node:path";
import { before, suite } from "node:test";
import { begins } from "./results.mjs";

const behind = (flag) => process.argv.indexOf(flag) + 1;
/** A file may take so long. Its tests inherit this limit. */
const timeout = Number(process.argv[behind("--limit")]) * 1000;
// The runner only knows to which group a test belongs while the group's function runs. An import would end later, so this is `require`.
const load = createRequire(import.meta.url);
for (const file of process.argv.slice(behind("--"))) {
  suite(file, { timeout }, () => {
    before(() => begins(file));
    load(resolve(file));
  });
}
// Node would only write what it has compiled when this process ends. Others that start until then need it, too.
flushCompileCache();
